namespace FedActors.Simulation.Scenarios;

/// <summary>Writes the events of one simulated run to its log, and builds its summary at the end.</summary>
internal sealed class RunRecorder
{
    private readonly Scenario _scenario;
    private readonly RunLog _log;
    private readonly ContributionMeter? _meter;
    private SimulatedRun _run = null!;
    private long _progressAt;

    /// <exception cref="MalformedInputException">Contributions were requested but cannot be measured.</exception>
    public RunRecorder(Scenario scenario, RunLog log, bool wantsContributions)
    {
        (_scenario, _log) = (scenario, log);
        _meter = wantsContributions
            ? ContributionMeter.For(scenario.Options, scenario.Federated, digest => _run.Models.Find(digest)) : null;
    }

    /// <summary>
    /// The task to simulate: the scenario's task, with the contribution meter as its evaluator if contributions are measured.
    /// </summary>
    public ClusterTask Task => _meter is null ? _scenario.Task : _scenario.Task with { Evaluator = _meter };

    /// <summary>Starts recording. The log measures time from the run's start.</summary>
    public void Watch(SimulatedRun run)
    {
        _run = run;
        var origin = new Instant((long)run.StartsAt.TotalMicroseconds);
        _log.SetOrigin(origin);
        _log.NameSite = _scenario.Cluster.Regions > 0 ? null : site => _scenario.NameOf(site) ?? $"site {site}";
        run.Folded = _meter is null ? null : (_, order, update) => _meter.Take(order, update);
        run.Observed += (aggregator, now, happened) =>
        {
            if (_scenario.Cluster.OnDemand)
            {
                _log.SetMembers(aggregator.Machine.Roster.Count);
            }

            _progressAt = happened is RunEvent.RoundCommitted or RunEvent.RoundFailed
                ? now.Microseconds - origin.Microseconds : _progressAt;
            _meter?.Observe(happened);
        };
        Record(run, _log, WithNames);
    }

    /// <summary>Passes the events of a run of any kind, and its changes of leader, to a log.</summary>
    /// <param name="addNames">Replaces the sites' numbers in a sentence.</param>
    public static void Record(SimulatedRun run, RunLog log, Func<string, string> addNames)
    {
        AggregatorProcess? leader = null;
        (log.Timeline.HasTransfers, log.HasRegions) = (true, run.Cluster.Regions.Count > 0);
        run.Signalled = signal =>
        {
            if (leader is { IsAlive: true })
            {
                log.Timeline.Hear(log.Elapsed(leader.Seed.Time.Now), signal);
            }
        };
        run.Observed += (aggregator, now, happened) =>
        {
            if (aggregator == run.Leader && aggregator != leader)
            {
                if (leader is not null && !run.Cluster.Options.OnDemand)
                {
                    log.Sites.ChangeLeader();
                }

                leader = aggregator;
                log.Timeline.Lead(log.Elapsed(now), aggregator.Epoch, sitesRejoin: !run.Cluster.Options.OnDemand);
            }

            log.Observe(now, happened switch
            {
                RunEvent.RoundFailed failed => failed with { Reason = addNames(failed.Reason) },
                RunEvent.SlotEnded { Detail: { } detail } ended => ended with { Detail = addNames(detail) },
                _ => happened,
            }, isStale: aggregator != leader);
        };
    }

    public UnscoredRun Result(bool isInterrupted)
    {
        SimulatedCluster cluster = _run.Cluster;
        RunEnd end = _run.End is { } own ? own with { Detail = WithNames(own.Detail) } : EndEarly(isInterrupted);
        RunSummary summary = _log.Summarise(_scenario.Name, _scenario.Run, end, cluster.Loop.Events, _scenario.Threads);
        ModelVector? model = isInterrupted ? null : _run.Models.Find(_log.Best?.Model ?? end.Model);
        summary = summary with { UploadedBytes = _run.UploadedBytes, DownloadedBytes = _run.DownloadedBytes };
        Dictionary<string, NodeFailure> failures =
            _run.Failures.ToDictionary(site => _scenario.NameSite(site.Key), site => site.Value);
        IEnumerable<Finding> failed = failures.Select(site => new Finding.NodeFailed(site.Key, site.Value));
        var result = new UnscoredRun(_scenario.Run, _scenario.Federated, _log, end, summary, model)
        {
            Participation = cluster.Regions.Count == 0 ? _log.Participation : cluster.ParticipationInRegions(),
            Contributions = _meter,
            Differences = [.. FindShortStart(), .. failed, .. LateWords.Find(_scenario)],
            Failures = failures,
            NameOf = _scenario.NameOf,
            Personal = new PersonalModels(_scenario.Run, end.CommittedRounds, MemoryOf),
        };
        return cluster.Regions.Count > 0 ? result : result.WithShares(_log.Sites.Fleet, _scenario.NameOf);
    }

    private Finding[] FindShortStart() =>
        _run.Wait?.NeverCame is { } sites ? [new Finding.BeganWithout([.. sites.Select(site => WithNames($"{site}"))])] : [];

    // The members of a run with regions are the regions.
    private string WithNames(string sentence) =>
        _scenario.Cluster.Regions > 0 ? sentence : NumberedSites.WithNames(sentence, _scenario.NameOf);

    /// <summary>
    /// A lock is needed because sites are evaluated in parallel, and this call lazily creates the simulated disk for any site
    /// that was never selected.
    /// </summary>
    private ICentreMemory MemoryOf(ClientId site)
    {
        lock (_run)
        {
            return _run.Cluster.WorldOf(site).Runs[_run.Index].DiskOf(site).Memory;
        }
    }

    private RunEnd EndEarly(bool isInterrupted)
    {
        if (_run.Cluster.Failure is { } failure)
        {
            throw new InvariantBrokenException($"The simulated run failed: {failure.Message}");
        }

        IReadOnlyList<RoundRecord> committed = _run.Journal.ReadDisk();
        Sha256Digest model = committed.Count == 0 ? ModelFile.Digest(_scenario.Task.InitialModel) : committed[^1].NextModel;
        if (isInterrupted)
        {
            return new RunEnd(
                RunEndReason.Stopped, committed.Count, model, $"stopped on request after {committed.Count} committed rounds");
        }

        int members = _run.Leader?.Machine.Roster.Count ?? 0, needed = Math.Max(_run.Options.MembersMin, _run.Options.UploadsMin);
        string cause = _run.DesiredState == RunWish.Pause ? "the run is still paused"
            : _run.WaitsFor is { } holder ? $"waiting for run {holder}, which has the same privacy population"
            : $"the run has {members} sites but needs {needed} to start a round";
        return new RunEnd(
            RunEndReason.Failed, committed.Count,
                model, $"stuck: no round has been committed since {_progressAt / 1e6:0.#} s into the run; {cause}");
    }
}
