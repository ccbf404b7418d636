using System.Text.Json.Nodes;

namespace FedActors.Reports.Summaries;

/// <summary>The end of a run in one object: what <c>--json</c> prints.</summary>
internal sealed record RunSummary
{
    public required string Scenario { get; init; }

    public required ulong Seed { get; init; }

    public required int Rounds { get; init; }

    public required int CommittedRounds { get; init; }

    /// <summary>Accuracy of the last model in [0, 1]; null where nobody measured.</summary>
    public double? Accuracy { get; init; }

    /// <summary>Loss of the last model; null where nobody measured.</summary>
    public double? Loss { get; init; }

    /// <summary>On which examples accuracy and loss were measured: test, or train for those that the centres train on; null where nobody says.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? MeasuredOn { get; init; }

    /// <summary>The round that made the model that accuracy, loss and metrics are of; null where nobody says.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? MeasuredRound { get; init; }

    /// <summary>Null unless the model is nearly perfect.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LeakWarning? Leak { get; init; }

    /// <summary>For a regression on a table: that it is not the pooled fit, and how to get that. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Approximate { get; init; }

    /// <summary>What is known of the model on these examples beyond accuracy and loss; null where it is not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ModelMetrics? Metrics { get; init; }

    /// <summary>The cross-validated scores; null without <c>validation.folds</c>.</summary>
    [JsonIgnore]
    public IReadOnlyList<ValidationResult>? Validation { get; init; }

    /// <summary>What each site would learn privately from them.</summary>
    [JsonIgnore]
    public IReadOnlyList<SiteComparison>? Comparisons { get; init; }

    /// <summary>Written as in the result of an analysis.</summary>
    [JsonPropertyName("validation"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JsonNode? ValidationJson => JsonSerializer.SerializeToNode(Validation, ResultJson.Default.IReadOnlyListValidationResult);

    [JsonPropertyName("comparisons"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JsonNode? ComparisonsJson => Comparisons is null ? null : SiteComparison.ToJson(Comparisons);

    /// <summary>The scripts' metrics of the model that the run leaves, and of the round that made it; null for none.</summary>
    [JsonIgnore]
    public IReadOnlyList<NamedMetric>? Named { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, double>? NamedMetrics => Named.ByLabel();

    /// <summary>The count behind each of them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, double>? NamedMetricCounts => Named.CountsByLabel();

    /// <summary>The last reason why an evaluation failed or a metric was missing; null if there was none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? EvaluationProblem { get; init; }

    /// <summary>What the population's privacy has been charged, at <see cref="Delta"/>; null where none was promised.</summary>
    public double? Epsilon { get; init; }

    public double? Delta { get; init; }

    /// <summary>
    /// Length of the run in its own time: virtual in simulation, real otherwise. Of a resumed run it is the sum of its processes' times,
    /// without the pauses between them; an earlier process counts from the start of its first committed round to the close of its last.
    /// </summary>
    public required double VirtualSeconds { get; init; }

    /// <summary>Length of this process in real time.</summary>
    public required double WallSeconds { get; init; }

    /// <summary>Updates counted in committed rounds.</summary>
    public required long ClientUpdates { get; init; }

    /// <summary>Slots still at work when their attempt ended, in failed attempts of this process too.</summary>
    public required long Stragglers { get; init; }

    /// <summary>Slots whose client was lost, left or declined, in failed attempts of this process too.</summary>
    public required long Dropouts { get; init; }

    /// <summary>Updates that failed admission, in failed attempts of this process too.</summary>
    public required long Refused { get; init; }

    /// <summary>Updates that came after their round had closed, counted later or refused.</summary>
    public required long LateUpdates { get; init; }

    /// <summary>Attempts at rounds that failed in this process.</summary>
    public required long FailedAttempts { get; init; }

    /// <summary>Members that joined after the first round had started; returns after a crash included.</summary>
    public required long Joins { get; init; }

    /// <summary>Who took part, and whom the last model serves how well; null where nobody asked.</summary>
    public CentresSummary? Centres { get; init; }

    /// <summary>Whether accuracy and loss are the mean of the centres' own models: where layers stay at the centres, nobody has trained a global one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOfCentres { get; init; }

    /// <summary>SHA-256 of the last committed model's safetensors file.</summary>
    public required string ModelDigest { get; init; }

    /// <summary>The best model, which the run leaves in the place of the last one: accuracy, loss and metrics are its own; null where the run keeps none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BestRound? Best { get; init; }

    /// <summary>Why the run ended: rounds-done, target-reached, no-improvement, time-spent, budget-spent, stopped, failed or stepped-down.</summary>
    public required string EndReason { get; init; }

    public required string EndDetail { get; init; }

    /// <summary>Simulated events processed; 0 outside the simulator.</summary>
    public long Events { get; init; }

    /// <summary>Bytes of updates that went up, as they travelled; 0 outside the simulator.</summary>
    public long UploadedBytes { get; init; }

    /// <summary>Bytes of models that came down; 0 outside the simulator.</summary>
    public long DownloadedBytes { get; init; }

    /// <summary>Threads used for training and evaluation.</summary>
    public int Threads { get; init; }

    /// <summary>The same with what was found centre by centre.</summary>
    public RunSummary With(CentresSummary centres) => centres.IsOfCentresOnly
        ? this with { Centres = centres, IsOfCentres = true, Accuracy = centres.PersonalAccuracy?.Mean, Loss = centres.PersonalLoss?.Mean }
        : Metrics is null && centres.Metrics is { } all ? Measured(all, centres.MeasuredOn) with { Centres = centres }
        : this with { Centres = centres };

    /// <summary>The same with how good its model is.</summary>
    /// <param name="metrics">What was found; null changes nothing.</param>
    public RunSummary Measured(ModelMetrics? metrics, string? on) => metrics is null ? this : this with
    {
        Accuracy = metrics.Accuracy, Loss = metrics.Loss, MeasuredOn = on, Metrics = metrics, MeasuredRound = Best?.Round ?? CommittedRounds,
    };

    /// <summary>The same with what a reader must know of the run's model: that it is approximate, or nearly perfect.</summary>
    public RunSummary WithNotesOn(ModelCard card, ModelVector? model)
    {
        // A handful of test rows says less than the centres' rows do.
        (ModelMetrics? metrics, string? on) = Metrics?.Examples >= LeakCheck.RowsMin ? (Metrics, MeasuredOn) : (Centres?.Metrics, Centres?.MeasuredOn);
        return this with
        {
            Leak = metrics is null ? Leak : LeakCheck.Of(metrics, on, Best?.Round ?? CommittedRounds, card, () => model),
            Approximate = Approximation.Of(card),
        };
    }
}
