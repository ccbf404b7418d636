namespace FedActors.Core.Metrics;

/// <summary>
/// A site's evaluation of a run's global model and of the site's personal model, both on the site's held-out examples.
/// </summary>
/// <param name="Round">The round that produced the global model; at least 1.</param>
/// <param name="Accuracy">The global model's accuracy, in [0, 1]; null if the site does not disclose it.</param>
/// <param name="Loss">The global model's loss; null if the site does not disclose it.</param>
/// <param name="PersonalAccuracy">
/// The accuracy of the site's personal model; null if it is not disclosed or the strategy has no personal models.
/// </param>
internal sealed record CentreReport(int Round, double? Accuracy = null, double? Loss = null, double? PersonalAccuracy = null, double? PersonalLoss = null)
{
    /// <summary>
    /// The global model's aggregated predictions on the held-out examples; null if the site does not disclose them.
    /// </summary>
    [JsonIgnore]
    public PackedScores? Scores { get; init; }

    /// <summary>The number of test rows on which the metrics are based; null if the site does not disclose it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Rows { get; init; }

    /// <summary>Whether <see cref="Rows"/> is a training count, which the threshold uses and no report shows.</summary>
    internal bool IsCountAssumed { get; init; }

    /// <summary>The metrics that the site's script reported for the global model; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<NamedMetric>? Metrics { get; init; }

    /// <summary>
    /// The serialised form of <see cref="Scores"/> in JSON if the scores include a confusion matrix or describe a regression;
    /// otherwise null.
    /// </summary>
    [JsonInclude, JsonPropertyName("scores"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal PackedScores? WholeScores { get => Scores?.Detail == ScoreDetail.Histograms ? null : Scores; init => Scores ??= value; }

    /// <summary>
    /// The serialised form of <see cref="Scores"/> in JSON if the scores contain only histograms. Seed nodes of earlier
    /// releases ignore this JSON key, but would refuse such scores under the key "scores".
    /// </summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal PackedScores? Histograms { get => Scores?.Detail == ScoreDetail.Histograms ? Scores : null; init => Scores ??= value; }

    public bool IsEmpty => this == new CentreReport(Round) { Rows = Rows };

    /// <summary>Returns a validation error, or null if the report is valid.</summary>
    public string? Validate() =>
        Round < 1 ? $"round is {Round}; expected 1 or more."
        : new[] { Accuracy, PersonalAccuracy }.Any(share => share is not (null or (>= 0 and <= 1))) ? "an accuracy is not between 0 and 1."
        : new[] { Loss, PersonalLoss }.Any(loss => loss is { } value && !double.IsFinite(value)) ? "a loss is not finite."
        : Rows is < 1 or > 1L << 40 ? $"rows is {Rows}; expected 1 to 2^40."
        : Scores is not null && Scores.Open() is null ? "the scores are malformed or inconsistent."
        : NamedMetrics.Validate(Metrics) is { } flaw ? $"{flaw}."
        : null;
}
