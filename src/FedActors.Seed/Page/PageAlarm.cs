namespace FedActors.Seed.Page;

/// <summary>An alarm as the dashboard shows it. Text between backticks is a command.</summary>
/// <param name="Next">Null if the run's own advice, which the dashboard shows above, covers the alarm.</param>
internal sealed record PageAlarm(string Cause, string Concerns, string? Next)
{
    private const int NamedMax = 5, LeftOutMax = 3;

    public static PageAlarm Of(Alarm alarm) => new(alarm.Cause, alarm.Concerns, alarm.Next);

    /// <summary>Returns an alarm for the first sites that are mostly left out of the model, unless they are joining.</summary>
    public static IEnumerable<PageAlarm> ListLeftOut(IReadOnlyList<SiteShare>? account, IReadOnlyList<PageSite> sites) =>
        ParticipationReport.Findings(account).Where(site => site is { IsLeftOut: true, MissedAttempts: > 1 })
            .ExceptBy(sites.Where(site => site.Status == SiteStatus.Joining).Select(site => site.Client), site => site.Centre)
            .Take(LeftOutMax)
            .Select(site =>
                new PageAlarm($"Site {site.Name} is mostly left out of the model.", $"Site {site.Finding}.", site.Fix));

    /// <summary>Returns one alarm for all sites that are silent or have dropped out, or none.</summary>
    public static PageAlarm[] ListMissing(RunStatus run, IReadOnlyList<PageSite> sites, LocalNodes? local = null)
    {
        PageSite[] missing = [.. sites.Where(site => site is { Status.Attention: Attention.Missing, HasOutage: true })];
        if (missing is [])
        {
            return [];
        }

        string impact = run switch
        {
            { AwaitsSilentSite: true } => "The round is waiting for a silent site",
            { Phase: RunPhase.Paused } => "The run is paused",
            { Phase: RunPhase.Collecting or RunPhase.Closing, IsFailing: false, WaitsFor: null } =>
                $"Rounds continue without {(missing.Length > 1 ? "them" : "it")}",
            _ => "No round is completing",
        };
        string fix = local?.AdviseRestore([.. missing.Select(site => site.Name)]).Render(run.RunId) ?? AdviseRestart(missing);
        bool isAdvised = run.Next is not null && (run.AwaitsSilentSite || run.IsFailing || run.Phase == RunPhase.Waiting);
        return [new(DescribeMissing(missing), impact, isAdvised ? null : fix)];
    }

    public static PageAlarm Of(LeakWarning leak) => new(leak.Finding, leak.Suspicion, leak.Fix);

    public static PageAlarm Of(CodeWarning code) =>
        new(code.Finding, "The model may not be the one that was meant", $"if that is not intended, {code.Fix}");

    private static string AdviseRestart(PageSite[] missing)
    {
        IEnumerable<string> restarts = missing.Select(site => site.IsRegion
            ? "`fedactors seed --kit DIR` restarts a region's seed node" : "`fedactors node --kit DIR` restarts a node");
        return $"check the site's machine and network; {string.Join(", and ", restarts.Distinct())}";
    }

    private static string DescribeMissing(PageSite[] missing)
    {
        if (missing is [var only])
        {
            return $"Site {only.Name} is missing: {only.Status.Text}";
        }

        string named = string.Join(", ", missing.Take(NamedMax).Select(site => site.Name));
        return $"Sites {named}{(missing.Length > NamedMax ? $" and {missing.Length - NamedMax} more" : "")} are missing";
    }
}
