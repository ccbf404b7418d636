namespace FedActors.Core.Rounds;

/// <summary>What a round measured. Means run over the accepted updates of the round itself, in slot order.</summary>
/// <param name="TrainLoss">Mean training loss, weighted by examples; null where no update of the round's own was accepted.</param>
/// <param name="LocalLoss">
/// The centres' losses of the model this round started from, on the examples they train on, weighted by these: with centres of one size it is the
/// textbook's L = 1/N sum L_i. Null where none measured it.
/// </param>
/// <param name="LocalAccuracy">The centres' accuracies of that model, weighted likewise: the share of all these examples that it gets right; null where not measured.</param>
/// <param name="EvaluatedLoss">Loss of the new model on the aggregator's test examples; null where it has none.</param>
/// <param name="EvaluatedAccuracy">Accuracy of the new model on the aggregator's test examples; null where it has none.</param>
/// <param name="UpdateNorm">Euclidean norm of new minus old model.</param>
/// <param name="LocalLossMedian">
/// The median of the losses behind <paramref name="LocalLoss"/>, one vote a centre and the greater of the two in the middle: as long as no more
/// than half of the centres say less than the truth, it is no less than what an honest one found. Null where none measured it.
/// </param>
public sealed record RoundMetrics(
    double? TrainLoss = null,
    double? LocalLoss = null,
    double? LocalAccuracy = null,
    double? EvaluatedLoss = null,
    double? EvaluatedAccuracy = null,
    double UpdateNorm = 0,
    double? LocalLossMedian = null)
{
    /// <summary>
    /// What <c>run.best-by</c> names: of the new model where the aggregator has test examples, else of the model that the round started from, as the site in the
    /// middle has it; null where nobody measured it.
    /// </summary>
    public double? Measure { get; init; }

    /// <summary>The scripts' metrics over all sites, of training and of evaluation; null for none.</summary>
    public IReadOnlyList<NamedMetric>? Named { get; init; }

    /// <summary>
    /// How many sites evaluated the model that the round started from, which the test metrics in <see cref="Named"/> are then of.
    /// Null if they are of the new model, or there are none.
    /// </summary>
    public int? TestedSites { get; init; }

    /// <summary>Why the evaluation failed or a metric is missing; null if nothing is.</summary>
    public string? Problem { get; init; }

    /// <summary>The accuracy to show: evaluated, else the centres' own; null where nobody measured.</summary>
    public double? Accuracy => EvaluatedAccuracy ?? LocalAccuracy;

    /// <summary>
    /// On which examples both were measured: test, those that the aggregator keeps, or train, those that the centres train on; null where nobody measured a
    /// model.
    /// </summary>
    public string? MeasuredOn => EvaluatedLoss is not null ? "test" : LocalLoss is not null ? "train" : null;

    /// <summary>The loss to show: evaluated, else the centres' own, else the training loss.</summary>
    public double? Loss => EvaluatedLoss ?? LocalLoss ?? TrainLoss;
}
