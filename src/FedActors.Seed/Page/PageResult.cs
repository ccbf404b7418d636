namespace FedActors.Seed.Page;

/// <summary>The sites' pooled figure of a run that has ended, by the measure that the page draws.</summary>
/// <param name="Basis">The model and the rows that it was measured on.</param>
internal sealed record PageResult(double Value, string Basis)
{
    public static PageResult? Of(CentresSummary? centres, ModelMeasure? measure) =>
        centres?.Metrics is { } metrics && RoundHistory.Shown(measure?.In(metrics)) is { } value
            ? new PageResult(value, $"{MetricWords.Model(centres)}, on {MetricWords.Coverage(centres, metrics)}") : null;
}
