namespace FedActors.Computations.Agreement;

/// <summary>Holds the sites of a successor to the columns of its predecessor, before anything is trained.</summary>
/// <param name="columns">The columns that the predecessor has used; null if its sites have agreed on none.</param>
/// <param name="before">The predecessor's sites; null if it has not recorded them, as in earlier releases.</param>
internal sealed class InheritedColumns(string predecessor, IReadOnlyList<string>? columns, IReadOnlyList<SiteOutline>? before)
{
    private const int MisfitsMax = 10;

    public bool IsNewcomer(string site) => before?.All(earlier => earlier.Site != site) == true;

    /// <summary>Returns a description without the columns that the predecessor has not used.</summary>
    public SiteTable Restrict(SiteTable table) => columns is null ? table : table with
    {
        Columns = [.. table.Columns.Where(column => NameIndex.FindAll(columns, name => name, column.Name).Any())],
        Parts = table.Parts?.ToDictionary(part => part.Key, part => Restrict(part.Value)),
    };

    /// <summary>Returns a sentence for each column that no longer fits, and for each site that cannot read its table.</summary>
    /// <param name="objections">The decisions of the sites that have not accepted the run.</param>
    public string[] ListMisfits(IEnumerable<(string Site, SiteTable Table)> sites, IEnumerable<SiteVerdict> objections)
    {
        IEnumerable<string> unread =
            from verdict in objections
            where verdict.Cause is DeclineCause.NoColumn or DeclineCause.Misfit
            where !IsNewcomer(verdict.Site)
            let advice = verdict.Cause == DeclineCause.NoColumn ? " The site can map a new name with data.csv.spellings." : ""
            select $"{verdict.Site} can no longer read its table as in run {predecessor}: {verdict.Text?.TrimEnd('.')}.{advice}";
        return [.. unread.Concat(Unfold(sites).SelectMany(each => ListMisfits(each.Site, each.Table))).Take(MisfitsMax)];
    }

    /// <summary>Returns the sites, with those of each region after it.</summary>
    public static IEnumerable<(string Site, SiteTable Table)> Unfold(IEnumerable<(string Site, SiteTable Table)> sites) =>
        sites.SelectMany(each => (each.Table.Parts?.Select(part => ($"{each.Site}/{part.Key}", part.Value)) ?? []).Prepend(each));

    private IEnumerable<string> ListMisfits(string site, SiteTable table)
    {
        if (columns is null || table.Parts is not null)
        {
            return [];
        }

        var now = SiteOutline.Draw(site, table);
        SiteOutline? earlier = before?.FirstOrDefault(each => each.Site == site);
        string? Explain(string name)
        {
            SiteColumn? column = table.Find(name);
            if (column is null && !DataRequest.Names([table.Label], name))
            {
                return $"{site} has no column \"{name}\", which run {predecessor} used. If it has a new name there, the site "
                    + $"must map it: data.csv.spellings {{ \"NEW NAME\" = \"{name}\" }}.";
            }

            if (column?.PassedOver is { } reason)
            {
                return $"{site} skips the column \"{name}\", which run {predecessor} used: {reason}.";
            }

            return DescribeChange(earlier?.Find(name), now.Find(name), hasLevels: column is not { Words: null }) is { } change
                ? $"At {site}, the column \"{name}\" {change} in run {predecessor}. The site must correct its export."
                : null;
        }

        return columns.Append(table.Label).DistinctBy(Wording.Key).Select(Explain).OfType<string>();
    }

    private static string? DescribeChange(ColumnOutline? earlier, ColumnOutline? now, bool hasLevels) => (earlier, now) switch
    {
        ({ Content: not ColumnContent.Empty }, { Content: ColumnContent.Empty }) => "is empty, but had values",

        // Yes and no may have become 1 and 0.
        ({ Content: ColumnContent.Varied }, { Content: ColumnContent.Narrow }) when hasLevels || earlier.Magnitude is not null =>
            "has lost the different values that it had",
        ({ Magnitude: { } was }, { Magnitude: { } magnitude }) when UnitCheck.AreApart(was, magnitude) =>
            $"seems to have another unit, because its values are far {CompareSizes(magnitude, was)} than",
        _ => null,
    };

    private static string CompareSizes(int now, int earlier) => now > earlier ? "larger" : "smaller";
}
