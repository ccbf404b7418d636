namespace FedActors.Core.Rounds;

/// <summary>
/// The best committed model up to a round. Every record contains it, so a new leader reads it from the last record.
/// </summary>
public sealed record BestModel(ModelMeasure By, RoundNumber Round, Sha256Digest Model, double Value)
{
    /// <summary>The script's metric, if <see cref="By"/> is <see cref="ModelMeasure.Named"/>; else null.</summary>
    public MetricGoal? Metric { get; init; }
}
