namespace FedActors.Computations.Scoring;

/// <summary>A site's contribution to the masked scores of a run's exported model.</summary>
/// <param name="Counts">
/// The counts of the model's predictions on the test rows; null if there are none or the policy withholds them.
/// </param>
/// <param name="Metrics">A script's metrics; null for none.</param>
internal sealed record SiteScores(ScoreCounts? Counts, IReadOnlyList<NamedMetric>? Metrics)
{
    /// <summary>Returns null if there is nothing to contribute.</summary>
    public static SiteScores? Of(ScoreCounts? counts, IReadOnlyList<NamedMetric>? metrics) =>
        counts is null && metrics is null ? null : new SiteScores(counts, metrics);
}
