namespace FedActors.Simulation.Chaos;

/// <summary>Runs simulated worlds with random faults, one world per random seed.</summary>
internal static class ChaosRunner
{
    /// <summary>
    /// The interval between determinism checks, in simulated worlds. Each checked world is run twice and must behave
    /// identically both times.
    /// </summary>
    public const int RepeatEvery = 20;

    private const int FailuresMax = 10;

    // The number of simulated worlds per thread that may be started ahead of the oldest unfinished one. The limit keeps
    // finished results from piling up.
    private const int AheadPerThread = 16;

    /// <summary>
    /// Runs one simulated world for each consecutive random seed, starting at <paramref name="firstSeed"/>. Stops after ten
    /// failures.
    /// </summary>
    /// <param name="progress">
    /// An optional callback that receives the numbers of completed and failed worlds after each world.
    /// </param>
    /// <param name="narrate">An optional callback that receives each world's options, faults and events as text.</param>
    /// <param name="wallSeconds">Returns the wall-clock time in seconds since a fixed origin.</param>
    /// <param name="threads">
    /// The number of worlds that run concurrently; 0 for one per core. It does not affect results. Worlds run sequentially if
    /// their events are printed.
    /// </param>
    /// <param name="runs">
    /// The number of runs in each world. If null, the random seed determines both the number of runs and whether the world
    /// trains a model or runs a computation.
    /// </param>
    /// <param name="computes">Whether every world runs a single computation instead of training.</param>
    /// <param name="lifecycle">Whether the worlds test the life cycle of runs instead of their rounds.</param>
    public static ChaosSummary Run(
        ulong firstSeed, int seeds, Action<int, int>? progress, Action<string>? narrate, Func<double> wallSeconds,
        CancellationToken stop, int threads = 0, int? runs = null, bool computes = false, bool lifecycle = false,
        bool pacing = false, bool followUps = false, bool masks = false, bool automatic = false, bool changingSites = false)
    {
        double begin = wallSeconds();
        var failures = new List<ChaosFailure>();
        var faultCounts = new SortedDictionary<string, long>(StringComparer.Ordinal);
        int done = 0, repeated = 0;
        long events = 0, rounds = 0;
        double virtualSeconds = 0;
        int width = narrate is not null ? 1 : threads == 0 ? Environment.ProcessorCount : threads;
        // With several threads, the calling thread only collects results and runs no simulations, so one extra thread is
        // requested.
        using var jobs = new ParallelJobs(width == 1 ? 1 : width + 1);
        var ahead = new Queue<ParallelJobs.Job<Outcome>>();
        int begun = 0;
        while (done < seeds && failures.Count < FailuresMax && !stop.IsCancellationRequested)
        {
            for (; begun < seeds && ahead.Count < AheadPerThread * width; begun++)
            {
                ulong seed = firstSeed + (ulong)begun;
                ahead.Enqueue(jobs.Start(_ => lifecycle ? Of(LifecycleWorld.Draw(seed), narrate) : Of(DrawWorld(seed), narrate)));
            }

            (ChaosVerdict verdict, bool isRepeated, ChaosFailure? failure) = ahead.Dequeue().Wait();
            (events, rounds, virtualSeconds) = (events + verdict.Events, rounds + verdict.Rounds, virtualSeconds + verdict.VirtualSeconds);
            foreach ((string fault, long count) in verdict.FaultCounts)
            {
                faultCounts[fault] = faultCounts.GetValueOrDefault(fault) + count;
            }

            repeated += isRepeated ? 1 : 0;
            failures.AddRange(failure is null ? [] : [failure]);
            done++;
            progress?.Invoke(done, failures.Count);
        }

        return new ChaosSummary(firstSeed, done, repeated, events, rounds, virtualSeconds, wallSeconds() - begin, faultCounts, failures);

        ChaosWorld DrawWorld(ulong seed) => seed switch
        {
            _ when automatic => AutomaticWorlds.Draw(seed),
            _ when changingSites => ChangingWorlds.Draw(seed),
            _ when followUps => FollowUpWorlds.Draw(seed),
            _ when masks => NarrowWorlds.Draw(seed),
            _ when pacing => PacedWorlds.Draw(seed),
            _ => Draw(seed, runs, computes),
        };
    }

    private static ChaosWorld Draw(ulong seed, int? runs, bool computes) =>
        computes ? ComputingWorlds.Draw(seed) : runs is null ? ComputingWorlds.DrawAny(seed) : ConcurrentWorlds.Draw(seed, runs);

    private static Outcome Of(ChaosWorld world, Action<string>? narrate)
    {
        world = world.Learning is null ? QueuedWorlds.Extend(world) : world;
        narrate?.Invoke(world.Describe());
        return Examine(
            world.Seed, ChaosRun.Of(world, narrate), world.Cluster.Faults, faults => ChaosRun.Of(world.WithFaults(faults)));
    }

    private static Outcome Of(LifecycleWorld world, Action<string>? narrate)
    {
        narrate?.Invoke(world.Describe());
        return Examine(world.Seed, LifecycleCluster.Simulate(world, narrate), world.Faults,
            faults => LifecycleCluster.Simulate(world with { Faults = faults }));
    }

    /// <summary>Checks that some worlds are repeatable, and finds the faults that a violation needs.</summary>
    private static Outcome Examine<TFault>(
        ulong seed, ChaosVerdict first, IReadOnlyList<TFault> faults, Func<IReadOnlyList<TFault>, ChaosVerdict> simulate)
    {
        Violation? violation = first.Violation;
        bool isRepeated = violation is null && seed % RepeatEvery == 0;
        if (isRepeated && simulate(faults) is var second && second.StateHash != first.StateHash)
        {
            violation = new Violation("same-seed-same-world", "two runs of the same world differed: state hashes "
                + $"{first.StateHash:x16} and {second.StateHash:x16}, after {first.Events} and {second.Events} events");
        }

        if (violation is not var (invariant, detail))
        {
            return new Outcome(first, isRepeated, null);
        }

        IReadOnlyList<TFault> needed = FaultShrinker.Shrink(faults, fewer => simulate(fewer).Violation?.Invariant == invariant);
        return new Outcome(
            first, isRepeated, new ChaosFailure(seed, invariant, detail, [.. needed.Select(fault => $"{fault}")], faults.Count));
    }

    private sealed record Outcome(ChaosVerdict Verdict, bool IsRepeated, ChaosFailure? Failure);
}

/// <summary>The statistics and failures of a chaos run.</summary>
/// <param name="Repeated">The number of simulated worlds that were run twice and produced the same state hash both times.</param>
/// <param name="VirtualSeconds">The total simulated time.</param>
/// <param name="FaultCounts">The number of injected faults of each kind.</param>
internal sealed record ChaosSummary(
    ulong FirstSeed,
    int Seeds,
    int Repeated,
    long Events,
    long Rounds,
    double VirtualSeconds,
    double WallSeconds,
    IReadOnlyDictionary<string, long> FaultCounts,
    IReadOnlyList<ChaosFailure> Failures);

/// <summary>A random seed whose simulated world violated an invariant.</summary>
/// <param name="Detail">What was found and what was expected.</param>
/// <param name="Faults">A minimal set of faults that reproduces the failure, one per line.</param>
/// <param name="FaultsBefore">The number of faults before the list was minimised.</param>
internal sealed record ChaosFailure(ulong Seed, string Invariant, string Detail, IReadOnlyList<string> Faults, int FaultsBefore);

/// <summary>The result of simulating one world.</summary>
/// <param name="Violation">The first violated invariant, or null.</param>
/// <param name="StateHash">A hash of all simulated events and of the journal.</param>
internal sealed record ChaosVerdict(
    Violation? Violation, ulong StateHash, long Events, int Rounds, double VirtualSeconds, IReadOnlyDictionary<string, long> FaultCounts);
