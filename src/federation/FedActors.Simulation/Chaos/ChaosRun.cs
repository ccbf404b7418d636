namespace FedActors.Simulation.Chaos;

/// <summary>
/// Runs one simulated world for a chaos test: injects faults, clears them, and requires the runs to make progress afterwards.
/// Checkers verify the invariants throughout.
/// </summary>
internal sealed class ChaosRun
{
    private readonly List<Violation> _violations = [];
    private readonly ChaosWorld _world;
    private readonly SimulatedCluster _cluster;
    private readonly LivenessChecker[] _runs;
    private readonly Action<string>? _narrate;
    private int _leaders;
    private int _steppedDown;

    private ChaosRun(ChaosWorld world, SimulatedCluster cluster, Action<string>? narrate)
    {
        (_world, _cluster, _narrate) = (world, cluster, narrate);
        _runs = [.. cluster.Runs.Select(run => new LivenessChecker(run, _violations.Add))];
    }

    private bool IsIntact => _violations.Count == 0 && _cluster.Failure is null;

    /// <param name="narrate">Receives a line for each event; null for no output.</param>
    public static ChaosVerdict Of(ChaosWorld world, Action<string>? narrate = null)
    {
        ClusterTask task = world switch
        {
            { Learning: { } learning } => learning.Task,
            { Computation: { } computation } => computation.ToTask() with { IsSynthetic = true },
            { Cluster.Run.AdaptsRing: true } => NarrowWorlds.TaskFor(world.Centres),
            _ => ChaosTask.Create(world.Centres, world.Strategy),
        };
        using var cluster = new SimulatedCluster(task, world.Cluster, world.Concurrent);
        return new ChaosRun(world, cluster, narrate).Run();
    }

    private ChaosVerdict Run()
    {
        IReadOnlyList<WorldChecker> checkers = _world.Learning is { } learning
            ? WorldChecker.ForLearning(_cluster.FirstRun, learning.Data, _violations.Add)
            : WorldChecker.All(_cluster, _violations.Add);
        _cluster.SeedObserved += (_, happened) =>
        {
            _leaders += happened is LeadershipEvent.Led ? 1 : 0;
            _steppedDown += happened is LeadershipEvent.SteppedDown ? 1 : 0;
        };
        if (_narrate is not null)
        {
            ChaosText.Narrate(_cluster, _narrate);
        }

        _cluster.Start();
        _cluster.Run(_world.FaultSpan, () => _violations.Count > 0);
        if (IsIntact)
        {
            Heal();
        }

        foreach (WorldChecker checker in checkers)
        {
            checker.Finish();
        }

        return Verdict(checkers);
    }

    /// <summary>
    /// Clears all faults and requires every run to make progress. Active runs are checked first. Paused runs are then resumed
    /// and checked. Runs that were waiting for another run with the same privacy budget are checked last.
    /// </summary>
    private void Heal()
    {
        _narrate?.Invoke($"{ChaosText.At(_cluster)}  all faults have ended");
        _cluster.Heal();
        List<LivenessChecker> left = [.. _runs];
        LivenessChecker[] next = [.. left.Where(run => run.CanAdvance)];
        do
        {
            Converge(next);
            left.RemoveAll(next.Contains);
            foreach (SimulatedRun run in _cluster.RunsUnderWay.Where(run => run.DesiredState == RunWish.Pause))
            {
                _narrate?.Invoke($"{ChaosText.At(_cluster)}  {run.Name} is resumed");
                run.Request(RunWish.Run);
            }

            next = [.. left.Where(run => run.CanAdvance)];
        }
        while (IsIntact && next.Length > 0);
    }

    /// <summary>Requires the given runs to make progress without intervention once all faults have ended.</summary>
    private void Converge(LivenessChecker[] runs)
    {
        Array.ForEach(runs, run => run.Expect(_world.RoundsAfterHealing));
        _cluster.Run(
            TimeSpan.FromMicroseconds(_cluster.Loop.Microseconds) + _world.LivenessLimit,
            () => _violations.Count > 0 || Array.TrueForAll(runs, static run => run.IsSatisfied));
        foreach (LivenessChecker run in runs.Where(_ => IsIntact))
        {
            run.RequireProgress(_world.LivenessLimit);
        }
    }

    private ChaosVerdict Verdict(IReadOnlyList<WorldChecker> checkers)
    {
        EventLoop loop = _cluster.Loop;
        List<SimulatedJournal> journals = _cluster.Store.Journals;
        loop.Mix((ulong)loop.Events);
        Span<byte> hash = stackalloc byte[32];
        foreach (RoundRecord record in journals.SelectMany(journal => journal.ReadDisk()))
        {
            record.Hash.CopyTo(hash);
            loop.Mix(BitConverter.ToUInt64(hash));
        }

        var faults = _cluster.FaultCounts.ToDictionary(pair => pair.Key.ToString(), pair => pair.Value);
        faults["MessageLost"] = _cluster.Network.Lost;
        faults["MessageDuplicated"] = _cluster.Network.Duplicated;
        faults["MessageReordered"] = _cluster.Network.Reordered;
        faults["WriteLost"] = journals.Sum(journal => journal.Lost);
        faults["WriteTorn"] = journals.Sum(journal => journal.Torn);
        faults["WriteRefused"] = _cluster.Store.FullWrites;
        faults["QuestionLate"] = _cluster.Store.LateQuestions;
        faults["AnswerLost"] = _cluster.Store.LostAnswers;
        faults["CommitFenced"] = journals.Sum(journal => journal.Fenced);
        faults["TakenOverEarly"] = _cluster.Store.Lease.EarlyTakeOvers;
        faults["LeaderChanged"] = _leaders;
        faults["LeaderSteppedDown"] = _steppedDown;
        if (checkers.OfType<NarrowSumChecker>().FirstOrDefault() is { } narrow)
        {
            faults["SumWrapped"] = narrow.Repetitions;
            faults["SumRecovered"] = narrow.Recoveries;
        }

        faults["RunSpent"] = Array.Exists(_runs, run => run.IsSpent) ? 1 : 0;
        foreach ((string what, long count) in checkers.OfType<FollowUpChecker>().SelectMany(checker => checker.Counts))
        {
            faults[FollowUpChecker.Counted + what] = count;
        }

        foreach ((string what, long count) in checkers.OfType<ConsentChecker>().SelectMany(checker => checker.CountChanges()))
        {
            faults[what] = count;
        }

        return new ChaosVerdict(
            _violations.FirstOrDefault(), loop.Trace, loop.Events, _runs.Sum(run => run.Committed),
            loop.Microseconds / 1e6, faults);
    }
}
