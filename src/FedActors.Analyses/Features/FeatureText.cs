namespace FedActors.Analyses.Features;

/// <summary>Says in a few sentences what a feature plan computes.</summary>
internal static class FeatureText
{
    /// <param name="isSimple">Whether the model reads no feature.</param>
    public static IEnumerable<string> Describe(FeaturePlan plan, bool isSimple)
    {
        string label = plan.Label.Column.Name;
        if (plan.Series is { Horizon: > 0 } series)
        {
            string each = series.Key is null ? "" : $" for each {series.Key}";
            yield return $"It forecasts {label}{each} up to {series.Describe(series.Horizon)} ahead, in steps of "
                + $"{series.Describe(1)}, from at least {series.Describe(plan.HistoryMin)} of recent rows.";
        }

        if (plan.Smoothing is not null && !isSimple)
        {
            yield return "It corrects the exponential smoothing of each series.";
        }

        if (plan.Smoothing is { SharedSeason: { } season })
        {
            yield return $"The sites share a season of {plan.Series!.Describe(season.Length)}, on which smoothing builds.";
        }

        string?[] parts =
        [
            Name("the calendar parts of",
                plan.Features.Where(each => each.Kind != FeatureKind.Value && !each.ReadsPast).Select(each => each.Column)),
            Name("earlier values of", plan.Features.Where(each => each.ReadsPast).Select(each => each.Column)),
            Name("the planned values of", plan.Features.Where(each => each.Kind == FeatureKind.Value && plan.Series?.Horizon > 0)
                .Select(each => each.Column)),
            Name("the words of", plan.Words.Select(words => words.Column)),
        ];
        if (parts.Any(part => part is not null) && !isSimple)
        {
            yield return $"Its features include {string.Join("; ", parts.OfType<string>())}.";
        }

        if (plan.IsNonNegative)
        {
            yield return $"It never predicts below zero, because no site has a negative value in {label}.";
        }

        if (plan.Smoothing is { HasSignedSeries: true })
        {
            yield return "A few negative values in a series count as zero; only a series with many is forecast below zero.";
        }
    }

    private static string? Name(string what, IEnumerable<string> columns) =>
        columns.Distinct().ToArray() is [_, ..] names ? $"{what} {Quote.List(names)}" : null;
}
