namespace FedActors.Core.Findings;

/// <summary>
/// Finds sites at which a two-class label is probably reversed. The evidence is the model's skill: by how many standard errors
/// it ranks a site's rows better than guessing. Unlike accuracy, that does not depend on how common a class is at the site.
/// </summary>
internal static class LabelCheck
{
    // A model that has learnt nothing is worse than guessing at every second site.
    private const double PooledSkillMin = 1;

    /// <summary>The Mann-Whitney statistic of an AUC; null if a figure is unknown or one class is missing.</summary>
    public static double? MeasureSkill(double? auc, long? rows, long? ofOneClass) => ofOneClass > 0 && rows > ofOneClass
        ? (auc - 0.5) * Math.Sqrt(12.0 * ofOneClass.Value * (rows.Value - ofOneClass.Value) / (rows.Value + 1)) : null;

    public static double? MeasureSkill(ModelMetrics? metrics) =>
        MeasureSkill(metrics?.Auc, metrics?.Examples, metrics?.RarestClassExamples);

    /// <summary>The bound is 2.4 standard errors for four sites, and grows with the number of chances to err.</summary>
    public static bool IsReversed(double? skill, int sites) => skill < -Math.Sqrt(2 * Math.Log(5.0 * Math.Max(4, sites)));

    /// <param name="pooled">The skill on all sites' rows; null if it is unknown.</param>
    public static Finding[] Find(IEnumerable<string> reversed, double? pooled) =>
        pooled < PooledSkillMin ? [] : [.. reversed.Distinct().Select(site => new Finding.ReversedLabel(site))];
}
