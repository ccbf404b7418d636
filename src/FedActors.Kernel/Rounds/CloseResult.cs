namespace FedActors.Core.Rounds;

/// <summary>What closing a round produced.</summary>
/// <param name="NextModel">Digest of the new global model, which is stored already.</param>
/// <param name="SumDigest">SHA-256 of the ring sum's bytes: what a checker recomputes from the accepted updates.</param>
/// <param name="UpdateNorm">Euclidean norm of next minus current model.</param>
/// <param name="Evaluation">The new model on the aggregator's test examples, where it has any.</param>
/// <param name="NextClipNorm">The clip bound of the next round, where it adapts.</param>
/// <param name="ServerVectors">
/// Digest of what the strategy's server keeps for the next round, which is stored already; null where it keeps nothing.
/// </param>
/// <param name="Measure">
/// The new model's measure by which the run keeps its best one, where the aggregator took it; else null.
/// </param>
public sealed record CloseResult(
    Sha256Digest NextModel, Sha256Digest SumDigest, double UpdateNorm, Evaluation? Evaluation, double? NextClipNorm = null, Sha256Digest? ServerVectors = null,
    double? Measure = null)
{
    /// <summary>The unmasked sum of the sites' <c>MetricDigits</c>; null if there is none.</summary>
    internal long[]? MetricSums { get; init; }

    /// <summary>What the next round of a computation asks; null for training, and after the last round.</summary>
    internal QueryTask? NextQuery { get; init; }
}
