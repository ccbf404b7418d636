namespace FedActors.Simulation.Chaos;

/// <summary>
/// Worlds whose computation sends follow-up queries. Those need rounds of less than a second, so the machines are fast and the
/// faults are short and close together.
/// </summary>
internal static class FollowUpWorlds
{
    private static readonly WorldSize Size =
        new(CentresMax: 4, CentresMaxRarely: 6, SpanSeconds: 2, SpanSecondsMore: 6, FaultsMax: 8);

    private static readonly KnownAgreements Keys = new(keysPerCentre: 32);

    public static ChaosWorld Draw(ulong seed)
    {
        var random = new SeededRandom(seed, 0, 38, RandomPurpose.World);
        var world = ChaosWorld.Draw(seed, Size);
        var computation = new ChaosComputation(rounds: 10 + random.NextInt(40))
        {
            HasSeries = true, CheckpointEvery = 1 << random.NextInt(5),
        };
        return world with
        {
            Computation = computation.Among(world.Centres, world.Centres >= SecAggSetting.CohortMin && random.NextBool(0.75)),
            RoundsAfterHealing = computation.Rounds,
            Cluster = world.Cluster with
            {
                Devices = new() { Compute = new() { Median = 50 * ChaosTask.ExamplesMax }, Overhead = TimeSpan.Zero },
                Agreements = Keys,
                Faults = [.. world.Cluster.Faults.Where(fault => fault.Kind != FaultKind.CentrePoison)
                    .Select(fault => fault with { Duration = fault.Duration / 4 })],
            },
        };
    }
}
