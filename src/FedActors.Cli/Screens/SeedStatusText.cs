namespace FedActors.Cli.Screens;

/// <summary>Renders a seed node's status for the terminal: the leader, the runs, the nodes, the store and the alarms.</summary>
internal static class SeedStatusText
{
    /// <param name="sites">The participation and the scores of the current run's sites; null if they are unknown.</param>
    /// <param name="queued">The names of the queued runs.</param>
    /// <param name="best">See <see cref="RunStatusText"/>.</param>
    public static List<string> Render(
        SeedStatus status, DateTimeOffset now, CentresSummary? sites = null, string[]? queued = null, RoundRow? best = null)
    {
        List<string> lines = [DescribeLeadership(status, now)];
        lines.AddRange(StandstillRow.Summarise(status.Standstills, now));
        if (status.RegionOf is { } above)
        {
            lines.Add($"region: takes part as one site in the parent run at {above}");
        }

        if (status.Run is { } run)
        {
            lines.AddRange(new RunStatusText(run, sites, best).Render());
            lines.AddRange(DescribeQueue(run, queued ?? []));
        }
        else if (status.IsIdle && !status.Concurrent.Any())
        {
            lines.Add("no run is active; `fedactors start FILE.conf` starts one");
        }

        lines.AddRange(status.Concurrent.SelectMany(DescribeConcurrent));
        lines.Add(DescribeNodes(status, absent: sites?.Missing?.Absent.Count ?? 0));
        if (ClusterText.Summary(status) is { } members)
        {
            lines.Add(members);
        }

        lines.AddRange(DescribeStandby(status));
        lines.Add(DescribeStore(status.Store));
        lines.AddRange(status.Alarms.Select(alarm => $"alarm: {alarm}"));
        lines.AddRange(StudyText.Lines(sites?.Summary));
        return lines;
    }

    private static string DescribeLeadership(SeedStatus status, DateTimeOffset now)
    {
        string up = Figures.Seconds((now - status.StartedAt).TotalSeconds);
        string leads = $"leads at {status.LeaderAddress}{(status.Epoch > 1 ? $", epoch {status.Epoch}" : "")}; up {up}";
        return status.Standing switch
        {
            "leading" => $"seed node {status.Seed} {leads}, {status.Software}",
            "following" => $"seed node {status.Seed} stands by; {status.Leader} {leads}",
            _ => $"seed node {status.Seed} does not know of a leader; up {up}",
        };
    }

    private static string[] DescribeQueue(RunStatus current, string[] queued)
    {
        if (queued is [])
        {
            return [];
        }

        string names = $"queued: {string.Join(", ", queued)}";
        bool holdsQueue = current is { Phase: not RunPhase.Ended, Lifecycle: null or LifecycleKind.Running };
        if (!holdsQueue)
        {
            return [names];
        }

        return [$"{names}; the next run begins when {current.RunId} has ended. To end the current run now, use `fedactors stop`"];
    }

    private static string[] DescribeConcurrent(RunStatus run)
    {
        // A run that has ended successfully is summarised in one line; --run shows its details.
        string[] lines = new RunStatusText(run).Render();
        bool hasSucceeded = run is { Phase: RunPhase.Ended, IsFailing: false };
        return hasSucceeded ? [lines[0]] : [lines[0], .. lines[1..].Select(line => $"  {line}")];
    }

    private static string DescribeNodes(SeedStatus status, int absent)
    {
        string connected = $"{Figures.Count(status.Sessions, "node")} connected";
        if (status is not { Run: { Phase: not RunPhase.Ended } run, Members: { } count })
        {
            return connected;
        }

        string subject = status.Concurrent.Any() ? $"run {run.RunId}" : "the run";
        return (count, absent) switch
        {
            (_, > 0) => $"{connected}; {subject} has {Figures.Count(count + absent, "site")}, {absent} of them absent",
            (0, _) => $"{connected}; no site is present in {subject}",
            _ => $"{connected}; {subject} has {Figures.Count(count, "site")}",
        };
    }

    private static string[] DescribeStandby(SeedStatus status) => status switch
    {
        { Store.Kind: "sqlite" } or { StandingBy: null } => [],
        { StandingBy: [] } => ["no standby: if this seed node fails, the run waits until a seed node is started"],
        { StandingBy: var others } => [$"standing by: {string.Join(", ", others)}"],
    };

    private static string DescribeStore(StoreStatus store) => store switch
    {
        { IsReachable: true } => $"store: {store.Kind}, reachable",
        { IsUnconfirmed: true } =>
            $"store: {store.Kind}, cannot confirm its commits since {store.Since:HH:mm:ss}: replication has stalled",
        _ => $"store: {store.Kind}, unreachable since {store.Since:HH:mm:ss}",
    };
}
