namespace FedActors.Computations.Scoring;

/// <summary>A site's contribution to the test scores of a run's exported model, which are summed by secure aggregation.</summary>
/// <param name="Counts">
/// The prediction counts for the test rows; null if there are no test rows or the site's policy withholds the counts.
/// </param>
/// <param name="Metrics">A training script's metrics; null if there are none.</param>
internal sealed record SiteScores(ScoreCounts? Counts, IReadOnlyList<NamedMetric>? Metrics)
{
    /// <summary>Creates a site's contribution, or returns null if there are neither counts nor metrics.</summary>
    public static SiteScores? Of(ScoreCounts? counts, IReadOnlyList<NamedMetric>? metrics) =>
        counts is null && metrics is null ? null : new SiteScores(counts, metrics);
}
