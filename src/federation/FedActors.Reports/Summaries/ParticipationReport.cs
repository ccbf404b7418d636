namespace FedActors.Reports.Summaries;

/// <summary>Works out who is in the model, and why a site is not.</summary>
/// <param name="run">The run's options, with an operator's changes.</param>
internal sealed class ParticipationReport(FleetEstimate fleet, RunOptions run, Func<int, string> nameOf)
{
    private const int NamedMax = 3;
    private const double DelaySecondsMin = 1;
    private const string JoinedTooLate = "it joined after the latest round had begun";

    // A study's site is named if it takes this many times as long as the usual one, and has cost the run this long.
    private const double LagMin = 3, LostSecondsMin = 5;

    private readonly Slowness _slowness = new(fleet, run);

    private enum Cause { Slowness, Outage, Absence, Refusal, Objection, Failure, Memory, Masks, NoExamples }

    /// <summary>The command that changes the run, without its options; null if the run cannot be changed any more.</summary>
    public string? SteerCommand { get; init; }

    public MachineView Machines { get; init; }

    /// <summary>Whether each round is a query, which waits for all of its sites.</summary>
    public bool AsksQueries { get; init; } = run.Queries is not null;

    /// <summary>A site's work per step in a study's result, which leaves out counts, scores and abandoned fits.</summary>
    public Func<string, double?> FindWork { get; init; } = _ => null;

    /// <summary>The names of the sites that have declined the run or have not approved it.</summary>
    public IReadOnlyList<string> Excluded { get; init; } = [];

    /// <summary>The names of the sites whose nodes are connected, whether or not they have joined the run.</summary>
    public IReadOnlyCollection<string> Connected { get; init; } = [];

    /// <inheritdoc cref="RunRecord.Failures"/>
    public IReadOnlyDictionary<string, NodeFailure>? Failures { get; init; }

    /// <summary>Returns the lines on what has happened to the sites, and on those that are left out or slow.</summary>
    public static IEnumerable<string> Lines(IReadOnlyList<SiteShare>? shares)
    {
        SiteShare[] found = [.. Findings(shares)];
        return SiteEvents.Lines(shares).Concat(Contributions.Lines(shares))
            .Concat(found.Take(NamedMax).Select(site => $"{(site.IsLeftOut ? "warning" : "note")}: {site.Finding}. {site.Fix}"))
            .Concat(found.Length > NamedMax ? [$"note: {Figures.Count(found.Length - NamedMax, "more site")} did less than half "
                + "of their work or had a slow link; --json lists all sites under \"participation\""] : []);
    }

    public static IEnumerable<SiteShare> Findings(IReadOnlyList<SiteShare>? shares) =>
        (shares ?? []).Where(site => site.Finding is not null).OrderByDescending(site => (site.IsLeftOut, site.DataShare));

    /// <summary>
    /// Returns the seconds that a site spends on the transfers of one task; 0 if they were too quick to measure.
    /// </summary>
    public static double TransferSeconds(FleetEstimate fleet, SiteEstimate site, RunOptions run) =>
        (fleet.Dimension * (fleet.DownloadBits ?? run.Download.BitsPerValue) / 8 / site.DownloadBytesPerSecond ?? 0)
        + (fleet.Dimension * (fleet.UploadBits ?? run.Local.Compression.BitsPerValue) / 8 / site.UploadBytesPerSecond ?? 0);

    /// <summary>Returns every site's share, or null if there are too many sites or nothing has happened.</summary>
    /// <param name="expected">The sites that should take part, with their rows if known. One that never joined is absent.</param>
    public SiteShare[]? Shares(IEnumerable<(int Site, long Examples)> expected)
    {
        SortedDictionary<int, SiteEstimate> sites = fleet.Copy().Sites;

        // A simulated population reports only the returns of its dropouts, so a site without a join was not absent there.
        bool hasJoins = sites.Values.Any(site => site.Presence is [<= 0, ..]);
        foreach ((int site, long examples) in expected.Take(SiteTracker.SitesMax + 1))
        {
            var neverJoined = new SiteEstimate { Absent = fleet.Opportunities, InFailedAttempts = fleet.FailedOpportunities };
            sites.TryAdd(site, hasJoins ? neverJoined : new());
            sites[site].Examples = sites[site] is { Examples: 0, LacksExamples: false } ? examples : sites[site].Examples;
        }

        if (fleet.Opportunities == 0 || sites.Count is 0 or > SiteTracker.SitesMax)
        {
            return null;
        }

        double rows = sites.Values.Sum(site => site.Examples);
        int median = sites.Values.Select(site => site.Counted).Order().ElementAt(sites.Count / 2);
        return
        [
            .. sites.Select(site => WithDelay(ShareOf(site.Key, site.Value, rows, median), site.Value, _slowness.Usual))
                .Select(AddSlowCause),
        ];
    }

    private SiteShare AddSlowCause(SiteShare share) =>
        Machines != MachineView.Modelled && share.State?.Kind == IncidentKind.Straggler
            ? share with { SlowCause = _slowness.Explain(share.Centre, Machines) } : share;

    /// <summary>Returns a value of <see cref="SiteShare.Cause"/>, which has no word for a cause that is not known.</summary>
    private static string NameCause(SlowCause cause) => cause == SlowCause.Link ? "link" : "computing";

    /// <summary>Names a site that does its work, but whose link makes the others wait.</summary>
    /// <param name="usual">The site with the median task time.</param>
    private SiteShare WithDelay(SiteShare share, SiteEstimate site, SiteEstimate? usual)
    {
        if (share.Finding is not null || usual is null || site.TimedTasks <= 1 || run.Versions is not null)
        {
            return share;
        }

        if (AsksQueries)
        {
            return NoteLag(share, site, usual);
        }

        if (!_slowness.IsDelayedByTransfers(site) || _slowness.Explain(share.Centre, Machines) != SlowCause.Link)
        {
            // Quasi-Newton steps wait for a slow machine, as a study does.
            return run.Automatic is { FitsConvex: true } ? NoteLag(share, site, usual) : share;
        }

        return share with
        {
            Cause = "link",
            Finding = $"{share.Name} needs {site.RecentSeconds:0.0} s for a task that usually takes {usual.RecentSeconds:0.0} s, "
                + "because its link is slower",
            Fix = fleet.DownloadBits < 32 || fleet.UploadBits < 32 || !run.Download.IsPlain
                ? "A faster link or a smaller model would shorten that."
                : "A faster link or compression would shorten that.",
        };
    }

    /// <summary>The mean finds a site that was slow for long, and the recent time one that has become slow.</summary>
    private SiteShare NoteLag(SiteShare share, SiteEstimate site, SiteEstimate usual)
    {
        bool isSlow = site.MeanSeconds > LagMin * usual.MeanSeconds
            && (site.MeanSeconds - usual.MeanSeconds) * (site.TimedTasks - 1) >= LostSecondsMin;
        bool hasSlowed = site.RecentSeconds > (LagMin * usual.RecentSeconds) + DelaySecondsMin;

        // The account decides who is a straggler. These times only say what that has cost.
        bool wasStraggler = share.Events?.Any(each => each.Kind == IncidentKind.Straggler) == true;
        isSlow &= wasStraggler && share.State is not { IsOutage: true };
        hasSlowed &= share.State?.Kind == IncidentKind.Straggler;
        if (!isSlow && !hasSlowed)
        {
            return share;
        }

        (double own, double others) = isSlow ? (site.MeanSeconds, usual.MeanSeconds) : (site.RecentSeconds, usual.RecentSeconds);
        SlowCause cause = _slowness.Explain(share.Centre, Machines);
        return share with
        {
            Cause = NameCause(cause),
            Finding = $"{share.Name} is a straggler: the others wait {Figures.Seconds(own)} for an answer that usually takes "
                + $"{Figures.Seconds(others)}",
            Fix = Slowness.Advise(cause),
        };
    }

    private SiteShare ShareOf(int number, SiteEstimate site, double rows, int medianCounted)
    {
        int lacking = Math.Max(0, fleet.Rounds - site.Counted);
        int missed = Math.Min(lacking, (int)Math.Round(site.MissedAttempts - site.InFailedAttempts));
        double? measured = site.Counted > 0 ? site.Work / site.Counted : null;
        var share = new SiteShare(
            number, nameOf(number), site.Examples > 0 ? site.Examples / rows : null, site.Share / Math.Max(1, fleet.Rounds),
            site.Counted, missed, FindWork(nameOf(number)) ?? measured)
        {
            MissedAttempts = (int)Math.Round(site.MissedAttempts),

            // A site that makes every attempt fail is left out too. In an asynchronous run, every site misses most versions.
            IsLeftOut = (missed > site.Counted || (site.Counted == 0 && site.MissedAttempts > 0.5))
                && (run.Versions is null || 4 * site.Counted < medianCounted),
            Events = SiteEvents.List(fleet, number, FindFailure(nameOf(number))),
        };
        if (site.Counted > 0 && share.Events is { } events && fleet.BestRound is int exported and > 0)
        {
            // The rounds after the exported model take nothing from it.
            share = share with { IsLeftOut = share.IsLeftOut && 2 * CountMissed(events, exported) > exported };
        }

        if (!AsksQueries)
        {
            share = share with { Gave = Contributions.List(share, site, () => ExplainContribution(share, site)) };
        }

        if (HasJoinedTooLate(share, site))
        {
            return share with
            {
                Cause = "absence",
                Finding = $"{share.Name} is not in the model, because {JoinedTooLate}",
                Fix = "Further rounds include it. To begin with all sites, raise run.members-min.",
            };
        }

        // Pacing trims many training tasks a little, but a study gives less work only to a straggler, and returns the
        // work if that has saved no time.
        bool hasFullWork = site is { TimedTasks: > 1, RecentWork: > Contributions.WholeShare };
        bool isShortened = AsksQueries ? share.TaskShare < 1 && !hasFullWork : share.TaskShare < 0.5;
        if (!share.IsLeftOut && !isShortened)
        {
            return share;
        }

        SlowCause slow = _slowness.Explain(number, Machines);
        Cause cause = share.IsLeftOut ? FindCause(share, site) : Cause.Slowness;
        SiteCause why = Explain(share, cause);
        string data = share.DataShare is { } held ? $"has {Figures.Percent(held)} of the data and " : "";
        string what = share.IsLeftOut ? DescribeMissed(share)
            : $"its tasks were shortened to {Figures.Percent(share.TaskShare)} on average";
        return share with
        {
            Cause = why.Word,
            Finding = $"{share.Name} {data}did {Figures.Percent(share.WorkShare)} of the counted work: {what}, because "
                + why.Clause,
            Fix = (cause, slow) is (Cause.Slowness, SlowCause.BusyMachine) ? Slowness.Advise(slow)
                : FixFor(cause, share, isBack: site.Presence.Count % 2 == 1),
        };
    }

    private bool HasJoinedTooLate(SiteShare share, SiteEstimate site) =>
        site is { Counted: 0, Presence: [> 0, ..] } && share.MissedAttempts == 0
        && (run.SelectsAll || run.CohortSize >= fleet.Sites.Count);

    /// <summary>Returns why a site has not trained, or has had shortened tasks.</summary>
    private SiteCause ExplainContribution(SiteShare share, SiteEstimate site) => site switch
    {
        _ when site.Counted > site.CountedSums => Explain(share, Cause.Slowness),
        _ when HasJoinedTooLate(share, site) => new("absence", JoinedTooLate),
        _ when share.MissedAttempts > 0 => Explain(share, FindCause(share, site)),
        _ => new("selection", "no round of training has selected it"),
    };

    /// <summary>Returns why a site is missing from most rounds.</summary>
    private Cause FindCause(SiteShare share, SiteEstimate site) => site switch
    {
        { LacksMemory: true } when site.Counted == site.CountedSums || site.Refused >= site.Late + site.Absent => Cause.Memory,
        { LacksExamples: true } when site.Refused >= Math.Max(site.Absent, site.Late) => Cause.NoExamples,
        _ when site.Late >= Math.Max(site.Absent, site.Refused) => Cause.Slowness,
        { Limit.Layers: not null } when run.HidesUpdates && site.Absent < site.Refused => Cause.Masks,
        _ when FindFailure(share.Name) is not null => Cause.Failure,
        _ when site.Absent < site.Refused => Cause.Refusal,
        _ when Excluded.Contains(share.Name) => Cause.Objection,
        { Counted: 0, Refused: > 0 } => Cause.Refusal,
        _ when 2 * site.Unreachable > site.Absent => Cause.Outage,
        _ => Cause.Absence,
    };

    private SiteCause Explain(SiteShare share, Cause cause) => cause switch
    {
        Cause.Slowness => ExplainSlowness(_slowness.Explain(share.Centre, Machines)),
        Cause.Outage => new("link", "its link was silent or interrupted"),
        Cause.Absence => new("absence", "it was absent"),
        Cause.Failure when FindFailure(share.Name) is { } failure => new(SiteEvents.Name(failure), failure.Describe()),
        Cause.Memory => new(SiteEvents.Name(NodeFailure.Memory), NodeFailure.TrainingMemory.Describe()),
        Cause.NoExamples => new(SiteEvents.Name(NodeFailure.NoExamples), NodeFailure.NoExamples.Describe()),
        Cause.Masks => new("masks", "its node has memory only for the later layers, and the masks would then hide the other "
            + "sites' earlier layers among too few sites"),
        Cause.Objection => new("refusal", "it has declined the run or has not approved it"),
        _ => new("refusal", "it declined its tasks or sent invalid updates"),
    };

    private static SiteCause ExplainSlowness(SlowCause slow) =>
        new(NameCause(slow), slow == SlowCause.Unknown ? $"it is too slow; {Slowness.Describe(slow)}" : Slowness.Describe(slow));

    private static string DescribeMissed(SiteShare share) => share.Missed > 0
        ? $"it missed {share.Missed} of {Figures.Count(share.Missed + share.Counted, "round")}"
        : $"it missed {share.MissedAttempts} of {Figures.Count(share.MissedAttempts, "attempt")}";

    private NodeFailure? FindFailure(string site) => Failures?.TryGetValue(site, out NodeFailure found) == true ? found : null;

    private static int CountMissed(IEnumerable<SiteEvent> events, int lastRound) => events.Sum(each => each.Cause switch
    {
        IncidentCause.Slow => 0,
        IncidentCause.Newcomer => Math.Min(each.FirstRound - 1, lastRound),
        _ => Math.Max(0, Math.Min(each.LastRound, lastRound) - each.FirstRound + 1),
    });

    private string FixFor(Cause cause, SiteShare share, bool isBack) => cause switch
    {
        Cause.Absence when isBack && !AsksQueries => "It has returned since, so more rounds raise its share.",
        Cause.Absence when isBack || SteerCommand is null => "To include it in every round, repeat the run while it is connected.",
        Cause.Absence when Connected.Contains(share.Name) => "Its node is connected now, so no action is needed.",
        Cause.Absence => "Start its node, and check that it accepts the run.",
        Cause.Outage => isBack ? "Its node was not restarted, so check the site's network, and whether its machine was paused."
            : "Check the site's network, and that its machine is running.",
        Cause.Objection or Cause.Failure => "Ask the site's steward; the node's log has the details.",
        Cause.Memory => "To include it, give its trainer more memory.",
        Cause.Masks => "To include it, give its trainer more memory, or let the other sites permit own-sums.",
        Cause.NoExamples => "If it should have some, check that its code finds its data.",
        Cause.Refusal => "The log has the reason for each refusal.",
        _ when run.Versions is not null => "To count it more often, use run.mode = rounds with run.deadline = auto.",
        _ when !share.IsLeftOut => $"To give it more time, raise {(run.IsAutoPaced ? "run.deadline-min" : "run.deadline")}.",
        _ when run.OverSelection > 1 => "To keep it in the model, set run.over-selection = 1 and run.deadline = auto.",
        _ when run.IsAutoPaced && share.Counted == 0 =>
            "Check that its trainer works, and raise run.deadline-max if it needs longer.",
        _ when run.IsAutoPaced => $"To wait for it in every round, {Change("deadline", "1h")}.",
        _ => $"To keep it in the model, {Change("deadline", "auto")}.",
    };

    private string Change(string setting, string value) =>
        SteerCommand is { } command ? $"run `{command} --{setting} {value}`" : $"set run.{setting} = {value}";
}
