namespace FedActors.Simulation.Chaos;

/// <summary>Worlds with automatic pacing, in which an operator changes the deadline, the quorum and the pacing.</summary>
internal static class PacedWorlds
{
    private static readonly WorldSize Size =
        new(CentresMax: 8, CentresMaxRarely: 16, SpanSeconds: 20, SpanSecondsMore: 40, FaultsMax: 12);

    public static ChaosWorld Draw(ulong seed)
    {
        // Asynchronous runs have no pacing, so take the next synchronous world of a sequence that belongs to this random seed.
        ChaosWorld world = Enumerable.Range(0, 1000).Select(turn => ChaosWorld.Draw(seed + ((ulong)turn << 40), Size))
            .First(drawn => drawn.Cluster.Run.Versions is null);
        var random = new SeededRandom(seed, 1, 8, RandomPurpose.World);
        RunOptions run = world.Cluster.Run;
        run = run with
        {
            IsAutoPaced = true,
            DeadlineMin = TimeSpan.FromMilliseconds(50 + random.NextInt(1000)),
            DeadlineMax = 2 * run.Deadline,
            AdaptiveDeadline = run.AdaptiveDeadline with { Enabled = false },
            TaskSizing = new(),
            SelectsAll = random.NextBool(0.5) && run is { Privacy: null, Rule: null, OverSelection: 1 },
        };
        (TimeSpan, Steering)[] changes = [.. Enumerable.Range(0, 1 + random.NextInt(5))
            .Select(_ => (world.FaultSpan * random.NextDouble(), ChangeOf(run, random)))];
        return world with { Seed = seed, Cluster = world.Cluster with { Run = run, Steering = changes } };
    }

    /// <summary>Draws changes until one is valid, as the seed node would refuse the others.</summary>
    private static Steering ChangeOf(RunOptions run, SeededRandom random)
    {
        var pacing = new PacingChange(
            "operator", IsAuto: random.NextBool(0.7), Deadline: run.Deadline * (1 + random.NextDouble()),
            DeadlineMin: TimeSpan.FromMilliseconds(50 + random.NextInt(2000)), IsAdaptive: random.NextBool(0.3),
            SizesTasks: random.NextBool(0.3));
        var change = new Steering(null, 1 + random.NextInt(run.UploadsMin), pacing);
        return change.Validate(run) is null ? change : ChangeOf(run, random);
    }
}
