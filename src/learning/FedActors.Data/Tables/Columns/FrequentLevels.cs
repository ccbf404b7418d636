namespace FedActors.Data.Tables.Columns;

/// <summary>
/// The rule for long lists, such as diagnoses and merchants: a feature has at most <see cref="CountMax"/> levels. Of a longer
/// list, the frequent levels stay and the rest become one catch-all level.
/// </summary>
internal static class FrequentLevels
{
    /// <summary>The most levels of a category, including the catch-all level.</summary>
    public const int CountMax = 1000;

    // A site discloses no order among this many levels.
    private const int UnrankedMax = 100;

    // Rarer levels of a long list teach a model nothing, even where no threshold forbids them.
    private const int RowsMin = 5;

    /// <summary>Why a long list can be neither a label nor a term of an analysis.</summary>
    public static string TooMany { get; } = $"it has more than {CountMax} different values";

    /// <summary>Returns the levels that a table contributes. Many levels are ordered for <see cref="Merge"/>.</summary>
    /// <param name="cellMin">The disclosure threshold.</param>
    public static string[] Choose(ColumnProfile column, int cellMin)
    {
        bool isLong = column.LongList is not null;
        CategoryCount[] levels = [.. ListFrequent(column, cellMin)];
        IEnumerable<CategoryCount> ordered = levels.Length > UnrankedMax ? levels.OrderByDescending(each => each.Count) : levels;
        return [.. ordered.Take(isLong ? CountMax - 1 : CountMax).Select(level => level.Value)];
    }

    /// <summary>Returns the levels that have enough rows to be disclosed.</summary>
    public static IEnumerable<CategoryCount> ListFrequent(ColumnProfile column, int cellMin) =>
        column.Levels.Where(level => level.Count >= Math.Max(cellMin, column.LongList is null ? 0 : RowsMin));

    /// <summary>Returns the frequent levels that stay at the site only because nobody has allowed the column.</summary>
    public static IEnumerable<CategoryCount> ListWithheld(ColumnProfile column, int cellMin) =>
        column.Guard is { } guard ? ListFrequent(column, cellMin).Where(level => !guard.Permits(level.Value)) : [];

    /// <summary>
    /// Returns the most frequent of all sites' levels and the catch-all level, in ordinal order. Sites disclose no counts, so a
    /// level's share at a site is estimated from its rank, by Zipf's law.
    /// </summary>
    /// <param name="levels">All levels, in the agreed spelling.</param>
    /// <param name="bySite">Each site's result of <see cref="Choose"/>.</param>
    public static (string[] Levels, string Other) Merge(IReadOnlyList<string> levels, IEnumerable<IReadOnlyList<string>> bySite)
    {
        ILookup<string, double> shares = bySite.SelectMany(
                own => own.Select((level, rank) => (level, share: 1.0 / (own.Count > UnrankedMax ? rank + 1 : own.Count))))
            .ToLookup(each => CategoryKey.Of(each.level), each => each.share);
        string other = FindOther(levels) ?? SchemaColumn.Other;
        IEnumerable<string> frequent = levels.Where(level => level != other)
            .OrderByDescending(level => shares[CategoryKey.Of(level)].Order().Sum())
            .ThenBy(CategoryKey.Of, StringComparer.Ordinal);
        return ([.. frequent.Take(CountMax - 1).Append(other).Order(StringComparer.Ordinal)], other);
    }

    /// <summary>Returns the level that already has the name of the catch-all level, or null.</summary>
    public static string? FindOther(IEnumerable<string> levels) =>
        levels.FirstOrDefault(level => CategoryKey.Of(level) == SchemaColumn.Other);
}
