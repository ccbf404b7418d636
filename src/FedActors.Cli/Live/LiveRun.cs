using System.Diagnostics;

namespace FedActors.Cli.Live;

/// <summary>Plays a scenario on real processes. The scenario's clock starts with the first round.</summary>
/// <param name="lines">Receives the progress.</param>
internal sealed class LiveRun(LivePlan plan, TextWriter lines, Action<PageRelay> showDashboard)
{
    private const string Seed = LocalFederation.SeedName;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100), StuckAfter = TimeSpan.FromSeconds(30);

    private readonly RunOptions _run = plan.Cluster.Run;
    private readonly List<Downtime> _downtimes = [.. plan.Downtimes()];
    private readonly HashSet<Downtime> _played = [];
    private readonly Stopwatch _clock = new(), _waiting = new();
    private readonly SeededRandom _random = new(plan.Cluster.Run.Seed, 0, 0, RandomPurpose.Faults);
    private Dictionary<int, LiveLink> _links = [];
    private RunWish _desired = RunWish.Run;
    private int _committed;

    /// <summary>Null for any free port.</summary>
    public int? DashboardPort { get; init; }

    /// <param name="save">Fetches the results of the run before its processes are stopped.</param>
    /// <returns>Null if the run has ended, or why it cannot.</returns>
    public string? Play(TemporaryFederation federation, Action<ClusterConnection, RunStatus> save, CancellationToken stop)
    {
        LocalFederation local = federation.Local;
        Directory.CreateDirectory(local.Logs);
        plan.Sites.Append(Seed).ToList().ForEach(name => File.Delete(local.LogOf(name)));
        _links = plan.Cuts.Select(fault => fault.Target).Distinct()
            .ToDictionary(site => site, _ => new LiveLink(new Uri(federation.Address).Port));
        try
        {
            return Conduct(local, save, stop);
        }
        finally
        {
            _links.Values.ToList().ForEach(link => link.Dispose());
        }
    }

    private string? Conduct(LocalFederation local, Action<ClusterConnection, RunStatus> save, CancellationToken stop)
    {
        LossyConsole.GuardErrors();
        using var entries = new LossyWriter(lines);
        var progress = new UpProgress(entries, TimeProvider.System, stop) { ShowsSettings = false };
        using ClusterConnection connection = ClusterConnection.OpenKit(local.OperatorKit, Terminal.Errors);
        using PageRelay dashboard = PageRelay.Start(connection.Page(), null, DashboardPort ?? 0);
        using var processes =
            new LocalProcesses(local, progress.Show) { Closing = progress.Close, Abort = stop, StopMax = TimeSpan.FromSeconds(1) };
        lines.WriteLine(Screen.Printable(
            $"Starting a seed node and {plan.Sites.Count} nodes. Logs: {local.Logs}. Operator's kit: {local.OperatorKit}"));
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
                ReportUnplayed();
                save(connection, run);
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
                processes.Start(name, name == Seed ? plan.SeedSettings : plan.NodeSettings(site, now).Concat(proxy));
            }
        }

        // No first round can start the clock if the scenario begins without its seed node or its quorum.
        int needed = Math.Max(_run.FirstMembers, QuorumOf(_run));
        if (!processes.IsRunning(Seed) || plan.Sites.Count(processes.IsRunning) < needed)
        {
            _clock.Start();
        }
    }

    private void ReportUnplayed()
    {
        foreach (string process in _downtimes.Except(_played).Select(down => down.Process).Distinct())
        {
            Say($"the run has ended before an outage of {process}");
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

            // A run that its sites decline or have to approve has no first round either.
            bool hasBegun = _clock.IsRunning || run is { Round: not null } or { Committed: > 0 } or { IsDeclined: true }
                or { WaitsFor.Reason: WaitReason.Approval or WaitReason.Tables };
            if (run is { Phase: not RunPhase.Ended } && hasBegun)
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
        catch (Exception error)
            when (Reply.Classify(error) is ReplyKind.Retryable || error is ProblemException { Problem.Reason: Reasons.RunEnded })
        {
            return null;
        }
    }

    private void Steer(ClusterConnection connection, RunStatus run)
    {
        if (_run.StartsWithMembersMin && run is { Steering: null, Committed: > 0 } && _desired == RunWish.Run)
        {
            connection.Ask(client => client.WishAsync(run.RunId, new WishOrder("run", MembersMin: QuorumOf(_run))));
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
        VanishOptions vanish = plan.Cluster.Vanish;
        double chance = vanish.Probability * Math.Min(1, (double)_run.MaskedMax / plan.Sites.Count);
        for (TimeSpan now = _clock.Elapsed; _committed < committed; _committed++)
        {
            string[] struck = [.. plan.Sites.Where(
                site =>
                    _random.NextBool(chance) && !_downtimes.Exists(down => down.Process == site && down.Period.Contains(now)))];
            _downtimes.AddRange(struck.Select(site => new Downtime(site, new(now, now + vanish.ReturnsAfter))));
        }
    }

    private void Say(string what)
    {
        if (_clock.IsRunning)
        {
            lines.WriteLine($"scenario at {_clock.Elapsed.TotalSeconds:0.0} s: {what}");
        }
    }
}
