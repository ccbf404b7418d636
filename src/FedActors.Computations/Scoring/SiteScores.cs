namespace FedActors.Computations.Scoring;

/// <summary>What a site may add to the masked sum about a run's exported model.</summary>
/// <param name="Counts">The model's answers to the test rows; null if there are none, or the policy withholds them.</param>
/// <param name="Metrics">A script's metrics; null for none.</param>
internal sealed record SiteScores(ScoreCounts? Counts, IReadOnlyList<NamedMetric>? Metrics)
{
    /// <summary>Null if there is nothing to add.</summary>
    public static SiteScores? Of(ScoreCounts? counts, IReadOnlyList<NamedMetric>? metrics) =>
        counts is null && metrics is null ? null : new SiteScores(counts, metrics);
}
