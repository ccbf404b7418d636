namespace FedActors.Simulation.Chaos;

/// <summary>
/// Generates simulated worlds whose single run is a computation. The computation must finish once all faults have ended.
/// </summary>
internal static class ComputingWorlds
{
    private static readonly WorldSize Small =
        new(CentresMax: 6, CentresMaxRarely: 12, SpanSeconds: 15, SpanSecondsMore: 75, FaultsMax: 15);

    /// <summary>
    /// Generates the simulated world that <c>fedactors chaos</c> uses for a random seed. A quarter of the single-run worlds run
    /// a computation instead of training.
    /// </summary>
    public static ChaosWorld DrawAny(ulong seed) => ConcurrentWorlds.Draw(seed) is var world
        && (world.Concurrent.Count > 0 || !new SeededRandom(seed, 0, 20, RandomPurpose.World).NextBool(0.25)) ? world
            : Draw(seed);

    public static ChaosWorld Draw(ulong seed)
    {
        var random = new SeededRandom(seed, 0, 21, RandomPurpose.World);
        var world = ChaosWorld.Draw(seed, Small);
        var computation = new ChaosComputation(rounds: 2 + random.NextInt(30));
        bool isMasked = world.Centres >= SecAggSetting.CohortMin && random.NextBool(0.75);

        // Every round of a computation waits for the slowest machine.
        double slowest =
            Enumerable.Range(0, world.Centres).Min(site => Device.Draw(world.Cluster.Devices, seed, site).ExamplesPerSecond);
        TimeSpan round = TimeSpan.FromSeconds(5 + (4 * ChaosTask.ExamplesMax / slowest));
        return world.WithFaults([.. world.Cluster.Faults.Where(fault => fault.Kind != FaultKind.CentrePoison)]) with
        {
            Computation = computation.Among(world.Centres, isMasked),
            RoundsAfterHealing = computation.Rounds,
            LivenessLimit = world.LivenessLimit + (round * computation.Rounds),
        };
    }
}
