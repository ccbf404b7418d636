namespace FedActors.Reports.Summaries;

/// <summary>What a reader of a run's account may learn of the sites' machines.</summary>
internal enum MachineView
{
    /// <summary>The sites are simulated, or share one process. Their time goes either to the link or to training.</summary>
    Modelled,

    /// <summary>The reader is no operator, and does not learn whether a machine is busy.</summary>
    Hidden,
    Shown,
}

/// <summary>
/// Decides why a site is slow, for every screen. Whether it is slow is decided by the <see cref="IncidentBook"/>. Decision 107
/// gives the reasons.
/// </summary>
internal sealed class Slowness(FleetEstimate fleet, RunOptions run)
{
    // A part of a task is its cause if it has this share of the extra time in all parts.
    private const double MajorityMin = 0.6;

    // It must also have these shares of the lag that the seed node has seen, and of a usual task.
    private const double LagShareMin = 1.0 / 3, TaskShareMin = 0.1;

    private const double DelaySecondsMin = 1, LinkFactorMin = 3;

    private static readonly TaskTimes NoTime = new(0, 0, 0, 0);

    /// <summary>The site with the median task time; null if no site has been timed.</summary>
    public SiteEstimate? Usual { get; } =
        FindMedian(fleet.Sites.Values.Where(site => site.TimedTasks > 1).OrderBy(site => site.RecentSeconds));

    /// <summary>The typical task of each site that has reported one and owes no update.</summary>
    private TaskTimes[] Punctual => field ??=
    [
        .. fleet.Sites.Values.Where(site => site.OverdueSeconds == 0)
            .Select(site => TaskTimes.FindTypical(site.Tasks ?? [])).OfType<TaskTimes>(),
    ];

    private TaskTimes UsualTask => field ??= TaskTimes.FindTypical(Punctual) ?? NoTime;

    public static string Describe(SlowCause cause) => cause switch
    {
        SlowCause.Training => "its training is too slow",
        SlowCause.Link => "its link is too slow",
        SlowCause.BusyMachine => "its machine is busy",
        SlowCause.Computing => "its training is too slow or its machine is busy",
        _ => "the cause is not known",
    };

    /// <summary>Returns what would remove the cause at the site.</summary>
    public static string Advise(SlowCause cause) => cause switch
    {
        SlowCause.Training => "A faster machine at that site would help.",
        SlowCause.Link => "A faster link at that site would help.",
        SlowCause.BusyMachine => "Other processes or runs compete for its cores; ask the site to reduce them.",
        SlowCause.Computing => "Ask the site to check its machine.",
        _ => "Ask the site to check its machine and its network connection.",
    };

    /// <summary>Keeps a node's report, and the cause that it shows while the site is a straggler.</summary>
    public static void Record(FleetEstimate fleet, RunOptions run, int number, IReadOnlyList<TaskTimes> tasks)
    {
        if (!fleet.Sites.TryGetValue(number, out SiteEstimate? site))
        {
            return;
        }

        (site.Tasks, site.Phases) = (tasks, SpeedPhase.AddReport(site.Phases, tasks));
        if (IsStraggling(fleet, number) && new Slowness(fleet, run).CompareTasks(site) is not SlowCause.Unknown and var cause)
        {
            site.LastSlowCause = cause;
        }
    }

    public SlowCause Explain(int number, MachineView view)
    {
        SiteEstimate site = fleet.Sites.GetValueOrDefault(number) ?? new SiteEstimate();
        if (site.Tasks is null or [])
        {
            SlowCause otherwise = view == MachineView.Modelled ? SlowCause.Training : SlowCause.Unknown;
            return IsOnLink(site) ? SlowCause.Link : otherwise;
        }

        // The tasks of a site that has recovered no longer show why it was slow.
        SlowCause cause = IsStraggling(fleet, number) ? CompareTasks(site) : site.LastSlowCause ?? CompareTasks(site);
        return view == MachineView.Hidden && cause is SlowCause.Training or SlowCause.BusyMachine ? SlowCause.Computing : cause;
    }

    /// <summary>Whether the site's transfers make its tasks clearly longer than the usual one.</summary>
    public bool IsDelayedByTransfers(SiteEstimate site) => Usual is { } usual
        && Math.Min(site.RecentSeconds - usual.RecentSeconds, TimeTransfers(site) - TimeTransfers(usual))
            >= Math.Max(DelaySecondsMin, usual.RecentSeconds / 2);

    private static SiteEstimate? FindMedian(IEnumerable<SiteEstimate> ordered) =>
        ordered.ToArray() is [_, ..] sites ? sites[(sites.Length - 1) / 2] : null;

    private static bool IsStraggling(FleetEstimate fleet, int site) =>
        SiteEvents.List(fleet, site, failure: null) is [.., { IsCurrent: true, Kind: IncidentKind.Straggler }];

    private double TimeTransfers(SiteEstimate site) => ParticipationReport.TransferSeconds(fleet, site, run);

    /// <summary>Uses only what every release sends: its links' speeds, and whether a transfer is under way.</summary>
    private bool IsOnLink(SiteEstimate site)
    {
        // Queries vary in size, so their transfers cannot be timed from a speed.
        bool hasThinLink = fleet.Dimension == 0 && site.UploadBytesPerSecond * LinkFactorMin < Usual?.UploadBytesPerSecond;
        return hasThinLink || 2 * site.LateOnLink > site.Late || IsDelayedByTransfers(site)
            || 2 * TimeTransfers(site) > Math.Max(site.MeanSeconds, site.OverdueSeconds);
    }

    /// <summary>Returns the cause that most of the latest tasks show, so that one odd task does not change it.</summary>
    private SlowCause CompareTasks(SiteEstimate site)
    {
        KeyValuePair<SlowCause, int>[] votes =
        [
            .. site.Tasks!.Select(task => CompareTask(site, task)).Where(cause => cause != SlowCause.Unknown)
                .CountBy(cause => cause).OrderByDescending(vote => vote.Value),
        ];
        bool isTied = votes is [var first, var second, ..] && first.Value == second.Value;
        return votes is [] || isTied ? SlowCause.Unknown : votes[0].Key;
    }

    private SlowCause CompareTask(SiteEstimate site, TaskTimes task)
    {
        // With no other site to compare it with, the whole task counts as extra time.
        TaskTimes usual = site.OverdueSeconds == 0 && Punctual.Length == 1 ? NoTime : UsualTask;
        double link =
            Math.Max(0, task.TransferSeconds - usual.TransferSeconds) + Math.Max(0, task.ReplySeconds - usual.ReplySeconds);

        // Pacing shortens a slow site's tasks, so compare full ones. That would magnify the fixed cost of a task that its
        // transfers have left no time.
        double work = site.RecentWork > 0 && 2 * link < task.TotalSeconds ? site.RecentWork : 1;
        (SlowCause Cause, double Seconds)[] parts =
        [
            (SlowCause.Link, link),
            (task.WaitingSeconds is null ? SlowCause.Computing : SlowCause.Training,
                Math.Max(0, (task.TrainingSeconds / work) - usual.TrainingSeconds)),
            (SlowCause.BusyMachine, Math.Max(0, ((task.WaitingSeconds ?? 0) / work) - (usual.WaitingSeconds ?? 0))),
        ];
        (SlowCause cause, double extra) = parts.MaxBy(part => part.Seconds);
        double lag = Math.Max(site.RecentSeconds, site.OverdueSeconds) - (Usual?.RecentSeconds ?? 0);
        bool explains = extra > MajorityMin * parts.Sum(part => part.Seconds)
            && extra >= Math.Max(LagShareMin * lag, TaskShareMin * usual.TotalSeconds);
        return explains ? cause : SlowCause.Unknown;
    }
}
