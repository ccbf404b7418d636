namespace FedActors.Reports.Sweeps;

/// <param name="Number">The trial's number, counted from 1.</param>
/// <param name="Settings">The assignments as <c>path=value</c>, in the order of the swept settings.</param>
/// <param name="Rounds">The trial's number of rounds if the sweep varies it; otherwise null.</param>
internal sealed record Trial(int Number, IReadOnlyList<string> Settings, int? Rounds = null);

/// <param name="Accuracy">The accuracy of the final model, or null if not measured.</param>
/// <param name="Loss">The loss of the final model, or null if not measured.</param>
/// <param name="Value">The value of the ranking metric, or null if there is none, for example after divergence.</param>
/// <param name="Reason">Why the run ended; null if a cluster's run ended early, which its status explains only in words.</param>
internal sealed record TrialResult(
    Trial Trial, int Rounds, double? Accuracy, double? Loss, ModelMeasure By, double? Value, double Seconds, RunEndReason? Reason)
{
    /// <summary>The word for <see cref="Reason"/>, or the cluster's explanation.</summary>
    public string EndReason { get; init; } = RunFilter.WordFor(Reason) ?? "";

    /// <summary>Details of why the run ended, or null if <see cref="EndReason"/> is sufficient.</summary>
    public string? EndDetail { get; init; }

    /// <summary>
    /// The training script's metric that ranks the trials, if <see cref="By"/> is <see cref="ModelMeasure.Named"/>.
    /// </summary>
    public MetricGoal? Metric { get; init; }

    public MetricGoal Goal => Metric ?? MetricGoal.Of(By);

    /// <summary>
    /// The number of examples on which the sites measured <see cref="Value"/>, or null if the value comes from a round's
    /// record.
    /// </summary>
    public long? Examples { get; init; }

    /// <param name="by">The ranking metric. Null means accuracy, or loss if there is no accuracy.</param>
    /// <param name="metrics">Metrics other than accuracy and loss, or null.</param>
    public static TrialResult Of(
        Trial trial, int rounds, double? accuracy, double? loss, ModelMetrics? metrics, ModelMeasure? by, double seconds,
        RunEndReason? endReason)
    {
        ModelMeasure judged = by ?? (accuracy is null ? ModelMeasure.Loss : ModelMeasure.Accuracy);
        double? value = judged switch
        {
            ModelMeasure.Accuracy => accuracy,
            ModelMeasure.Loss => loss,
            _ => metrics is null ? null : judged.In(metrics),
        };
        return new TrialResult(trial, rounds, accuracy, loss, judged,
            value is { } number && double.IsFinite(number) && !RunSummary.IsIncomplete(endReason) ? number : null,
            seconds, endReason)
        {
            Examples = judged is ModelMeasure.Accuracy or ModelMeasure.Loss ? null : metrics?.Examples,
        };
    }
}
