namespace FedActors.Analyses.Features;

/// <summary>The features of some rows. Training and every kind of prediction get them from <see cref="Compute"/>.</summary>
/// <param name="Features">One column for each feature of the plan. A missing value is NaN.</param>
/// <param name="Texts">The cells of each text column, by name.</param>
/// <param name="Levels">Each row's level as a margin; null unless predictions start from the level.</param>
internal sealed record PlannedRows(
    int Count, NumberColumn[] Features, IReadOnlyDictionary<string, string[]> Texts, double[]? Levels)
{
    /// <summary>Null if the plan has no series, and for a subset.</summary>
    public SeriesHistory? History { get; private init; }

    /// <inheritdoc cref="SeriesHistory.SimpleForecasts"/>
    public SimpleForecast[]? Simple { get; private init; }

    /// <param name="history">Decides the origins in a series; null for those of a prediction.</param>
    public static PlannedRows Compute(FeaturePlan plan, ISiteData rows, SeriesHistory? history = null)
    {
        history ??= plan.Series is null ? null : new SeriesHistory(plan, new SeriesTable(plan, rows));
        NumberColumn ComputeOne(PlannedFeature feature)
        {
            if (feature.ReadsPast)
            {
                return NumberColumn.Wrap(history!.Compute(feature));
            }

            NumberColumn cells = rows.ColumnOf(feature.Column);
            return feature.Kind == FeatureKind.Value
                ? cells
                : NumberColumn.Wrap(CalendarParts.Compute(feature, cells.ToArray(), plan.Series));
        }

        Dictionary<string, string[]> texts = plan.Inputs.Where(column => column.IsText)
            .ToDictionary(column => column.Name, column => rows.TextsOf(column.Name) ?? [.. Enumerable.Repeat("", rows.Rows)]);
        double[]? levels = plan.HasLevel ? history!.ComputeLevels() : null;
        NumberColumn[] features = [.. plan.Features.Select(ComputeOne)];
        SimpleForecast[]? simple = history?.SimpleForecasts;
        return new PlannedRows(rows.Rows, features, texts, levels)
        {
            History = history,
            Simple = plan.BoundsCorrections && simple is not null ? CorrectionBound.Apply(plan, features, simple) : simple,
        };
    }

    /// <summary>The name under which trees read a feature.</summary>
    public static string NameOf(int feature) => $"feature {feature}";

    public PlannedRows Subset(int[] rows)
    {
        T[] Pick<T>(T[] all) => Array.ConvertAll(rows, row => all[row]);
        return new PlannedRows(
            rows.Length, Array.ConvertAll(Features, feature => feature.Subset(rows)),
            Texts.ToDictionary(each => each.Key, each => Pick(each.Value)), Levels is null ? null : Pick(Levels))
        {
            Simple = Simple is null ? null : Pick(Simple),
        };
    }

    /// <summary>Returns the features under the names that trees use.</summary>
    public Dictionary<string, NumberColumn> NameFeatures() =>
        Features.Index().ToDictionary(each => NameOf(each.Index), each => each.Item);
}
