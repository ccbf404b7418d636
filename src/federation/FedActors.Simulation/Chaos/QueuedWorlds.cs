namespace FedActors.Simulation.Chaos;

/// <summary>Gives some worlds queues that delay heartbeats, and the adaptive timeouts of a real cluster.</summary>
internal static class QueuedWorlds
{
    private const double Share = 0.25, SecondsMax = 20;
    private const int BurstsMax = 6;

    /// <summary>Draws from a random stream of its own, so the rest of the world stays as it was drawn.</summary>
    public static ChaosWorld Extend(ChaosWorld world)
    {
        var random = new SeededRandom(world.Seed, 0, 43, RandomPurpose.World);
        if (!random.NextBool(Share))
        {
            return world;
        }

        TimeSpan Depth() => TimeSpan.FromMilliseconds((long)(1000 * SecondsMax * random.NextDouble()));
        Fault[] bursts = [.. Enumerable.Range(0, 1 + random.NextInt(BurstsMax)).Select(_ =>
            new Fault(world.FaultSpan * random.NextDouble(), FaultKind.CentreQueue, random.NextInt(world.Centres), Depth()))];
        ClusterOptions cluster = world.Cluster;
        return world with
        {
            Cluster = cluster with
            {
                Run = cluster.Run with { AdaptiveTimeouts = AdaptiveTimeouts.All },
                Network = cluster.Network with { Queue = Depth() },
                Faults = [.. cluster.Faults.Concat(bursts).OrderBy(fault => fault.At)],
            },
        };
    }
}
