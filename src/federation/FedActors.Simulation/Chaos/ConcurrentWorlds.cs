namespace FedActors.Simulation.Chaos;

/// <summary>
/// Generates simulated worlds with several concurrent runs. These worlds are smaller and shorter than single-run worlds,
/// because each run adds events to simulate.
/// </summary>
internal static class ConcurrentWorlds
{
    public const int RunsMax = 4;

    // The spacing between the random seeds of a world's runs. It is large, so that no run reuses the random numbers of the
    // world with the next random seed.
    private const ulong SeedStride = 0x9E37_79B9_7F4A_7C15;

    private const int AttemptsOfFailingRun = 3;

    private static readonly WorldSize Small =
        new(CentresMax: 6, CentresMaxRarely: 6, SpanSeconds: 15, SpanSecondsMore: 45, FaultsMax: 10);

    /// <summary>Generates the simulated world for a random seed.</summary>
    /// <param name="runs">
    /// The number of runs. If null, the number is derived from the random seed, and half of the worlds have more than one run.
    /// </param>
    public static ChaosWorld Draw(ulong seed, int? runs = null)
    {
        var random = new SeededRandom(seed, 0, 8, RandomPurpose.World);
        int drawn = random.NextBool(0.5) ? 1 : 2 + random.NextInt(RunsMax - 1), count = runs ?? drawn;
        if (count == 1)
        {
            return ChaosWorld.Draw(seed);
        }

        var world = ChaosWorld.Draw(seed, Small);
        ClusterOptions cluster = world.Cluster;
        RunSetup[] setups =
        [
            new(ChaosTask.Create(world.Centres, world.Strategy), cluster.Run, cluster.Client, cluster.ModelsKept),
            .. Enumerable.Range(1, count - 1).Select(index => DrawRun(world, seed + (SeedStride * (ulong)index), random))
                .OrderBy(setup => setup.StartsAt),
        ];
        var faults = new List<Fault>(cluster.Faults);
        for (int index = 0; index < count; index++)
        {
            RunOptions run = Named(setups[index].Run, $"run-{index}");
            setups[index] =
                setups[index] with { Run = DrawEnd(run, index, setups[index].StartsAt, world.FaultSpan, random, faults) };
        }

        if (random.NextBool(0.2))
        {
            ShareBudget(setups, random);
        }

        // Choose the number of training slots per site, then extend the deadlines by the time that a task spends waiting for
        // other runs' tasks.
        int slots = 1 + random.NextInt(random.NextBool(0.5) ? 1 : count);
        double load = (double)count / slots;
        setups = Array.ConvertAll(setups, setup => setup with { Run = setup.Run with { Deadline = setup.Run.Deadline * load } });
        return world with
        {
            Strategy = setups[0].Task.Strategy,
            Concurrent = setups[1..],
            LivenessLimit = world.LivenessLimit * load,
            Cluster = cluster with
            {
                Run = setups[0].Run,
                TrainingSlots = slots,
                Faults = [.. faults.OrderBy(fault => fault.At)],
            },
        };
    }

    /// <summary>
    /// Generates an additional concurrent run. Most such runs have the same model shape as the first run, so that an update
    /// routed to the wrong run would pass validation.
    /// </summary>
    private static RunSetup DrawRun(ChaosWorld world, ulong runSeed, SeededRandom random)
    {
        ClusterOptions cluster = world.Cluster;
        RunOptions basic =
            RunDraws.Basic(random, runSeed, 1 + random.NextInt(world.Centres), world.HasSlowTail, cluster.Run.Deadline);
        (RunOptions run, Strategy strategy) = RunDraws.WithFeatures(basic, world.Centres, world.HasSlowTail);
        ClusterTask task = ChaosTask.Create(world.Centres, strategy, ChaosTask.Dimension + (random.NextBool(0.2) ? 2 : 0));
        return new RunSetup(
            task, run with { HeartbeatInterval = cluster.Client.HeartbeatInterval }, cluster.Client, cluster.ModelsKept)
        {
            // Some runs start at time zero, so that several runs use the same round numbers at the same time.
            StartsAt = random.NextBool(0.4) ? TimeSpan.Zero : world.FaultSpan * (0.7 * random.NextDouble()),
        };
    }

    /// <summary>
    /// Names a run and gives it a separate privacy population, which <see cref="ShareBudget"/> may change later.
    /// </summary>
    private static RunOptions Named(RunOptions run, string name) =>
        run with { RunId = name, Privacy = run.Privacy is { } privacy ? InPopulation(privacy, name) : null };

    /// <summary>
    /// The noise multiplier is rounded to limit the number of distinct values, because the privacy accountant does a costly
    /// computation for each new value and caches the result.
    /// </summary>
    private static ClientPrivacy InPopulation(ClientPrivacy privacy, string population) =>
        privacy with { Population = population, NoiseMultiplier = Math.Round(privacy.NoiseMultiplier * 2) / 2 };

    /// <summary>
    /// Chooses how a run ends: it may finish its rounds, be stopped or fail. It may also be paused, either briefly or until all
    /// faults have ended.
    /// </summary>
    private static RunOptions DrawEnd(
        RunOptions run, int index, TimeSpan start, TimeSpan span, SeededRandom random, List<Fault> faults)
    {
        if (random.NextBool(0.3))
        {
            Add(FaultKind.RunPause, random.NextBool(0.5)
                ? span : TimeSpan.FromMilliseconds((long)(100 + random.NextExponential(5000))));
        }

        switch (random.NextInt(8))
        {
            case 0: return run with { RoundsMax = 1 + random.NextInt(10) };
            case 1:
                Add(FaultKind.RunStop, TimeSpan.Zero);
                return run;
            case 2:
                Add(FaultKind.RunFailure, TimeSpan.Zero);
                return run with { AttemptsMax = AttemptsOfFailingRun };
            default: return run;
        }

        void Add(FaultKind kind, TimeSpan duration) =>
            faults.Add(new Fault(start + ((span - start) * random.NextDouble()), kind, index, duration));
    }

    /// <summary>
    /// Converts two or more runs into differentially private runs that share one population, with a total budget that suffices
    /// for a few rounds.
    /// </summary>
    private static void ShareBudget(RunSetup[] setups, SeededRandom random)
    {
        double? budget = null;
        foreach (int index in random.Sample(setups.Length, 2 + random.NextInt(setups.Length - 1)).Order())
        {
            RunSetup setup = setups[index];
            int centres = setup.Task.Centres;
            RunOptions plain = setup.Run with { Rule = null, Versions = null, Local = new LocalTraining() };
            RunOptions run = RunDraws.WithPrivacy(plain, random, centres);
            ClientPrivacy privacy = InPopulation(run.Privacy!, "shared") with
            {
                Mechanism = run.Encryption is null ? PrivacyMechanism.Central : PrivacyMechanism.Distributed,
            };
            budget ??= privacy.CreateAccountant().Epsilon(
                [privacy.Releases(run.CohortSize, 3 + random.NextInt(8))], privacy.Delta) + 0.01;
            setups[index] = setup with
            {
                Task = ChaosTask.Create(centres, new FedAvg()),
                Run = run with { Privacy = privacy with { EpsilonMax = budget.Value }, RoundsMax = 1 + random.NextInt(6) },
            };
        }
    }
}
