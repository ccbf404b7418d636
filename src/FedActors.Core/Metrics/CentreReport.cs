namespace FedActors.Core.Metrics;

/// <summary>What a site says of a run's model: how good it is on the examples that the site keeps for testing, and how good its own one is.</summary>
/// <param name="Round">The round that made the global model, 1 or more.</param>
/// <param name="Accuracy">The global model's, in [0, 1]; null where the site does not say it.</param>
/// <param name="Loss">The global model's; null as above.</param>
/// <param name="PersonalAccuracy">That of the site's own model, made from the global one; null too where the strategy gives it none.</param>
public sealed record CentreReport(int Round, double? Accuracy = null, double? Loss = null, double? PersonalAccuracy = null, double? PersonalLoss = null)
{
    /// <summary>What the global model answers to these examples, added up; null where the site does not say it.</summary>
    [JsonIgnore]
    public PackedScores? Scores { get; init; }

    /// <summary>How many test rows the figures were measured on; null if the site does not say.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Rows { get; init; }

    /// <summary>A script's metrics of the global model; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<NamedMetric>? Metrics { get; init; }

    /// <summary><see cref="Scores"/> in JSON, if they have a confusion matrix or are of a regression.</summary>
    [JsonInclude, JsonPropertyName("scores"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal PackedScores? WholeScores { get => Scores?.Detail == ScoreDetail.Histograms ? null : Scores; init => Scores ??= value; }

    /// <summary><see cref="Scores"/> in JSON otherwise. Seeds of earlier releases skip this key; under the other they would refuse the report.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal PackedScores? Histograms { get => Scores?.Detail == ScoreDetail.Histograms ? Scores : null; init => Scores ??= value; }

    public bool IsEmpty => this == new CentreReport(Round) { Rows = Rows };

    /// <summary>What cannot be, as a sentence; null where it can.</summary>
    public string? Validate() =>
        Round < 1 ? $"round is {Round}; wanted is 1 or more."
        : new[] { Accuracy, PersonalAccuracy }.Any(share => share is not (null or (>= 0 and <= 1))) ? "an accuracy is not between 0 and 1."
        : new[] { Loss, PersonalLoss }.Any(loss => loss is { } value && !double.IsFinite(value)) ? "a loss is not finite."
        : Rows is < 1 or > 1L << 40 ? $"rows is {Rows}; wanted is 1 to 2^40."
        : Scores is not null && Scores.Open() is null ? "the scores are none that a model could have."
        : NamedMetrics.Validate(Metrics) is { } flaw ? $"{flaw}."
        : null;
}
