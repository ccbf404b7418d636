namespace FedActors.Computations.Disclosure;

/// <summary>Prepares profiles for a site's description of its table, so that the threshold applies to people.</summary>
internal static class PeopleProfile
{
    /// <summary>Returns the profile of the selected rows, with each column as in <see cref="OfColumn"/>.</summary>
    public static TableProfile Of(SiteRows rows, int cellMin)
    {
        (TableProfile profile, People people) = (rows.Table.Profile, rows.People);
        if (!people.Repeat || cellMin == 1)
        {
            return profile;
        }

        var reader = new ValueReader(rows.Table,
            [.. profile.Columns.Where(column => column.Present > 0 && CanCount(column))
                .Select(column => (column, (IReadOnlyList<string>?)null))]) { SkipsInvalid = true };
        Dictionary<string, ColumnProfile> read =
            reader.Run().ToDictionary(column => column.Name, column => OfColumn(column, people, cellMin));
        CategoryCount Doubt(CategoryCount level) => level.Count < people.RowsMin(cellMin) ? level with { Count = 1 } : level;
        ColumnProfile Unread(ColumnProfile column) => column with
        {
            Categories = [.. column.Categories.Select(Doubt)], LongList = column.LongList?.Select(Doubt).ToArray(),
        };
        return profile with
        {
            Rows = people.All < cellMin ? people.All : profile.Rows,
            Columns = [.. profile.Columns.Select(column => read.GetValueOrDefault(column.Name) ?? Unread(column))],
        };
    }

    /// <summary>Whether the people with each of the column's values can be counted.</summary>
    public static bool CanCount(ColumnProfile column) => IsReadable(column) || IsLongFeature(column);

    public static bool IsReadable(ColumnProfile column) =>
        column is { Doubt: null } and not { Kind: ColumnKind.Category, Categories: [] };

    /// <summary>Returns a profile whose levels count people. If few people have a value, <c>Present</c> does too.</summary>
    public static ColumnProfile OfColumn(ValueColumn column, People people, int cellMin)
    {
        double[] values = column.Values.ToArray();
        long present = values.Contains(double.NaN) ? people.Count(row => !double.IsNaN(values[row])) : people.All;
        CategoryCount[] levels = column.Words is not { } words ? [] : [.. words
            .Zip(people.CountByCell(words.Count, row => double.IsNaN(values[row]) ? -1 : (int)values[row]),
                (word, count) => new CategoryCount(word, count))
            .Where(level => level.Count > 0).OrderBy(level => level.Value, StringComparer.Ordinal)];
        ColumnProfile profile = column.Profile with
        {
            Present = present < cellMin ? present : Math.Max(present, column.Profile.Present),
        };
        return profile.LongList is null ? profile with { Categories = levels } : profile with { LongList = levels };
    }

    private static bool IsLongFeature(ColumnProfile column) => column is { Doubt: null, PassedOver: null, LongList: not null };
}
