namespace FedActors.Simulation.Scenarios;

/// <summary>Runs a computation in a simulated world.</summary>
internal static class SimulatedQueries
{
    // The virtual time without progress after which the simulation is abandoned. Without run.wait-max, a real computation
    // waits indefinitely for a missing site, but a simulation has to end.
    private static readonly TimeSpan StallMax = TimeSpan.FromHours(48);

    /// <summary>Runs until the computation ends, is stuck or is asked to stop.</summary>
    /// <exception cref="MalformedInputException">The simulated world uses a setting that computations do not support.</exception>
    public static SimulatedOutcome Run(
        ClusterOptions world, SimulatedComputation computation, Action<Instant, RunEvent>? observe, CancellationToken stop)
    {
        if (Validate(world, computation) is var (setting, error))
        {
            throw new MalformedInputException(setting, error);
        }

        using var cluster =
            new SimulatedCluster(computation.ToTask(), FleetReader.Place(world, computation.Sites, computation.Names));
        SimulatedRun run = cluster.FirstRun;
        long progressAt = 0;
        Sha256Digest? checkpoint = null;
        TimeSpan stallMax = StallMax + (run.Options.WaitMax ?? TimeSpan.Zero) + (run.Wait?.LastArrival ?? TimeSpan.Zero);
        IReadOnlyList<ClientId> missing = [];
        run.Observed = (_, now, happened) =>
        {
            progressAt = happened is RunEvent.RoundCommitted ? cluster.Loop.Microseconds : progressAt;
            missing = happened is RunEvent.RoundCommitted ? [] : (happened as RunEvent.WaitingForMembers)?.Missing ?? missing;
            checkpoint = (happened as RunEvent.RoundCommitted)?.Record.ServerVectors ?? checkpoint;
            observe?.Invoke(now, happened);
        };
        long? endedAt = null;
        run.Ended = _ => endedAt = cluster.Loop.Microseconds;
        var log = new RunLog(wallSeconds: () => 0);
        log.SetOrigin(default);
        RunRecorder.Record(run, log, addNames: sentence => sentence);
        if (computation.ShortStartAt is { } expiry)
        {
            run.StartShort(computation.Founders!.Count);
            FaultScript.Strike(cluster, new Fault(TimeSpan.Zero, FaultKind.RunPause, Target: 0, expiry));
        }

        cluster.Start();
        cluster.Run(TimeSpan.MaxValue, () => stop.IsCancellationRequested
            || cluster.Loop.Microseconds - progressAt > stallMax.TotalMicroseconds);
        if (cluster.Failure is { } failure)
        {
            throw failure as MalformedInputException
                ?? (Exception)new InvariantBrokenException($"The simulated run failed: {failure.Message}");
        }

        RunEnd end = run.End ?? EndEarly(run, missing, stop.IsCancellationRequested);
        SimulatedRun[] levels = [run, .. cluster.Regions.Select(region => region.FirstRun)];
        var elapsed = TimeSpan.FromMicroseconds(endedAt ?? cluster.Loop.Microseconds);
        return new SimulatedOutcome(
            QueryOutcome.Of(end, run.Models), elapsed, cluster.Loop.Events,
            levels.Sum(level => level.UploadedBytes), levels.Sum(level => level.DownloadedBytes))
        {
            HasStartedShort = run.Wait?.NeverCame is not null,
            Log = log,
            MeasureShares = findWork => MeasureShares(run, log, findWork),
            Checkpoint = end.IsPartial && checkpoint is { } last ? QueryBlob.Unpack(run.Models.Find(last)!) : null,
        };
    }

    private static SiteShare[]? MeasureShares(SimulatedRun run, RunLog log, Func<string, double?> findWork)
    {
        var report = new ParticipationReport(log.Sites.Fleet, run.Options, site => run.NameSite(new ClientId(site)))
        {
            FindWork = findWork,
        };
        return report.Shares(Enumerable.Range(0, run.Task.Centres).Select(site => (site, 0L)));
    }

    private static (string Setting, string Error)? Validate(ClusterOptions world, SimulatedComputation computation) =>
        world.OnDemand ? ("membership.on-demand", "an analysis needs the same sites in every round; remove the setting.")
        : world.Attack.Kind != AttackKind.None
            ? ("faults.attack", "attacks change model updates, which an analysis does not have; remove the setting.")
        : world.Faults.Any(fault => fault.Kind == FaultKind.CentrePoison)
            || world.Script.Any(fault => fault.Kind == FaultKind.CentrePoison)
            ? ("faults.script", "centre-poison changes a model update, which an analysis does not have; remove that fault.")
        : world.Regions > computation.Sites
            ? ("cluster.regions", $"found {world.Regions}, but there are only {computation.Sites} sites.")
        : computation.IsMasked && world.Regions > 0
            && Math.Min(world.Regions, computation.Sites / world.Regions) < SecAggSetting.CohortMin
            ? ("cluster.regions",
                $"secure aggregation needs {SecAggSetting.CohortMin} or more regions with {SecAggSetting.CohortMin} or more "
                + $"sites each, but there are {computation.Sites} sites in {world.Regions} regions. Change the number of sites "
                + "or regions, or set aggregation.encryption = none.")
        : null;

    private static RunEnd EndEarly(SimulatedRun run, IReadOnlyList<ClientId> missing, bool isInterrupted)
    {
        int rounds = run.Journal.LastRound;
        string cause = run.DesiredState == RunWish.Pause ? "the run is still paused"
            : missing.Count == 0 ? "sites keep dropping out before all have answered"
            : $"still waiting for {string.Join(", ", missing.Select(run.NameSite))}";
        return isInterrupted
            ? new RunEnd(RunEndReason.Stopped, rounds, default, $"stopped on request after {rounds} committed rounds")
            : new RunEnd(RunEndReason.Failed, rounds, default,
                $"stuck in round {rounds + 1} for {StallMax.TotalHours:0} simulated hours; {cause}");
    }
}

/// <summary>How a simulated computation ended.</summary>
/// <param name="Elapsed">The virtual time until the run ended, waiting included, or was abandoned.</param>
internal sealed record SimulatedOutcome(
    QueryOutcome Outcome, TimeSpan Elapsed, long Events, long UploadedBytes, long DownloadedBytes)
{
    /// <summary>The last stored state of a computation that was cut short; otherwise null.</summary>
    public byte[]? Checkpoint { get; init; }

    /// <summary>Whether the first wait has expired, and the run has begun with its quorum.</summary>
    public bool HasStartedShort { get; init; }

    /// <summary>Takes <see cref="ParticipationReport.FindWork"/>.</summary>
    public required Func<Func<string, double?>, SiteShare[]?> MeasureShares { get; init; }

    public required RunLog Log { get; init; }
}
