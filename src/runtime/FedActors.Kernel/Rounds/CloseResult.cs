namespace FedActors.Core.Rounds;

/// <summary>The result of closing a round.</summary>
/// <param name="NextModel">The digest of the new global model, which is already stored.</param>
/// <param name="SumDigest">
/// The SHA-256 digest of the exact integer sum, which can be recomputed from the accepted updates to verify the round.
/// </param>
/// <param name="UpdateNorm">The Euclidean norm of the difference between the next model and the current model.</param>
/// <param name="Evaluation">
/// The new model's results on the aggregator's test examples; null if the aggregator has no test examples.
/// </param>
/// <param name="NextClipNorm">The next round's clip bound, if clipping is adaptive.</param>
/// <param name="ServerVectors">
/// The digest of the strategy's server state for the next round, which is already stored; null if there is none.
/// </param>
/// <param name="Measure">
/// The new model's value of the metric that selects the best model, if the aggregator measured it; otherwise null.
/// </param>
internal sealed record CloseResult(
    Sha256Digest NextModel, Sha256Digest SumDigest, double UpdateNorm, Evaluation? Evaluation, double? NextClipNorm = null, Sha256Digest? ServerVectors = null,
    double? Measure = null)
{
    /// <summary>
    /// The unmasked sums of the sites' encoded metrics (see <c>MetricDigits</c>); null if the updates contained no metrics.
    /// </summary>
    internal long[]? MetricSums { get; init; }

    /// <summary>The <see cref="TrainingControl.Gain"/> of this round's server step; null for other strategies.</summary>
    internal double? Gain { get; init; }

    /// <summary>The norm of the sites' mean update; null unless <see cref="Gain"/> is set.</summary>
    internal double? MeanNorm { get; init; }

    /// <summary>The state after this round's quasi-Newton step; null if it took none.</summary>
    internal ConvexFit? Convex { get; init; }

    /// <summary>Null unless the round has asked for class sums.</summary>
    internal SumsOutcome? Sums { get; init; }

    /// <summary>The spreads of a masked sum that has a <see cref="RingLayout"/>.</summary>
    internal IReadOnlyList<SumSpread>? Spreads { get; init; }

    /// <summary>The number of values in the model.</summary>
    internal int Dimension { get; init; }

    /// <summary>Whether the model has running statistics of batch normalisation.</summary>
    internal bool HasStatistics { get; init; }

    /// <summary>The query for the next round of a computation; null for training and after the last round.</summary>
    internal QueryTask? NextQuery { get; init; }
}
