using FedActors.Analyses.SavedModels.AutoModels;

namespace FedActors.Reports.Tabular.Studies;

/// <summary>
/// The results of training boosted trees, limited to the values that appear in the summary of every trained model.
/// </summary>
/// <param name="Validation">The cross-validation results, without the scores on the test rows.</param>
internal sealed record TreeSummary(Sha256Digest Model, TrainingResult Training, HeldOutScores? Test,
    ValidationResult[] Validation)
{
    /// <inheritdoc cref="IterationReport.CountsSteps"/>
    public bool CountsSteps { get; init; }

    /// <summary>Returns the summary, or null if the run did not train trees.</summary>
    public static TreeSummary? Of(StudyResult result)
    {
        if (result.Analyses is not [{ Training: { } training } trees])
        {
            return null;
        }

        ILookup<bool, ValidationResult> schemes =
            (trees.Validation ?? []).ToLookup(each => each.Scheme == ValidationResult.TestScheme);
        return new(StudyModels.Find(result)!.Digest, training, schemes[true].FirstOrDefault()?.All, [.. schemes[false]])
        {
            CountsSteps = trees.Kind == StudyPlan.PrivateModelKind,
        };
    }

    /// <inheritdoc cref="Of(StudyResult)"/>
    /// <param name="json">The stored result.</param>
    public static TreeSummary? Of(byte[] json) => Of(JsonSerializer.Deserialize(json, ResultJson.Default.StudyResult)!);

    /// <summary>Returns the report of the last boosting iteration that is included in the final model.</summary>
    public IterationReport Final(int iterationsMax) =>
        new(Training.Kept, Training.Contest is null && !CountsSteps ? Training.Choice?.Trees ?? iterationsMax : Training.Kept,
            Training.Curves?.ToDictionary(curve => curve.Key, curve => curve.Value[Training.Kept]) ?? [])
        {
            ValidationLosses = Training.Choice?.Losses, CountsSteps = CountsSteps,
        };

    public BestRound? Best => Training.BestBy is { } by ? new(by, Training.Kept, $"{Model}", ValueOf(by)!.Value) : null;

    /// <summary>Replaces a report's test metrics, which can omit sites, with the pooled scores of the final model.</summary>
    public IterationReport WithPooledScores(IterationReport report)
    {
        if (Training.Summary is not { Sites: not null } summary)
        {
            return report;
        }

        double? error = summary.Find(SummaryMetric.Rmse)?.Estimate;
        (string Name, double? Value)[] pooled =
        [
            ("loss", (error * error) ?? summary.Find(SummaryMetric.LogLoss)?.Estimate),
            ("accuracy", summary.Find(SummaryMetric.Accuracy)?.Estimate),
        ];
        return summary.Rows == Training.TestRows && Training.Contest is null ? report : report with
        {
            Metrics = pooled.Where(each => each.Value is not null).ToDictionary(each => each.Name, each => each.Value!.Value),
        };
    }

    /// <summary>The final model's metrics on the test rows, or null without test rows.</summary>
    public ModelMetrics? Metrics => Training.Curves is not { } curves ? null : new()
    {
        Examples = Training.TestRows, Loss = ValueOf("loss"), Accuracy = ValueOf("accuracy"), Auc = ValueOf("auc"),
        MeanAbsoluteError = ValueOf("mean-absolute-error"), MeanSquaredError = curves.ContainsKey("r2") ? ValueOf("loss") : null,
        R2 = ValueOf("r2"),
    };

    /// <inheritdoc cref="Metrics"/>
    public Measurement? Measured => Metrics is { } metrics ? new(metrics, "test", Training.Kept) : null;

    /// <summary>
    /// Returns a test metric of the final model by its name in <c>run.best-by</c>, or null if it was not measured.
    /// </summary>
    public double? ValueOf(string metric) =>
        (metric == "auc" ? Test?.Auc?.Estimate : null) ?? Training.Curves?.GetValueOrDefault(metric)?[Training.Kept];
}
