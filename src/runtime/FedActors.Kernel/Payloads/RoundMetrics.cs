namespace FedActors.Core.Rounds;

/// <summary>
/// The metrics of a round. Means are computed in slot order over the accepted updates, excluding late updates from earlier
/// rounds.
/// </summary>
/// <param name="TrainLoss">
/// The mean training loss, weighted by example count; null if only late updates from earlier rounds were accepted.
/// </param>
/// <param name="LocalLoss">
/// The mean loss of the round's starting model on the sites' training examples, weighted by example count. For sites of equal
/// size, this is the plain mean of the sites' losses. Null if no site measured the loss.
/// </param>
/// <param name="LocalAccuracy">
/// The accuracy of the round's starting model over all the sites' training examples; null if it was not measured.
/// </param>
/// <param name="EvaluatedLoss">
/// The loss of the new model on the aggregator's test examples; null if the aggregator has no test examples.
/// </param>
/// <param name="EvaluatedAccuracy">
/// The accuracy of the new model on the aggregator's test examples; null if the aggregator has no test examples.
/// </param>
/// <param name="UpdateNorm">The Euclidean norm of the difference between the new model and the old model.</param>
/// <param name="LocalLossMedian">
/// The unweighted upper median of the per-site losses that make up <paramref name="LocalLoss"/>. If at most half of the sites
/// understate their loss, the median is no lower than the loss of some honest site. Null if no site measured the loss.
/// </param>
internal sealed record RoundMetrics(
    double? TrainLoss = null,
    double? LocalLoss = null,
    double? LocalAccuracy = null,
    double? EvaluatedLoss = null,
    double? EvaluatedAccuracy = null,
    double UpdateNorm = 0,
    double? LocalLossMedian = null)
{
    /// <summary>
    /// The value of the <c>run.best-by</c> metric; null if it was not measured. If the aggregator has test examples, this is
    /// the value for the new model. Otherwise it is the median of the sites' values for the round's starting model.
    /// </summary>
    public double? Measure { get; init; }

    /// <summary>
    /// The pooled loss of the round's starting model on the sites' validation rows; null if it was not measured. A squared
    /// error is that of the standardised label.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? ValidationLoss { get; init; }

    /// <summary>The scripts' training and evaluation metrics, pooled over all sites; null if there are none.</summary>
    public IReadOnlyList<NamedMetric>? Named { get; init; }

    /// <summary>
    /// The number of sites that evaluated the round's starting model. If set, the test metrics in <see cref="Named"/> describe
    /// that model. Null if the test metrics describe the new model, or if there are none.
    /// </summary>
    public int? TestedSites { get; init; }

    /// <summary>The reason why the evaluation failed or a metric is missing; null if there was no problem.</summary>
    public string? Problem { get; init; }

    /// <summary>
    /// The accuracy to display: measured by the aggregator if available, otherwise by the sites; null if it was not measured.
    /// </summary>
    public double? Accuracy => EvaluatedAccuracy ?? LocalAccuracy;

    /// <summary>
    /// The data on which the displayed loss and accuracy were measured: "test" for the aggregator's test examples, "train" for
    /// the sites' training examples, or null if no model was evaluated.
    /// </summary>
    public string? MeasuredOn => EvaluatedLoss is not null ? "test" : LocalLoss is not null ? "train" : null;

    /// <summary>
    /// The loss to display: the aggregator's test loss if available, otherwise the sites' evaluation loss, otherwise the
    /// training loss.
    /// </summary>
    public double? Loss => EvaluatedLoss ?? LocalLoss ?? TrainLoss;
}
