namespace FedActors.Simulation.Chaos;

/// <summary>Worlds with narrow masks, in which a site's update is sometimes large enough to wrap the sum.</summary>
internal static class NarrowWorlds
{
    private const int SitesMin = 4;

    private static readonly WorldSize Size = new(CentresMax: 6, CentresMaxRarely: 8, 20, 40, FaultsMax: 15);

    public static ChaosWorld Draw(ulong seed)
    {
        var random = new SeededRandom(seed, 0, 47, RandomPurpose.World);
        ChaosWorld world;
        do
        {
            world = ChaosWorld.Draw(random.NextUInt64(), Size);
        }
        while (world.Centres < SitesMin || world.HasSlowTail);

        RunOptions drawn = world.Cluster.Run;
        RunOptions run = RunDraws.Basic(random, drawn.Seed, Math.Max(drawn.CohortSize, SitesMin), false, drawn.Deadline) with
        {
            HeartbeatInterval = drawn.HeartbeatInterval,
            Late = LateUpdatePolicy.Refuse,
            OverSelection = 1,
            Population = world.Centres,
            Encryption = new SecAggOptions { DropoutRate = 0.25, CorruptionRate = 0 },
        };
        return world with { Seed = seed, Strategy = new FedAvg(), Cluster = world.Cluster with { Run = run } };
    }

    public static ClusterTask TaskFor(int sites) => ChaosTask.Create(sites, new FedAvg(), RingPart.BlockMin, SizeOf);

    private static double SizeOf(SeededRandom random) => random.NextBool(0.06) ? Math.ScaleB(1, random.NextInt(17) - 8) : 0.002;
}
