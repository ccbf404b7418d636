namespace FedActors.Core.Rounds;

/// <summary>
/// The best committed model up to a given round. Every round's record contains this value, so a new leader can read it from the
/// last record.
/// </summary>
internal sealed record BestModel(ModelMeasure By, RoundNumber Round, Sha256Digest Model, double Value)
{
    /// <summary>The training script's metric, if <see cref="By"/> is <see cref="ModelMeasure.Named"/>; otherwise null.</summary>
    public MetricGoal? Metric { get; init; }
}
