namespace FedActors.Computations.Scoring;

/// <summary>The publishable part of the scores that sites summed with secure aggregation.</summary>
/// <param name="Metrics">The metrics, or null if every metric would be based on too few rows.</param>
/// <param name="WorstFrom">See <see cref="SummedScores.WorstFrom"/>.</param>
internal sealed record PublishedScores(ModelMetrics? Metrics, int Sites, double? WorstFrom, ModelSummary Summary, int CellMin)
{
    /// <summary>Applies to the totals the same disclosure rule that a site applies to an unmasked report.</summary>
    public static PublishedScores Of(SummedScores summed, int cellMin, IReadOnlyList<string>? classNames = null)
    {
        ModelMetrics exact = ModelMetrics.Of(summed.Counts, classNames);
        double? accuracy = ScoreDisclosure.TellsCell(summed.Counts, exact.Accuracy, cellMin) ? null : exact.Accuracy;
        ModelMetrics? metrics = ScoreDisclosure.Limit(summed.Counts, cellMin) is { } counts
            ? ModelMetrics.Of(counts, classNames) with { Accuracy = accuracy }
            : accuracy is not null && exact.Examples >= cellMin ? new ModelMetrics { Examples = exact.Examples, Accuracy = accuracy } : null;
        if (metrics is { Auc: not null, Classes: null } && exact.Classes is { Count: > 2 } classes
            && RoundedClasses.Publish(classes, cellMin) is { } rounded)
        {
            metrics = metrics with { Classes = rounded, ErrorsRoundedTo = cellMin };
        }

        return new PublishedScores(metrics, summed.Sites, metrics is null ? null : summed.WorstFrom,
            ModelSummaries.Of(summed.Counts, cellMin, classNames), cellMin);
    }
}
