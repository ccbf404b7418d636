namespace FedActors.Core.Metrics;

/// <summary>The scripts' test metrics of one model, over several sites.</summary>
/// <param name="Round">The round that made the model; 0 for the first one.</param>
/// <param name="Sites">How many sites evaluated it.</param>
internal sealed record PooledMetrics(int Round, int Sites, IReadOnlyList<NamedMetric> Metrics)
{
    /// <summary>What the sites found of the model that a round started from; null if they evaluated nothing.</summary>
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
