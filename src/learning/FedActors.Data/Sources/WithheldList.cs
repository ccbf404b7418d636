namespace FedActors.Data.Sources;

/// <summary>A list of which frequent values stay at a site. It quotes them, so it is only for whoever holds the rows.</summary>
/// <param name="Withheld">The frequent values that stay.</param>
/// <param name="Permitted">The frequent values that may leave.</param>
/// <param name="Share">See <see cref="WithheldPredictor.Share"/>. Null if there is no label, or if this is the label.</param>
internal sealed record WithheldList(string Column, CategoryCount[] Withheld, CategoryCount[] Permitted, double? Share)
{
    /// <summary>Whether withholding the values costs accuracy.</summary>
    public bool IsPredictive => Share >= WithheldPredictor.ShareMin;

    /// <param name="table">A table that was read with <see cref="DataOptions.GuardLists"/>.</param>
    /// <param name="cellMin">The disclosure threshold. An allowance would change nothing for rarer values.</param>
    /// <param name="label">The column for which the lists' worth is measured; null for none.</param>
    public static WithheldList[] Find(Table table, int cellMin, string? label) =>
        Measure(table, [.. table.Profile.Columns.Where(column => IsWorthAllowing(column, cellMin))], cellMin, label);

    /// <summary>Returns the short lists with the values that stay if no other site has them.</summary>
    /// <inheritdoc cref="Find" path="/param"/>
    public static WithheldList[] FindShort(Table table, int cellMin, string? label)
    {
        ColumnProfile Guard(ColumnProfile column)
        {
            IEnumerable<string> frequent = FrequentLevels.ListFrequent(column, cellMin).Select(level => level.Value);
            var own = new CategoryIndex(ShortLists.ListUnpublished(column.Name, frequent, table.Options));
            return column with { Guard = new(value => own.Of(value) < 0) };
        }

        IEnumerable<ColumnProfile> lists = table.Profile.Columns
            .Where(column => column is { Kind: ColumnKind.Category, Guard: null, PassedOver: null })
            .Where(column => label is null || Wording.Key(column.Name) != Wording.Key(label));
        return Measure(table, [.. lists.Select(Guard).Where(column => IsWorthAllowing(column, cellMin))], cellMin, label);
    }

    /// <summary>Joins the lists of several sites by column. A value that some site may disclose is not withheld.</summary>
    public static WithheldList[] Join(IEnumerable<WithheldList> lists) =>
    [
        .. lists.GroupBy(list => Wording.Key(list.Column), (_, same) => JoinColumn([.. same]))
            .Where(list => list.Withheld is not []),
    ];

    private static WithheldList[] Measure(Table table, ColumnProfile[] lists, int cellMin, string? label)
    {
        Dictionary<string, double> shares =
            WithheldPredictor.Measure(table, lists, label).ToDictionary(each => each.Column.Name, each => each.Share);
        return Array.ConvertAll(lists, column => new WithheldList(
            column.Name, [.. FrequentLevels.ListWithheld(column, cellMin)],
            [.. FrequentLevels.ListFrequent(column.KeepPermitted(), cellMin)],
            shares.TryGetValue(column.Name, out double share) ? share : null));
    }

    private static WithheldList JoinColumn(WithheldList[] sites)
    {
        static CategoryCount[] Sum(IEnumerable<CategoryCount> levels) => [.. levels.GroupBy(
            level => CategoryKey.Of(level.Value), (_, same) => same.First() with { Count = same.Sum(level => level.Count) })];
        CategoryCount[] permitted = Sum(sites.SelectMany(site => site.Permitted));
        IEnumerable<CategoryCount> withheld = Sum(sites.SelectMany(site => site.Withheld))
            .ExceptBy(permitted.Select(level => CategoryKey.Of(level.Value)), level => CategoryKey.Of(level.Value));
        return new(sites[0].Column, [.. withheld], permitted, sites.Max(site => site.Share));
    }

    /// <summary>Identifiers and free text have a few frequent values too, but those cover few rows.</summary>
    private static bool IsWorthAllowing(ColumnProfile column, int cellMin)
    {
        long rows = FrequentLevels.ListWithheld(column, cellMin).Sum(level => level.Count);
        return rows > 0 && (column.PassedOver is null || 4 * rows >= column.Present);
    }
}
