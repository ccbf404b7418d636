namespace FedActors.Seed.Page;

/// <summary>The sites' pooled figure of a run that has ended, by the measure that the page draws.</summary>
/// <param name="Basis">The model and the rows that it was measured on.</param>
internal sealed record PageResult(double Value, string Basis)
{
    public static PageResult? Of(CentresSummary? centres, string? measure) => measure is null ? null
        : centres?.Metrics is { } metrics && RoundHistory.Shown(ModelMeasures.Parse(measure).In(metrics)) is { } value
            ? new PageResult(value, $"{MetricText.Model(centres)}, on {MetricText.Coverage(centres, metrics)}")
        : NamedOf(centres, measure) is [var round, var named]
            ? new PageResult(named, $"{MetricText.Model((int)round)}, on the test data of {Figures.Count(centres!.NamedMetricsSites ?? 0, "site")}")
        : null;

    /// <summary>Round and value of a script's metric; null if the sites have pooled none of that name.</summary>
    public static double[]? NamedOf(CentresSummary? centres, string measure) =>
        centres is { NamedMetrics: { } named, NamedMetricsRound: int round and > 0 }
            && named.TryGetValue(NamedMetric.LabelOf(measure), out double value) ? [round, RoundHistory.Shown(value)!.Value] : null;
}
