namespace FedActors.Seed.Page;

/// <summary>Says why lines of the dashboard's chart end before the last round.</summary>
internal static class CurveEnds
{
    private const int NamedMax = 3;

    public static bool HasEnded(RunStatus? run, string measure) =>
        run?.ValidationEnd is not null && measure == MetricGoal.Validation.Name;

    public static IEnumerable<string> Explain(RunStatus run, string? measure, IEnumerable<PageSite> sites)
    {
        if (measure is not null && run.ValidationEnd is { } round && HasEnded(run, measure))
        {
            yield return MetricText.ExplainValidationEnd(round);
            yield break;
        }

        foreach (PageSite site in sites.Where(site => site is { HasOutage: true, Counted: > 0 }).Take(NamedMax))
        {
            yield return $"No new values come from {site.Name}: {site.Status.Text}.";
        }
    }
}
