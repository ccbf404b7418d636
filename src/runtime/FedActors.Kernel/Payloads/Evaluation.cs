namespace FedActors.Core.Metrics;

/// <summary>A model's results on a set of examples.</summary>
/// <param name="Examples">The number of examples used; at least 1.</param>
/// <param name="Loss">Mean loss per example, in nats for cross-entropy; NaN if the model has diverged.</param>
/// <param name="Accuracy">The fraction of examples classified correctly, in [0, 1], or null for regression.</param>
public sealed record Evaluation(long Examples, double Loss, double? Accuracy)
{
    /// <summary>
    /// The metrics reported by a training script; null for other models. If the list is not null, a NaN loss means that the
    /// loss was not measured.
    /// </summary>
    public IReadOnlyList<NamedMetric>? Metrics { get; init; }

    /// <summary>The reason why the evaluation failed or a metric was omitted; null if there was no problem.</summary>
    public string? Problem { get; init; }

    /// <summary>Whether the client has stated no number of examples, so that its training count stands in for it.</summary>
    internal bool IsCountAssumed { get; init; }

    /// <summary>The loss; null if it was not measured.</summary>
    internal double? MeasuredLoss => Metrics is not null && double.IsNaN(Loss) ? null : Loss;

    /// <summary>The metrics other than <see cref="Loss"/> and <see cref="Accuracy"/>.</summary>
    internal IEnumerable<NamedMetric> FurtherMetrics =>
        Metrics?.Where(metric => metric.Name != "loss" && (metric.Name != "accuracy" || Accuracy is null) && double.IsFinite(metric.Value)) ?? [];
}
