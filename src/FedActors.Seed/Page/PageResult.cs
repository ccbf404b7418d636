namespace FedActors.Seed.Page;

/// <summary>The final score of an ended run, pooled over the sites, for the metric that the chart shows.</summary>
/// <param name="Basis">A description of the model and the rows that were evaluated.</param>
internal sealed record PageResult(double Value, string Basis)
{
    public static PageResult? Of(CentresSummary? centres, string? measure) => measure is null ? null
        : centres is { Metrics: { } metrics, Summary: null or { Unavailable: null } }
            && RoundHistory.Shown(ModelMeasures.Parse(measure).In(metrics)) is { } value
            ? new PageResult(value, $"{MetricText.Model(centres)}, on {MetricText.Coverage(centres, metrics)}")
        : NamedOf(centres, measure) is [var round, var named]
            ? new PageResult(named, $"{MetricText.Model((int)round)}, on the test data of {Figures.Count(centres!.NamedMetricsSites ?? 0, "site")}")
        : null;

    /// <summary>Returns the round and value of a script's metric, or null if no metric of that name has been pooled.</summary>
    public static double[]? NamedOf(CentresSummary? centres, string measure) =>
        centres is { NamedMetrics: { } named, NamedMetricsRound: int round and > 0 }
            && named.TryGetValue(NamedMetric.LabelOf(measure), out double value) ? [round, RoundHistory.Shown(value)!.Value] : null;
}
