namespace FedActors.Seed.Hosting;

/// <summary>Logs what happens to a seed node outside its runs: its own standstills, its idleness, and its nodes.</summary>
/// <param name="above">The parent federation; null unless this one is a region.</param>
internal sealed class SeedWatch(SeedOptions options, StandstillWatch clock, SeedView view, ILogger log, RunAbove? above = null)
{
    private static readonly TimeSpan ReviewInterval = TimeSpan.FromSeconds(1);

    private readonly MembershipBook _book = new();
    private readonly MembershipLines _lines = new(log);
    private Standstill? _standstill;
    private Instant _reviewedAt, _preparingAt;
    private int _idleReviews;

    /// <summary>Needs a thread of its own, because a busy thread pool would pass for a standstill.</summary>
    public void Run(CancellationToken stop)
    {
        clock.Start();
        while (!stop.WaitHandle.WaitOne(StandstillWatch.Interval))
        {
            Instant now = clock.Now();
            LogStandstills();
            if (now - _reviewedAt >= ReviewInterval)
            {
                _reviewedAt = now;
                Review(now);
            }
        }
    }

    private void LogStandstills()
    {
        foreach (Standstill standstill in clock.All.Where(each => !(each.To <= _standstill?.To)))
        {
            _standstill = standstill;
            log.Event(LogLevel.Warning, "standstill", StandstillRow.Describe(standstill.Length.TotalSeconds),
                ("seconds", standstill.Length.TotalSeconds));
        }
    }

    /// <summary>Nodes stay connected only to the leader.</summary>
    private void Review(Instant now)
    {
        SeedState state = view.State;
        if (!state.IsLoaded)
        {
            _idleReviews = 0;
            return;
        }

        RunProgress[] runs = [.. state.Runs];
        bool hasActiveRun = runs.Any(run => !run.HasEnded);

        // One idle review can fall between two runs. A region's runs come from its parent.
        _idleReviews = hasActiveRun ? 0 : Math.Min(_idleReviews + 1, 3);
        if (_idleReviews == 2 && above is null && !options.ExitWhenRunEnds)
        {
            log.Event(LogLevel.Information, "idle", "no run is active; `fedactors start FILE.conf` starts one");
        }

        // Nodes close their connections during a standstill, and need some time to open new ones.
        bool mayReturn = now < _standstill?.ReturnsEnd;
        SeenNode[] nodes = [.. view.Sites.Presence.Nodes.Where(node => !mayReturn || node.Departure is null)];
        Dictionary<ClientId, RunMembership> inRuns = runs.SelectMany(run => run.ListMemberships()).GroupBy(site => site.Key)
            .ToDictionary(site => site.Key, site => site.MaxBy(each => each.Value.ChangedAt).Value);
        bool isPreparing = runs.Any(run => run is { Record.State: LifecycleState.Running, Members: 0, HasRounds: false });
        _preparingAt = isPreparing ? now : _preparingAt;
        List<MembershipChange> changes = _book.Review(now, nodes, inRuns, hasActiveRun ? _preparingAt : null);
        _lines.Write(now, changes, _book.Count);
    }
}
