namespace FedActors.Seed.Page;

/// <summary>An alarm as the dashboard shows it. Text between backticks is a command.</summary>
internal sealed record PageAlarm(string Cause, string Concerns, string Next)
{
    private const int NamedMax = 5;

    public static PageAlarm Of(Alarm alarm) => new(alarm.Cause, alarm.Concerns, alarm.Next);

    public static PageAlarm Of(SiteShare site) =>
        new($"Site {site.Name} is mostly left out of the model.", $"Site {site.Finding}.", site.Fix!);

    /// <summary>Returns one alarm for all sites that are silent or have dropped out, or none.</summary>
    public static PageAlarm[] ListMissing(RunStatus run, IReadOnlyList<PageSite> sites)
    {
        PageSite[] missing = [.. sites.Where(site => site is { Status.Attention: Attention.Missing, HasOutage: true })];
        if (missing is [])
        {
            return [];
        }

        string named = string.Join("; ", missing.Take(NamedMax).Select(site => $"{site.Name}: {site.Status.Text}"));
        string others = missing.Length > NamedMax ? $"; {Figures.Count(missing.Length - NamedMax, "more site")}" : "";
        string impact = run switch
        {
            { AwaitsSilentSite: true } => "The round is waiting for a silent site",
            { Phase: RunPhase.Collecting, Detail: null } => $"Rounds continue without {(missing.Length > 1 ? "them" : "it")}",
            _ => "No round is completing",
        };
        IEnumerable<string> restarts = missing.Select(site => site.IsRegion
            ? "`fedactors seed --kit DIR` restarts a region's seed node" : "`fedactors node --kit DIR` restarts a node");
        string fix = $"check the site's machine and network; {string.Join(", and ", restarts.Distinct())}";
        return [new($"Missing: {named}{others}", impact, fix)];
    }

    public static PageAlarm Of(LeakWarning leak) => new(leak.Finding, leak.Suspicion, leak.Fix);

    public static PageAlarm Of(CodeWarning code) =>
        new(code.Finding, "The model may not be the one that was meant", $"if that is not intended, {code.Fix}");
}
