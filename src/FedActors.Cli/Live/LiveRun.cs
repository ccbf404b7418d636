using System.Diagnostics;

namespace FedActors.Cli.Live;

/// <summary>Plays a scenario on real processes. The scenario's clock starts with the first round.</summary>
/// <param name="output">The directory for the logs, the model and the measured scenario.</param>
/// <param name="lines">Receives the progress.</param>
internal sealed class LiveRun(LivePlan plan, string output, TextWriter lines, Action<PageRelay> showDashboard)
{
    public const string ModelName = "model.safetensors", MeasuredName = "measured.conf";

    private const string Seed = LocalFederation.SeedName;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100), StuckAfter = TimeSpan.FromSeconds(30);

    private readonly Scenario _scenario = plan.Scenario;
    private readonly List<Downtime> _downtimes = [.. plan.Downtimes()];
    private readonly HashSet<Downtime> _played = [];
    private readonly List<string> _seedSettings = [.. plan.SeedSettings()];
    private readonly Stopwatch _clock = new(), _waiting = new();
    private readonly SeededRandom _random = new(plan.Scenario.Options.Seed, 0, 0, RandomPurpose.Faults);
    private Dictionary<int, LiveLink> _links = [];
    private RunWish _desired = RunWish.Run;
    private int _committed;

    public UnscoredRun Play(string path, RunLog log, CancellationToken stop)
    {
        Directory.CreateDirectory(output);
        using var federation = new TemporaryFederation(
            "live", output, $"include required({HoconText.Quoted(Path.GetFullPath(path))})\n", plan.Sites);
        LocalFederation local = federation.Local;
        plan.Sites.Append(Seed).ToList().ForEach(name => File.Delete(local.LogOf(name)));
        if (_scenario.Options.Model is { IsKnownToSites: true, From: null })
        {
            string first = Path.Combine(local.Root, ModelName);
            ModelFirstCommand.Write(local.NodeFileOf(plan.Sites[0]), [.. plan.NodeSettings(0, default)], first);
            _seedSettings.Add($"model.from={HoconText.Quoted(first)}");
        }

        _links = plan.Cuts.Select(fault => fault.Target).Distinct()
            .ToDictionary(site => site, _ => new LiveLink(new Uri(federation.Address).Port));
        string? stuck;
        try
        {
            stuck = Conduct(local, stop);
        }
        finally
        {
            _links.Values.ToList().ForEach(link => link.Dispose());
        }

        using FederationStore store =
            StoreFactory.Open(Options.Store($"sqlite:{Path.Combine(local.KitOf(Seed), "store")}"), new StoreOptions());
        return Result(store, log, stuck);
    }

    /// <returns>Null if the run has ended, or why it cannot.</returns>
    private string? Conduct(LocalFederation local, CancellationToken stop)
    {
        var progress = new UpProgress(lines, TimeProvider.System, stop) { ShowsSettings = false };
        using ClusterConnection connection = ClusterConnection.OpenKit(local.OperatorKit, Terminal.Errors);
        using PageRelay dashboard = PageRelay.Start(connection.Page(), null, 0);
        using var processes =
            new LocalProcesses(local, progress.Show) { Closing = progress.Close, Abort = stop, StopMax = TimeSpan.FromSeconds(1) };
        lines.WriteLine(Screen.Printable(
            $"Starting a seed node and {plan.Sites.Count} nodes. Logs: {output}. Operator's kit: {local.OperatorKit}"));
        showDashboard(dashboard);
        while (true)
        {
            PlayFaults(processes);
            PlayCuts();
            stop.WaitHandle.WaitOne(processes.FindFailure() is null ? Interval : 10 * Interval);
            stop.ThrowIfCancellationRequested();
            if ((processes.FindFailure() ?? progress.Resignation) is { } failure)
            {
                throw new MalformedInputException("--live", failure);
            }

            if (processes.IsRunning(Seed) && Follow(connection) is { } run
                && (run.Phase == RunPhase.Ended || _waiting.Elapsed > StuckAfter))
            {
                Save(connection, run);
                return run.Phase == RunPhase.Ended ? null : $"stuck: {run.Detail}";
            }
        }
    }

    private void PlayFaults(LocalProcesses processes)
    {
        TimeSpan now = _clock.Elapsed;
        foreach (Downtime down in _downtimes.Where(
            down => down.Period.From <= now && _played.Add(down) && processes.IsRunning(down.Process)))
        {
            Say($"{(down.IsGraceful ? "stopping" : "killing")} {down.Process}");
            (down.IsGraceful ? processes.AskToStop : (Action<string>)processes.Kill)(down.Process);
        }

        foreach ((int site, string name) in plan.Sites.Index().Prepend((-1, Seed)))
        {
            if (!processes.IsRunning(name) && !_downtimes.Exists(down => down.Process == name && down.Period.Contains(now)))
            {
                Say($"starting {name}");
                string[] proxy = _links.TryGetValue(site, out LiveLink? link) ? [link.Setting] : [];
                processes.Start(name, name == Seed ? _seedSettings : plan.NodeSettings(site, now).Concat(proxy));
            }
        }

        // No first round can start the clock if the scenario begins without its seed node or its quorum.
        if (!processes.IsRunning(Seed)
            || plan.Sites.Count(processes.IsRunning) < Math.Max(_scenario.Run.MembersMin, QuorumOf(_scenario.Run)))
        {
            _clock.Start();
        }
    }

    private void PlayCuts()
    {
        foreach ((int site, LiveLink link) in _links)
        {
            if (_clock.IsRunning && plan.CutAt(site, _clock.Elapsed) is var cut && cut != link.Cut)
            {
                link.Cut = cut;
                string part = cut switch { LinkDirection.Up => "uplink", LinkDirection.Down => "downlink", _ => "link" };
                Say($"{(cut == LinkDirection.None ? "restoring" : "cutting")} the {part} of {plan.Sites[site]}");
            }
        }
    }

    private static int QuorumOf(RunOptions run) => Math.Max(run.UploadsMin, Steering.MaskedMin(run));

    /// <returns>The run's status, or null while the seed node starts.</returns>
    private RunStatus? Follow(ClusterConnection connection)
    {
        try
        {
            RunStatus? run = connection.Status().Run;
            if (run is { Phase: not RunPhase.Ended } && (run is { Round: not null } or { Committed: > 0 } || _clock.IsRunning))
            {
                _clock.Start();
                Steer(connection, run);
                DrawDropouts(run.Committed);
                bool isHopeless = run.Lifecycle == LifecycleKind.Waiting && !run.IsFailing
                    && !_downtimes.Exists(down => down.Period.Until > _clock.Elapsed)
                    && _links.Values.All(link => link.Cut == LinkDirection.None);
                (isHopeless ? _waiting.Start : (Action)_waiting.Reset)();
            }

            return run;
        }
        catch (Exception error) when (error is NoSeedException or ProblemException { Problem: { Retryable: true } or { Reason: Reasons.RunEnded } })
        {
            return null;
        }
    }

    private void Steer(ClusterConnection connection, RunStatus run)
    {
        if (_scenario.Run.StartsWithMembersMin && run is { Steering: null, Committed: > 0 } && _desired == RunWish.Run)
        {
            connection.Ask(client => client.WishAsync(run.RunId, new WishOrder("run", MembersMin: QuorumOf(_scenario.Run))));
        }

        if (plan.DesiredStateAt(_clock.Elapsed) is var desired && desired != _desired)
        {
            connection.Ask(client => client.WishAsync(run.RunId, desired));
            _desired = desired;
        }
    }

    /// <summary>Plays <c>faults.vanish</c>: each new round kills its sites with the given probability.</summary>
    private void DrawDropouts(int committed)
    {
        VanishOptions vanish = _scenario.Cluster.Vanish;
        double chance = vanish.Probability * Math.Min(1, (double)_scenario.Run.MaskedMax / plan.Sites.Count);
        for (TimeSpan now = _clock.Elapsed; _committed < committed; _committed++)
        {
            string[] struck = [.. plan.Sites.Where(
                site =>
                    _random.NextBool(chance) && !_downtimes.Exists(down => down.Process == site && down.Period.Contains(now)))];
            _downtimes.AddRange(struck.Select(site => new Downtime(site, new(now, now + vanish.ReturnsAfter))));
        }
    }

    private void Save(ClusterConnection connection, RunStatus run)
    {
        string model = Path.Combine(output, ModelName), measured = Path.Combine(output, MeasuredName);
        Array.ForEach([model, measured], File.Delete);
        if (run.Committed > 0)
        {
            connection.Ask(async client =>
            {
                ModelPlace place = await client.ModelAsync(run.RunId);
                await client.ExportAsync(place, model);
                return place;
            });
            _scenario.Federated.Card.CopyTo(model, model);
        }

        if (run.Committed > 0 && _scenario.Run.Privacy?.Mechanism != PrivacyMechanism.Central)
        {
            DurableFile.Write(measured, connection.Ask(client => client.ScenarioAsync(run.RunId)).Settings);
        }
    }

    private UnscoredRun Result(FederationStore store, RunLog log, string? stuck)
    {
        IReadOnlyList<RoundRecord> records = store.OpenJournal(new SeedIncarnation("reader", Guid.Empty)).Read(_scenario.Name);
        FleetEstimate fleet = store.Steering.FleetOf(_scenario.Name) ?? new();
        log.Recall(records, fleet);
        log.Timeline = new TimelineRecorder(StoredTimeline.Read(store, _scenario.Name).Timeline);
        LifecycleState.Ended? ended = store.Records.Find(_scenario.Name)?.End;
        var end = new RunEnd(
            ended?.Reason ?? RunEndReason.Failed, records.Count, records is [.., var last] ? last.NextModel : default,
            stuck ?? ended?.Detail ?? "");
        RunSummary summary = log.Summarise(_scenario.Name, _scenario.Run, end, events: 0, _scenario.Threads) with
        {
            FailedAttempts = records.Sum(record => record.Attempt - 1),
            LateUpdates = log.Rows.Sum(row => row.Carried),
            Joins = fleet.Sites.Values.Sum(site => site.Presence.Where((at, change) => at > 0 && change % 2 == 0).Count()),
        };
        ModelVector? model = store.Blobs.Find(log.Best?.Model ?? end.Model) is { } file
            ? new WeightsFile(file).Read(_scenario.Federated.Shape) : null;
        return new UnscoredRun(_scenario.Run, _scenario.Federated, log, end, summary, model)
            .WithShares(fleet, site => plan.Sites[site]);
    }

    private void Say(string what)
    {
        if (_clock.IsRunning)
        {
            lines.WriteLine($"scenario at {_clock.Elapsed.TotalSeconds:0.0} s: {what}");
        }
    }
}
