namespace FedActors.Core.Rounds;

/// <summary>The result of closing a round.</summary>
/// <param name="NextModel">The digest of the new global model, which is already stored.</param>
/// <param name="SumDigest">The SHA-256 digest of the ring sum, which a checker can recompute from the accepted updates.</param>
/// <param name="UpdateNorm">The Euclidean norm of the next model minus the current model.</param>
/// <param name="Evaluation">The new model's results on the aggregator's test examples, if it has any.</param>
/// <param name="NextClipNorm">The next round's clip bound, if clipping is adaptive.</param>
/// <param name="ServerVectors">
/// The digest of the strategy's server state for the next round, which is already stored; null if there is none.
/// </param>
/// <param name="Measure">The new model's value of the best-model metric, if the aggregator measured it; otherwise null.</param>
public sealed record CloseResult(
    Sha256Digest NextModel, Sha256Digest SumDigest, double UpdateNorm, Evaluation? Evaluation, double? NextClipNorm = null, Sha256Digest? ServerVectors = null,
    double? Measure = null)
{
    /// <summary>The unmasked sum of the sites' <c>MetricDigits</c>; null if there is none.</summary>
    internal long[]? MetricSums { get; init; }

    /// <summary>The query of a computation's next round; null for training and after the last round.</summary>
    internal QueryTask? NextQuery { get; init; }
}
