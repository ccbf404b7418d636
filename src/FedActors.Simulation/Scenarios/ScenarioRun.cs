namespace FedActors.Simulation.Scenarios;

internal static class ScenarioRun
{
    /// <summary>A run in which nothing was committed and nothing failed for so long, or for fifty deadlines, is stuck.</summary>
    private static readonly TimeSpan StallMin = TimeSpan.FromHours(48);

    /// <summary>Runs it to its end, or until asked to stop; what was committed by then is in the result.</summary>
    /// <param name="log">Collects events; its observer shows progress.</param>
    /// <param name="wantsContributions">Whether to say what each centre's updates were worth: see <see cref="ContributionMeter"/> for what that costs.</param>
    /// <param name="surveysCentres">Whether to measure the last model on every centre's examples.</param>
    /// <exception cref="Core.MalformedInputException">Contributions are asked for that cannot be measured.</exception>
    public static SimulationResult Run(Scenario scenario, RunLog log, CancellationToken stop, bool wantsContributions = false, bool surveysCentres = true)
    {
        if (wantsContributions && scenario.Cluster.Regions > 0)
        {
            throw new Core.MalformedInputException("contributions", "the run sees no centre's update where regions add them up; set cluster.regions = 0.");
        }

        MemoryModelStore? models = null;
        ContributionMeter? meter = wantsContributions ? ContributionMeter.For(scenario.Options, scenario.Federated, digest => models!.Find(digest)) : null;
        using var cluster = new SimulatedCluster(meter is null ? scenario.Task : scenario.Task with { Evaluator = meter }, scenario.Cluster);
        models = cluster.FirstRun.Models;
        cluster.FirstRun.Folded = meter is null ? null : (_, order, update) => meter.Take(order, update);
        log.SetOrigin(new Instant(0));
        if (scenario.Cluster.OnDemand)
        {
            log.SetMembers(scenario.Task.Centres);
        }

        long progressAt = 0;
        cluster.FirstRun.Observed = (process, now, happened) =>
        {
            progressAt = happened is RunEvent.RoundCommitted or RunEvent.RoundFailed ? now.Microseconds : progressAt;
            meter?.Observe(happened);
            log.Observe(now, happened);
        };
        TimeSpan stall = scenario.Run.Deadline * 50 > StallMin ? scenario.Run.Deadline * 50 : StallMin;
        cluster.Start();
        cluster.Run(
            TimeSpan.MaxValue,
            () => stop.IsCancellationRequested || cluster.Loop.Microseconds - progressAt > stall.Ticks / TimeSpan.TicksPerMicrosecond);
        RunEnd end = cluster.FirstRun.End ?? EndEarly(cluster, scenario, stop.IsCancellationRequested, progressAt);
        RunSummary summary = log.Summarise(scenario.Name, scenario.Run, end, cluster.Loop.Events, scenario.Threads);
        ModelVector? model = stop.IsCancellationRequested ? null : models.Find(log.Best?.Model ?? end.Model);
        summary = FinalMetrics.AddTo(log, summary, scenario.Federated, surveysCentres ? model : null) with { UploadedBytes = cluster.FirstRun.UploadedBytes, DownloadedBytes = cluster.FirstRun.DownloadedBytes };

        // Where there is no global model, nothing else says how good the run was.
        summary = !surveysCentres && scenario.Federated.Strategy.HasGlobalModel ? summary : summary.With(CentreSurvey.Take(
            scenario.Federated, scenario.Cluster.Regions == 0 ? log.Participation : cluster.ParticipationInRegions(), model, meter, scenario.Threads, new PersonalModels(scenario.Run, end.CommittedRounds, MemoryOf)));
        return new SimulationResult(end, summary.CheckedForLeak(scenario.Federated.Card, model));

        // Centres are measured at the same time, and the disk of one that was never asked is made now.
        ICentreMemory MemoryOf(ClientId client)
        {
            lock (cluster)
            {
                return cluster.WorldOf(client).FirstRun.DiskOf(client).Memory;
            }
        }
    }

    private static RunEnd EndEarly(SimulatedCluster cluster, Scenario scenario, bool stopped, long progressAt)
    {
        if (cluster.Failure is { } failure)
        {
            throw new Core.InvariantBrokenException($"The simulated run failed: {failure.Message}");
        }

        IReadOnlyList<RoundRecord> committed = cluster.FirstRun.Journal.ReadDisk();
        Sha256Digest model = committed.Count == 0 ? ModelFile.Digest(scenario.Task.InitialModel) : committed[^1].NextModel;
        return stopped
            ? new RunEnd(RunEndReason.Stopped, committed.Count, model, $"stopped on request after {committed.Count} committed rounds")
            : new RunEnd(RunEndReason.Failed, committed.Count, model, $"stuck: no round was committed since second {progressAt / 1e6:0.#} of the run; {cluster.FirstRun.Leader?.Machine.Roster.Count ?? 0} members, {Math.Max(scenario.Run.MembersMin, scenario.Run.UploadsMin)} needed to start a round");
    }
}

/// <summary>How a simulated run ended.</summary>
/// <param name="End">The run machine's own word.</param>
/// <param name="Summary">The whole run in one object.</param>
internal sealed record SimulationResult(RunEnd End, RunSummary Summary);
