namespace FedActors.Simulation.Scenarios;

/// <summary>A candidate in a comparison.</summary>
/// <param name="Settings">What distinguishes it, for the report. <paramref name="Overrides"/> already has these.</param>
internal sealed record ComparedPolicy(string Name, IReadOnlyList<string> Settings, string? Path, ScenarioOverrides Overrides)
{
    public FederationOptions ReadOptions() => Scenario.ReadRuns(Path, Overrides)[0].Options;

    /// <exception cref="UsageException">The run has random updates.</exception>
    public void RequireData()
    {
        if (ReadOptions().DrawsUpdates)
        {
            throw new UsageException($"{Path ?? Name} has random updates instead of data, so it measures no accuracy. Give it a "
                + "model and data, or train on the rows of a folder from init: "
                + $"fedactors sweep FOLDER --fleet {Path ?? "FILE"}.");
        }
    }

    /// <exception cref="UsageException">The run has committed rounds without a score.</exception>
    public void RequireScores(PolicyRun run)
    {
        if (run is { Rounds: > 0, Curve: [] })
        {
            throw new UsageException(
                $"{Path ?? Name} measures no accuracy or loss, which a comparison needs. Give it test rows.");
        }
    }
}

/// <summary>The last committed round of a run in progress, and its virtual time.</summary>
internal readonly record struct TrialProgress(int Round, int RoundsMax, double Seconds);

/// <summary>Simulates one run after another, and reuses the data of the last one if they are the same.</summary>
internal sealed class PolicyTrials(CancellationToken stop) : IDisposable
{
    private Scenario? _last;

    /// <summary>Whether to measure <see cref="PolicyRun.Exported"/>.</summary>
    public bool ScoresExported { get; init; }

    /// <summary>The scenario of the latest run.</summary>
    public Scenario Last => _last ?? throw new InvalidOperationException("Nothing has been simulated yet.");

    /// <summary>Simulates each policy as its settings say, whatever time that takes.</summary>
    public static PolicyResult[] Run(
        string path, ScenarioOverrides overrides, IReadOnlyList<(string Name, IReadOnlyList<string> Settings)> policies,
        IReadOnlyList<ulong> seeds, CancellationToken stop)
    {
        using var trials = new PolicyTrials(stop);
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
        Scenario scenario = Load(path, overrides);
        RunLog log = OpenLog(scenario, advanced);
        return Describe(ScenarioRun.Train(scenario, [log], wantsContributions: false, stop)[0], scenario);
    }

    /// <summary>Trains the latest run's model on the pooled rows. Returns null if they cannot be pooled.</summary>
    /// <inheritdoc cref="PooledTraining.Train" path="/param"/>
    public PolicyRun? SimulatePooled(int timedRounds, Action<TrialProgress>? advanced = null) =>
        PooledTraining.Train(Last, timedRounds, OpenLog(Last, advanced), stop) is { } trained ? Describe(trained, Last) : null;

    public void Dispose()
    {
        foreach (Scenario run in _last?.Runs ?? [])
        {
            run.Federated.Processes?.Dispose();
        }
    }

    private static RunLog OpenLog(Scenario scenario, Action<TrialProgress>? advanced)
    {
        var log = new RunLog(() => 0, barsMax: 0);
        log.Heard = (_, happened) =>
        {
            if (happened is RunEvent.RoundCommitted { Record.Round.Value: var round })
            {
                advanced?.Invoke(new TrialProgress(round, scenario.Run.RoundsMax, log.Seconds));
            }
        };
        return log;
    }

    private Scenario Load(string? path, ScenarioOverrides overrides)
    {
        // Sites with their own data review each run anew, and a site with little memory has kept a smaller batch.
        bool isReusable = overrides.Sites is [] && _last?.Cluster.Fleet.Sites.All(site => site.Machine.Memory is null) == true;
        Scenario next = Scenario.Load(path, overrides, isReusable ? _last : null);
        IEnumerable<TrainerProcesses?> earlier = _last?.Runs.Select(run => run.Federated.Processes) ?? [];
        foreach (TrainerProcesses? unused in earlier.Except(next.Runs.Select(run => run.Federated.Processes)))
        {
            unused?.Dispose();
        }

        return _last = next;
    }

    private PolicyRun Describe(UnscoredRun trained, Scenario scenario)
    {
        stop.ThrowIfCancellationRequested();

        // The worst class and site need the scores that a real site would withhold. All rows are on this machine anyway.
        RunSummary summary = (ScoresExported ? trained with { Task = trained.Task with { Disclose = null } } : trained).Score();
        (RunEnd end, RunLog log) = (trained.End, trained.Log);
        IEnumerable<SiteEstimate> sites = log.Sites.Fleet.Sites.Values;
        double wasted = sites.Sum(site => site.WastedSeconds), useful = sites.Sum(site => site.UsefulSeconds);
        ModelMeasure by = log.Rows.Any(row => row.Accuracy is not null) ? ModelMeasure.Accuracy : ModelMeasure.Loss;
        bool hasFailed = summary.Outcome == RunOutcome.Failed;
        bool isOutOfRounds = end.Reason == RunEndReason.RoundsDone && end.CommittedRounds >= trained.Run.RoundsMax;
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
            Events = scenario.Cluster.ListEvents(scenario.NameSite, round => FindStart(log, round)),
            Exported = ScoresExported ? ExportedScores.Read(summary, by) : null,
        };
    }

    /// <summary>Returns infinity if the run did not get that far.</summary>
    public static double FindStart(RunLog log, int round) =>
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
