namespace FedActors.Runs.Tabular;

/// <summary>Says which sites decline a rehearsed run, and ends the run if a cluster would not begin without them.</summary>
internal static class DeclinedSites
{
    /// <exception cref="MalformedInputException">Too few sites accept.</exception>
    public static void RequireEnough(FederationOptions run, IReadOnlyList<SiteRun> parts)
    {
        string[] refusals = [.. Describe(parts)];
        int needed = Math.Max(run.Run.Sites.Count, Math.Max(run.Run.FirstMembers, run.Run.UploadsMin));
        if (refusals is not [] && parts.Count - refusals.Length < needed)
        {
            throw new MalformedInputException($"run {run.Name}",
                $"it cannot begin, because it waits for {Figures.Count(needed, "site")}. {string.Join(' ', refusals)}");
        }
    }

    /// <summary>Returns what the operator would learn, and what only the site's own log would add.</summary>
    public static IEnumerable<string> Describe(IEnumerable<SiteRun> parts) =>
        from part in parts
        where part.Refusal is not null
        select SafeText.Line($"{part.Options.SiteName} declines the run: {Explain(part.Refusal!)}.");

    private static string Explain(RunRefusal refusal) => refusal.ForOperator.EndsWith(refusal.ForSite, StringComparison.Ordinal)
        ? refusal.ForOperator
        : $"{refusal.ForOperator}. Its log would say: {refusal.ForSite}";
}
