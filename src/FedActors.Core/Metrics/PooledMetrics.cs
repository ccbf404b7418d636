namespace FedActors.Core.Metrics;

/// <summary>The test metrics that the sites' scripts reported for one model, pooled over several sites.</summary>
/// <param name="Round">The round that produced the model; 0 for the initial model.</param>
/// <param name="Sites">The number of sites that evaluated the model.</param>
internal sealed record PooledMetrics(int Round, int Sites, IReadOnlyList<NamedMetric> Metrics)
{
    /// <summary>Returns the sites' metrics for the round's starting model, or null if no site evaluated it.</summary>
    public static PooledMetrics? Of(int round, RoundMetrics? metrics) =>
        metrics is { TestedSites: { } sites } ? new PooledMetrics(round - 1, sites, [.. metrics.Named.Tested()]) : null;

    /// <summary>Pools one round's reports in site order. Returns null if no report has metrics.</summary>
    public static PooledMetrics? Of(int round, IEnumerable<(ClientId Client, CentreReport Report)> reports)
    {
        IReadOnlyList<NamedMetric>[] sites = [.. reports.Where(site => site.Report.Round == round).OrderBy(site => site.Client.Value)
            .Select(site => site.Report.Metrics.Tested().OrNull()).OfType<IReadOnlyList<NamedMetric>>()];
        return NamedMetrics.Pool(sites, out _) is { } pooled ? new PooledMetrics(round, sites.Length, pooled) : null;
    }
}
