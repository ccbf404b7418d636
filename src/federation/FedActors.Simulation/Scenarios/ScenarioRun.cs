namespace FedActors.Simulation.Scenarios;

internal static class ScenarioRun
{
    /// <summary>
    /// A cluster is considered stuck if no round has been committed or has failed for this long, or for fifty times the round
    /// deadline if that is longer.
    /// </summary>
    private static readonly TimeSpan StallMin = TimeSpan.FromHours(48);

    /// <summary>
    /// Runs the scenario until its main run ends or a stop is requested. The result covers the rounds committed by then.
    /// </summary>
    /// <param name="log">The log that collects the run's events. Its observer displays progress.</param>
    /// <param name="wantsContributions">Whether to measure each site's contribution; see <see cref="ContributionMeter"/>.</param>
    /// <param name="surveysCentres">Whether to evaluate the last model on every site's examples.</param>
    /// <exception cref="MalformedInputException">Contributions were requested but cannot be measured.</exception>
    public static SimulationResult Run(
        Scenario scenario, RunLog log, CancellationToken stop, bool wantsContributions = false, bool surveysCentres = true) =>
        RunAll(scenario, [log], stop, wantsContributions, surveysCentres)[0];

    /// <summary>Like <see cref="Run"/>, but continues until every run that has a log has ended.</summary>
    /// <param name="logs">
    /// One log for each run to record. The logs correspond, in order, to the first entries of <see cref="Scenario.Runs"/>.
    /// </param>
    public static SimulationResult[] RunAll(
        Scenario scenario, IReadOnlyList<RunLog> logs, CancellationToken stop, bool wantsContributions =
            false, bool surveysCentres = true) =>
    [
        // Without a global model, the per-site evaluation is the only measure of the run's quality.
        .. Train(scenario, logs, wantsContributions, stop).Select(run => new SimulationResult(
            run.End,
            surveysCentres || !run.Task.Strategy.HasGlobalModel ? run.Score() : run.Summary)
        {
            Model = run.Model,
        }),
    ];

    /// <summary>Like <see cref="RunAll"/>, but does not score the final models.</summary>
    public static UnscoredRun[] Train(
        Scenario scenario, IReadOnlyList<RunLog> logs, bool wantsContributions, CancellationToken stop)
    {
        if (wantsContributions && scenario.Cluster.Regions > 0)
        {
            throw new MalformedInputException(
                "contributions", "contributions cannot be measured with regions, because the run sees only the regions' sums, "
                    + "not the sites' updates; set cluster.regions = 0.");
        }

        RunRecorder[] recorders = [.. scenario.Runs.Zip(logs, (run, log) => new RunRecorder(run, log, wantsContributions))];
        ClusterTask TaskOf(int run) => run < recorders.Length ? recorders[run].Task : scenario.Runs[run].Task;
        RunSetup[] concurrent = [.. scenario.Concurrent.Select((run, index) =>
            new RunSetup(TaskOf(index + 1), run.Run, run.Cluster.Client, run.Cluster.ModelsKept) { StartsAt = run.StartsAt })];
        using var cluster = new SimulatedCluster(TaskOf(0), scenario.Cluster, concurrent);
        long progressAt = (long)scenario.Runs[^1].StartsAt.TotalMicroseconds;
        int ended = 0;
        foreach (SimulatedRun run in cluster.Runs)
        {
            run.Observed = (_, now, happened) =>
                progressAt = happened is RunEvent.RoundCommitted or RunEvent.RoundFailed
                    ? Math.Max(progressAt, now.Microseconds) : progressAt;
            run.Ended = _ => ended += run.Index < recorders.Length ? 1 : 0;
            recorders.ElementAtOrDefault(run.Index)?.Watch(run);
        }

        TimeSpan arrival = cluster.FirstRun.Wait?.LastArrival ?? TimeSpan.Zero;
        long stall =
            scenario.Runs.Select(run => (run.Run.TaskTimeMax * 50) + (run.Run.WaitMax ?? TimeSpan.Zero) + arrival)
                .Append(StallMin).Max().Ticks / TimeSpan.TicksPerMicrosecond;
        cluster.Start();
        cluster.Run(TimeSpan.MaxValue, () => stop.IsCancellationRequested || cluster.Loop.Microseconds - progressAt > stall
            || (cluster.HasConcurrentRuns && ended == recorders.Length));
        return [.. recorders.Select(recorder => recorder.Result(stop.IsCancellationRequested))];
    }
}

/// <summary>How a simulated run ended.</summary>
/// <param name="End">The outcome that the run's state machine reported.</param>
/// <param name="Summary">The summary of the whole run.</param>
internal sealed record SimulationResult(RunEnd End, RunSummary Summary)
{
    /// <summary>The run's final model; null if the run was interrupted.</summary>
    public ModelVector? Model { get; init; }
}
