namespace FedActors.Computations.Agreement;

/// <summary>How much a site's description says that a column varies.</summary>
internal enum ColumnContent
{
    Empty,

    /// <summary>It has one level, or only the numbers 0 and 1.</summary>
    Narrow,
    Varied,
}

/// <summary>What a run remembers of one column at one site.</summary>
/// <param name="Magnitude">Null unless <see cref="UnitCheck"/> applies to the column.</param>
internal sealed record ColumnOutline(string Name, ColumnContent Content, int? Magnitude);

/// <summary>What a run remembers of a site's description, so that its successor can tell what has changed.</summary>
internal sealed record SiteOutline(string Site, IReadOnlyList<ColumnOutline> Columns)
{
    public static SiteOutline Draw(string site, SiteTable table)
    {
        ColumnMagnitude[] magnitudes = table.ListMagnitudes();
        ColumnOutline Describe(string name, ColumnContent content) =>
            new(name, content, Array.Find(magnitudes, each => each.Column == name)?.Magnitude);

        // Training in rounds describes its label apart from the other columns.
        IEnumerable<ColumnOutline> label = table is { Label: not "", IsSmall: false }
            ? [Describe(table.Label, CountLevels(table.Classes, table.HasRareClass))]
            : [];
        IEnumerable<ColumnOutline> columns = table.Columns.Select(column => Describe(column.Name, Classify(column)));
        return new(site, [.. columns.Concat(label).DistinctBy(column => Wording.Key(column.Name))]);
    }

    public ColumnOutline? Find(string name) => Columns.FirstOrDefault(column => Wording.Key(column.Name) == Wording.Key(name));

    private static ColumnContent Classify(SiteColumn column) =>
        column.IsBinary ? ColumnContent.Narrow : CountLevels(column.Words, column.HasOther);

    /// <param name="levels">Null for numbers.</param>
    private static ColumnContent CountLevels(IReadOnlyList<string>? levels, bool hasRare) => levels switch
    {
        [] when !hasRare => ColumnContent.Empty,
        [_] when !hasRare => ColumnContent.Narrow,
        _ => ColumnContent.Varied,
    };
}
