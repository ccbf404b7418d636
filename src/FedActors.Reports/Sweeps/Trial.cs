namespace FedActors.Reports.Sweeps;

/// <param name="Number">From 1.</param>
/// <param name="Settings">As <c>path=value</c>, in the order of the swept settings.</param>
/// <param name="Rounds">How long it trains, where that is among the settings; else null.</param>
internal sealed record Trial(int Number, IReadOnlyList<string> Settings, int? Rounds = null);

/// <param name="Accuracy">Accuracy of the model that it leaves; null where nobody measured.</param>
/// <param name="Loss">Its loss; null where nobody measured.</param>
/// <param name="Value">That measure of the model; null where there is none, as of a model that has diverged.</param>
/// <param name="EndReason">Why the run ended, as in <see cref="RunSummary.EndReason"/>.</param>
internal sealed record TrialResult(Trial Trial, int Rounds, double? Accuracy, double? Loss, ModelMeasure By, double? Value, double Seconds, string EndReason)
{
    /// <summary>Why it ended, as a sentence; null where <see cref="EndReason"/> says all.</summary>
    public string? EndDetail { get; init; }

    /// <summary>The script's metric, if <see cref="By"/> is <see cref="ModelMeasure.Named"/>.</summary>
    public MetricGoal? Metric { get; init; }

    public MetricGoal Goal => Metric ?? MetricGoal.Of(By);

    /// <summary>On how many examples the sites have measured <see cref="Value"/>; null where it is a round's own figure.</summary>
    public long? Examples { get; init; }

    /// <param name="by">By what it is judged; null for accuracy, or the loss where that is all there is.</param>
    /// <param name="metrics">What is known beyond accuracy and loss; null where nothing.</param>
    public static TrialResult Of(Trial trial, int rounds, double? accuracy, double? loss, ModelMetrics? metrics, ModelMeasure? by, double seconds, string endReason)
    {
        ModelMeasure judged = by ?? (accuracy is null ? ModelMeasure.Loss : ModelMeasure.Accuracy);
        double? value = judged switch
        {
            ModelMeasure.Accuracy => accuracy,
            ModelMeasure.Loss => loss,
            _ => metrics is null ? null : judged.In(metrics),
        };
        return new TrialResult(trial, rounds, accuracy, loss, judged, value is { } number && double.IsFinite(number) && endReason != "failed" ? number : null, seconds, endReason)
        {
            Examples = judged is ModelMeasure.Accuracy or ModelMeasure.Loss ? null : metrics?.Examples,
        };
    }
}
