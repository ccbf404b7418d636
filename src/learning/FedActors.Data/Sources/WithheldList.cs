namespace FedActors.Data.Sources;

/// <summary>A list of which frequent values stay at a site. It quotes them, so it is only for whoever holds the rows.</summary>
/// <param name="Withheld">The frequent values that stay.</param>
/// <param name="Permitted">The frequent values that may leave.</param>
/// <param name="Share">See <see cref="WithheldPredictor.Share"/>. Null if there is no label, or if this is the label.</param>
internal sealed record WithheldList(string Column, CategoryCount[] Withheld, CategoryCount[] Permitted, double? Share)
{
    /// <param name="table">A table that was read with <see cref="DataOptions.GuardLists"/>.</param>
    /// <param name="cellMin">The disclosure threshold. An allowance would change nothing for rarer values.</param>
    /// <param name="label">The column for which the lists' worth is measured; null for none.</param>
    public static WithheldList[] Find(Table table, int cellMin, string? label)
    {
        ColumnProfile[] lists = [.. table.Profile.Columns.Where(column => IsWorthAllowing(column, cellMin))];
        Dictionary<string, double> shares =
            WithheldPredictor.Measure(table, lists, label).ToDictionary(each => each.Column.Name, each => each.Share);
        return Array.ConvertAll(lists, column => new WithheldList(
            column.Name, [.. FrequentLevels.ListWithheld(column, cellMin)],
            [.. FrequentLevels.ListFrequent(column.KeepPermitted(), cellMin)],
            shares.TryGetValue(column.Name, out double share) ? share : null));
    }

    /// <summary>Joins the lists of several sites by column. A value that some site may disclose is not withheld.</summary>
    public static WithheldList[] Join(IEnumerable<WithheldList> lists) =>
    [
        .. lists.GroupBy(list => Wording.Key(list.Column), (_, same) => JoinColumn([.. same]))
            .Where(list => list.Withheld is not []),
    ];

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
