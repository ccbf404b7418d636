using System.Text.Json.Nodes;

namespace FedActors.Reports.Summaries;

/// <summary>The result of a run, as printed by <c>--json</c>.</summary>
internal sealed record RunSummary
{
    public required string Scenario { get; init; }

    public required ulong Seed { get; init; }

    public required int Rounds { get; init; }

    public required int CommittedRounds { get; init; }

    /// <summary>The last model's accuracy, between 0 and 1, or null if not measured.</summary>
    public double? Accuracy { get; init; }

    /// <summary>The loss of the last model, or null if not measured.</summary>
    public double? Loss { get; init; }

    /// <summary>The examples on which accuracy and loss were measured: <c>test</c>, <c>train</c>, or null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? MeasuredOn { get; init; }

    /// <summary>Applies if <see cref="MeasuredOn"/> is <c>test</c>.</summary>
    [JsonIgnore]
    public TestOwner TestOwner { get; init; }

    /// <summary>The round of the model that the accuracy, loss and metrics refer to, or null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? MeasuredRound { get; init; }

    /// <summary>A warning about label leakage; null unless the model is nearly perfect.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LeakWarning? Leak { get; init; }

    /// <summary>
    /// For a regression on tabular data, a note that explains that the model only approximates the pooled fit, and how to
    /// obtain the exact fit. Otherwise null.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Approximate { get; init; }

    /// <summary>Additional metrics, measured on the same examples as the accuracy and loss; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ModelMetrics? Metrics { get; init; }

    /// <summary>How good the final model is; null if the run was interrupted or has no examples.</summary>
    [JsonPropertyName("summary"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ModelSummary? Quality { get; init; }

    /// <summary>The sites and rows behind the final model; null if they are secret.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ModelBasis? Basis { get; init; }

    /// <summary>The cross-validated scores; null without <c>validation.folds</c>.</summary>
    [JsonIgnore]
    public IReadOnlyList<ValidationResult>? Validation { get; init; }

    /// <summary>
    /// For each site, the private validation result that compares the federated model with a model trained only on that site's
    /// data.
    /// </summary>
    [JsonIgnore]
    public IReadOnlyList<SiteComparison>? Comparisons { get; init; }

    /// <summary>Why a run of a built-in model has no <see cref="Comparisons"/>.</summary>
    [JsonIgnore]
    public string? ComparisonNote { get; init; }

    /// <summary>The validation results, in the same JSON format as in the result of an analysis.</summary>
    [JsonPropertyName("validation"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JsonNode? ValidationJson => JsonSerializer.SerializeToNode(Validation, ResultJson.Default.IReadOnlyListValidationResult);

    [JsonPropertyName("comparisons"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JsonNode? ComparisonsJson => Comparisons is null ? null : SiteComparison.ToJson(Comparisons);

    /// <summary>
    /// The metrics that the training scripts reported for the final model and for the round that produced it, or null if there
    /// are none.
    /// </summary>
    [JsonIgnore]
    public IReadOnlyList<NamedMetric>? Named { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, double>? NamedMetrics => Named.ByLabel();

    /// <summary>The number of examples that each named metric was computed from.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, double>? NamedMetricCounts => Named.CountsByLabel();

    /// <summary>The most recent reason why an evaluation failed or a metric was missing; null if there was no problem.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? EvaluationProblem { get; init; }

    /// <summary>The cumulative privacy budget spent, at <see cref="Delta"/>; null without differential privacy.</summary>
    public double? Epsilon { get; init; }

    public double? Delta { get; init; }

    /// <summary>
    /// The duration of the run: virtual time in a simulation, otherwise wall-clock time. For a resumed run, this is the sum
    /// over its processes without the pauses between them. An earlier process's duration is measured from the start of its
    /// first committed round to the end of its last.
    /// </summary>
    public required double VirtualSeconds { get; init; }

    /// <summary>The wall-clock duration of this process.</summary>
    public required double WallSeconds { get; init; }

    /// <summary>The number of updates counted in committed rounds.</summary>
    public required long ClientUpdates { get; init; }

    /// <summary>
    /// The number of tasks still running when their attempt ended. Includes tasks of attempts that failed in this process.
    /// </summary>
    public required long Stragglers { get; init; }

    /// <summary>The number of tasks whose site was silent, for an unknown cause, when their attempt ended.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Silent { get; init; }

    /// <summary>
    /// The number of tasks whose site disconnected, left or declined. Includes tasks of attempts that failed in this process.
    /// </summary>
    public required long Dropouts { get; init; }

    /// <summary>The number of updates that failed validation. Includes updates of attempts that failed in this process.</summary>
    public required long Refused { get; init; }

    /// <summary>The number of updates that arrived after their round closed, whether counted later or refused.</summary>
    public required long LateUpdates { get; init; }

    /// <summary>The number of attempts that failed in this process.</summary>
    public required long FailedAttempts { get; init; }

    /// <summary>
    /// The number of sites that joined after the first round started, including those that rejoined after a crash.
    /// </summary>
    public required long Joins { get; init; }

    /// <summary>Participation and model quality by site, or null if not requested.</summary>
    public CentresSummary? Centres { get; init; }

    /// <summary>
    /// Whether accuracy and loss are means over the sites' personal models. This is the case if some layers stay at the sites,
    /// so that there is no trained global model.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOfCentres { get; init; }

    /// <summary>The SHA-256 of the last committed model's safetensors file.</summary>
    public required string ModelDigest { get; init; }

    /// <summary>
    /// The best model, or null if the run does not track the best model. If set, the best model is the final model, and the
    /// accuracy, loss and metrics refer to it.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BestRound? Best { get; init; }

    /// <summary>
    /// Why the run ended: rounds-done, target-reached, no-improvement, time-spent, budget-spent, wait-expired,
    /// unmaskings-spent, stopped, failed or stepped-down.
    /// </summary>
    public string EndReason => RunFilter.WordFor(Reason);

    [JsonIgnore]
    public RunEndReason Reason { get; init; }

    [JsonConverter(typeof(OutcomeConverter))]
    public RunOutcome Outcome { get; init; }

    /// <summary>Why the model is a partial result: wait-expired or unmaskings-spent. Null if it is not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Partial { get; init; }

    public required string EndDetail { get; init; }

    /// <summary>Whether a run that ended for this reason has failed or was cut short.</summary>
    public static bool IsIncomplete(RunEndReason? reason) => reason == RunEndReason.Failed || reason?.IsCutShort() == true;

    /// <summary>The number of simulated events; 0 outside the simulator.</summary>
    public long Events { get; init; }

    /// <summary>The total size of uploaded updates in bytes, as encoded for transfer; 0 outside the simulator.</summary>
    public long UploadedBytes { get; init; }

    /// <summary>The total size of downloaded models in bytes; 0 outside the simulator.</summary>
    public long DownloadedBytes { get; init; }

    /// <summary>The number of threads used for training and evaluation.</summary>
    public int Threads { get; init; }

    /// <summary>Returns a copy with the per-site results.</summary>
    public RunSummary With(CentresSummary centres)
    {
        RunSummary summary = this with { Centres = centres };
        if (centres.IsOfCentresOnly)
        {
            return summary with { IsOfCentres = true, Accuracy = centres.PersonalAccuracy?.Mean, Loss = centres.PersonalLoss?.Mean };
        }

        if (Metrics is not null || centres.Metrics is null)
        {
            return summary;
        }

        return summary.Measured(centres.Metrics, centres.MeasuredOn) with { TestOwner = TestOwner.ReportingSites };
    }

    /// <summary>Returns a copy with the model's metrics.</summary>
    /// <param name="metrics">The metrics, or null to change nothing.</param>
    public RunSummary Measured(ModelMetrics? metrics, string? on) => metrics is null ? this : this with
    {
        Accuracy = metrics.Accuracy, Loss = metrics.Loss, MeasuredOn = on, Metrics = metrics, MeasuredRound = Best?.Round ?? CommittedRounds,
    };
}
