namespace FedActors.Core.Metrics;

/// <summary>How a model does on a set of examples.</summary>
/// <param name="Examples">How many examples were used, one or more.</param>
/// <param name="Loss">Mean loss per example, in nats for cross-entropy; NaN if the model has diverged.</param>
/// <param name="Accuracy">Share of examples classified correctly in [0, 1], or null for regression.</param>
public sealed record Evaluation(long Examples, double Loss, double? Accuracy)
{
    /// <summary>A script's metrics; null for other models. If it is not null, a loss that is NaN was not measured.</summary>
    public IReadOnlyList<NamedMetric>? Metrics { get; init; }

    /// <summary>Why the evaluation failed or a metric is left out, as a sentence; null if nothing is missing.</summary>
    public string? Problem { get; init; }

    /// <summary>The loss; null if it was not measured.</summary>
    internal double? MeasuredLoss => Metrics is not null && double.IsNaN(Loss) ? null : Loss;

    /// <summary>The metrics that <see cref="Loss"/> and <see cref="Accuracy"/> do not repeat.</summary>
    internal IEnumerable<NamedMetric> FurtherMetrics =>
        Metrics?.Where(metric => metric.Name != "loss" && (metric.Name != "accuracy" || Accuracy is null) && double.IsFinite(metric.Value)) ?? [];
}
