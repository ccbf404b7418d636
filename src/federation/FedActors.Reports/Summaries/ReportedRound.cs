namespace FedActors.Reports.Summaries;

/// <summary>One committed round as a table row.</summary>
internal sealed record ReportedRound
{
    /// <summary>The round, counted from 1.</summary>
    public required int Round { get; init; }

    public required int Attempt { get; init; }

    /// <summary>The start time of the attempt, in seconds since the run began (virtual time in a simulation).</summary>
    public required double StartedSeconds { get; init; }

    /// <summary>The time at which the round's model was ready, in seconds since the run began.</summary>
    public required double ClosedSeconds { get; init; }

    /// <summary>The number of connected sites when the round closed.</summary>
    public required int Members { get; init; }

    public required int Asked { get; init; }

    /// <summary>The number of updates that were computed for this round and included in its aggregate.</summary>
    public required int Counted { get; init; }

    /// <summary>The number of late updates from earlier rounds that were included in this round's aggregate.</summary>
    public required int Carried { get; init; }

    [JsonIgnore]
    public UpdateCount Updates => new(Counted, Carried, Asked);

    /// <summary>The number of sites that were still working when the round closed.</summary>
    public required int Stragglers { get => field - Overdue.Sum; init; }

    /// <summary>The number of sites that were silent, for an unknown cause, when the round closed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Silent => Overdue.Silent;

    /// <summary>Moves sites that the round's record has as stragglers to the other counts.</summary>
    [JsonIgnore]
    public OverdueCounts Overdue { get; init; }

    /// <summary>The number of sites that disconnected, left or declined.</summary>
    public required int Dropouts { get => field + Overdue.Dropouts; init; }

    /// <summary>The number of updates that failed validation.</summary>
    public required int Refused { get; init; }

    /// <summary>The mean training loss, or null if unknown.</summary>
    public double? TrainLoss { get; init; }

    /// <summary>The sites' mean loss for the round's starting model, or null if not measured.</summary>
    public double? LocalLoss { get; init; }

    /// <summary>The sites' mean accuracy for the round's starting model, or null if not measured.</summary>
    public double? LocalAccuracy { get; init; }

    /// <summary>The cumulative privacy budget spent after this round, or null without differential privacy.</summary>
    public double? Epsilon { get; init; }

    /// <summary>The test loss of the new model, or null without test examples.</summary>
    public double? EvaluatedLoss { get; init; }

    /// <summary>The new model's test accuracy, between 0 and 1, or null without test examples.</summary>
    public double? EvaluatedAccuracy { get; init; }

    /// <summary>The value of the metric that selects the best model, or null if not measured.</summary>
    public double? Measure { get; init; }

    /// <inheritdoc cref="RoundMetrics.ValidationLoss"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? ValidationLoss { get; init; }

    /// <summary>
    /// The metrics that the training scripts reported for this round's training and for the resulting model, or null if there
    /// are none.
    /// </summary>
    [JsonIgnore]
    public IReadOnlyList<NamedMetric>? Named { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, double>? NamedMetrics => Named.ByLabel();

    /// <summary>The reason why the evaluation failed or a metric is missing; null if there was no problem.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Problem { get; init; }

    /// <inheritdoc cref="RoundRecord.Return"/>
    [JsonIgnore]
    public ModelReturn? Return { get; init; }

    /// <inheritdoc cref="RoundRecord.HasFittedLayer"/>
    [JsonIgnore]
    public bool HasFittedLayer { get; init; }

    /// <summary>The Euclidean norm of the difference between the new and the old model.</summary>
    public required double UpdateNorm { get; init; }

    /// <summary>
    /// The wall-clock seconds from the start of this process to the commit; 0 for rounds that were committed before the run was
    /// resumed.
    /// </summary>
    public required double WallSeconds { get; init; }

    /// <summary>The digest of the new model.</summary>
    public required string NextModel { get; init; }

    /// <summary>
    /// The accuracy to display: the test accuracy if there is one, otherwise the sites' mean. Null if not measured.
    /// </summary>
    public double? Accuracy => EvaluatedAccuracy ?? LocalAccuracy;

    /// <summary>
    /// The examples on which <see cref="Accuracy"/> and <see cref="Loss"/> were measured: <c>test</c> or <c>train</c>.
    /// </summary>
    public string? MeasuredOn => EvaluatedLoss is not null ? "test" : LocalLoss is not null ? "train" : null;

    /// <summary>
    /// The loss to display: the test loss if available, otherwise the sites' mean loss, otherwise the training loss.
    /// </summary>
    public double? Loss => EvaluatedLoss ?? LocalLoss ?? TrainLoss;
}
