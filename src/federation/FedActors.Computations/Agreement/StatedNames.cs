namespace FedActors.Computations.Agreement;

/// <summary>A run with a complete schema only counts people, so it needs no name that it has not stated itself.</summary>
internal static class StatedNames
{
    /// <summary>
    /// Returns a description without the columns, levels and classes that the schema lacks. It does not say that a level is
    /// rare, because the schema would show which.
    /// </summary>
    public static SiteTable Keep(SiteTable table, Schema stated)
    {
        IEnumerable<SiteColumn> columns =
            from known in stated.Columns
            join own in table.Columns on Wording.Key(known.Name) equals Wording.Key(own.Name)
            select own with { Words = Keep(own.Words, known.Categories), HasOther = false };
        return table with { Columns = [.. columns], Classes = Keep(table.Classes, stated.Label.Classes) };
    }

    private static string[]? Keep(IReadOnlyList<string>? own, IReadOnlyList<string> stated)
    {
        var index = new CategoryIndex(stated);
        return own?.Where(word => index.Of(word) >= 0).ToArray();
    }
}
