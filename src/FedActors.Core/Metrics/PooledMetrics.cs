namespace FedActors.Core.Metrics;

/// <summary>The scripts' test metrics of one model, over several sites.</summary>
/// <param name="Round">The round that produced the model; 0 for the initial model.</param>
/// <param name="Sites">The number of sites that evaluated the model.</param>
internal sealed record PooledMetrics(int Round, int Sites, IReadOnlyList<NamedMetric> Metrics)
{
    /// <summary>Returns the sites' metrics for the round's starting model, or null if they evaluated nothing.</summary>
    public static PooledMetrics? Of(int round, RoundMetrics? metrics) =>
        metrics is { TestedSites: { } sites } ? new PooledMetrics(round - 1, sites, [.. metrics.Named.Tested()]) : null;

    /// <summary>Pools the reports of one round in the order of the sites; null if none has metrics.</summary>
    public static PooledMetrics? Of(int round, IEnumerable<(ClientId Client, CentreReport Report)> reports)
    {
        IReadOnlyList<NamedMetric>[] sites = [.. reports.Where(site => site.Report.Round == round).OrderBy(site => site.Client.Value)
            .Select(site => site.Report.Metrics.Tested().OrNull()).OfType<IReadOnlyList<NamedMetric>>()];
        return NamedMetrics.Pool(sites, out _) is { } pooled ? new PooledMetrics(round, sites.Length, pooled) : null;
    }
}
