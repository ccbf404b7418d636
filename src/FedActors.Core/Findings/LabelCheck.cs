namespace FedActors.Core.Findings;

/// <summary>
/// Finds sites at which a two-class label is probably reversed. The evidence is the model's skill: by how many standard errors
/// it ranks a site's rows better than guessing. Unlike accuracy, that does not depend on how common a class is at the site.
/// </summary>
internal static class LabelCheck
{
    /// <summary>The Mann-Whitney statistic of an AUC; null if a figure is unknown or one class is missing.</summary>
    public static double? MeasureSkill(ModelMetrics? metrics) =>
        metrics is { Examples: var rows, RarestClassExamples: long rare and > 0 } && rows > rare
            ? (metrics.Auc - 0.5) * Math.Sqrt(12.0 * rare * (rows - rare) / (rows + 1))
            : null;

    /// <summary>The bound is 2.4 standard errors for four sites, and grows with the number of chances to err.</summary>
    public static bool IsReversed(double? skill, int sites) => skill < -Math.Sqrt(2 * Math.Log(5.0 * Math.Max(4, sites)));
}
