namespace FedActors.Simulation.Scenarios;

/// <summary>A candidate in a comparison.</summary>
/// <param name="Settings">What distinguishes it, for the report. <paramref name="Overrides"/> already has these.</param>
internal sealed record ComparedPolicy(string Name, IReadOnlyList<string> Settings, string? Path, ScenarioOverrides Overrides)
{
    public FederationOptions ReadOptions() => Scenario.ReadRuns(Path, Overrides)[0].Options;
}

/// <summary>The last committed round of a run in progress, and its virtual time.</summary>
internal readonly record struct TrialProgress(int Round, int RoundsMax, double Seconds);

/// <summary>Simulates one run after another, and reuses the data of the last one if they are the same.</summary>
internal sealed class PolicyTrials(CancellationToken stop)
{
    private Scenario? _last;

    /// <summary>Simulates each policy as its settings say, whatever time that takes.</summary>
    public static PolicyResult[] Run(
        string path, ScenarioOverrides overrides, IReadOnlyList<(string Name, IReadOnlyList<string> Settings)> policies,
        IReadOnlyList<ulong> seeds, CancellationToken stop)
    {
        var trials = new PolicyTrials(stop);
        PolicyRun Simulate(IReadOnlyList<string> settings, ulong seed) =>
            trials.Simulate(path, overrides with { Seed = seed, Settings = [.. overrides.Settings, .. settings] });
        return
        [
            .. policies.Select(policy =>
                new PolicyResult(policy.Name, policy.Settings, [.. seeds.Select(seed => Simulate(policy.Settings, seed))])),
        ];
    }

    public PolicyRun Simulate(string? path, ScenarioOverrides overrides, Action<TrialProgress>? advanced = null)
    {
        // Sites with their own data review each run anew.
        _last = Scenario.Load(path, overrides, overrides.Sites is [] ? _last : null);
        var log = new RunLog(() => 0, barsMax: 0);
        log.Heard = (_, happened) =>
        {
            if (happened is RunEvent.RoundCommitted { Record.Round.Value: var round })
            {
                advanced?.Invoke(new TrialProgress(round, _last.Run.RoundsMax, log.Seconds));
            }
        };
        (RunEnd end, RunSummary summary) = ScenarioRun.Run(_last, log, stop);
        stop.ThrowIfCancellationRequested();

        IEnumerable<SiteEstimate> sites = log.Sites.Fleet.Sites.Values;
        double wasted = sites.Sum(site => site.WastedSeconds), useful = sites.Sum(site => site.UsefulSeconds);
        ModelMeasure by = log.Rows.Any(row => row.Accuracy is not null) ? ModelMeasure.Accuracy : ModelMeasure.Loss;
        bool hasFailed = summary.Outcome == RunOutcome.Failed;
        bool isOutOfRounds = end.Reason == RunEndReason.RoundsDone && end.CommittedRounds >= _last.Run.RoundsMax;
        bool endedItself = !hasFailed && !isOutOfRounds && end.Reason != RunEndReason.TimeSpent;
        return new PolicyRun(
            summary.Seed, [.. ListScores(log, by)], summary.VirtualSeconds, summary.Centres?.Accuracy?.Worst,
            wasted / Math.Max(1e-9, wasted + useful), hasFailed ? summary.EndDetail : null)
        {
            By = by,
            Rounds = end.CommittedRounds,
            IsOutOfRounds = isOutOfRounds,
            OwnEnd = endedItself ? end.Detail : null,
            TaskInterval = MeasureTaskInterval(log, summary.VirtualSeconds),
            FaultSeconds = _last.Cluster.ListFaultSeconds(round => FindStart(log, round)),
        };
    }

    /// <summary>Returns infinity if the run did not get that far.</summary>
    private static double FindStart(RunLog log, int round) =>
        round <= log.Rows.Count ? log.Rows[round - 2].ClosedSeconds : double.PositiveInfinity;

    /// <summary>The loss of a model that has diverged is infinite.</summary>
    private static IEnumerable<(double Seconds, double Score)> ListScores(RunLog log, ModelMeasure by)
    {
        foreach (ReportedRound row in log.Rows)
        {
            if ((by == ModelMeasure.Accuracy ? row.Accuracy : row.EvaluatedLoss ?? row.LocalLoss) is { } score)
            {
                yield return (row.ClosedSeconds, double.IsNaN(score) ? double.PositiveInfinity : score);
            }
        }
    }

    private static TimeSpan? MeasureTaskInterval(RunLog log, double seconds)
    {
        long tasks = log.Rows.Sum(row => (long)row.Counted + row.Carried + row.Stragglers + row.Dropouts + row.Refused);
        double siteSeconds = seconds * log.Rows.Select(row => row.Members).DefaultIfEmpty().Average();
        return tasks > 0 && siteSeconds > 0 ? TimeSpan.FromSeconds(siteSeconds / tasks) : null;
    }
}
