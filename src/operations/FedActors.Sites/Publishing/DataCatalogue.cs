namespace FedActors.Sites.Publishing;

/// <summary>What all sites have published. The texts come from the sites, so readers must escape them.</summary>
internal sealed record DataCatalogue(IReadOnlyList<CatalogueSite> Sites, IReadOnlyList<Disagreement> Disagreements)
{
    /// <summary>Compares the sites that publish the same data set. Names and levels match as they do in a run.</summary>
    public static DataCatalogue Of(IReadOnlyList<CatalogueSite> sites) => new(sites,
    [
        .. from set in sites.SelectMany(site => site.DataSets, (site, entry) => (Site: site.Name, Entry: entry))
               .GroupBy(each => each.Entry.Name, StringComparer.OrdinalIgnoreCase)
           from column in set.SelectMany(each => each.Entry.Columns, (each, column) => (each.Site, Column: column))
               .GroupBy(each => Wording.Key(each.Column.Name))
           from found in Compare([.. set.Select(each => each.Site)], [.. column])
           where found.Detail.Length > 0
           select new Disagreement(set.Key, column.First().Column.Name, found.Kind, found.Detail),
    ]);

    private static IEnumerable<(string Kind, string Detail)> Compare(
        string[] sites, (string Site, PublishedColumn Column)[] columns)
    {
        ILookup<string, string> spellings = columns.SelectMany(each => each.Column.Levels ?? []).ToLookup(CategoryKey.Of);
        string[] without = [.. sites.Except(columns.Select(each => each.Site))];
        yield return ("missing", without is [] ? "" : $"not published by {string.Join(", ", without)}");
        yield return ("type", Variants(column => column.Type));
        yield return ("unit", Variants(column => column.Type == "number" ? column.Unit ?? "no unit" : null));
        yield return ("levels", Variants(column => column is { Type: "category", Levels: [_, ..] levels }
            ? $"[{string.Join(", ", levels.Select(Usual).Order(StringComparer.Ordinal))}]" : null));

        string Usual(string level) => spellings[CategoryKey.Of(level)].First();

        string Variants(Func<PublishedColumn, string?> valueOf) =>
            columns.GroupBy(each => valueOf(each.Column), each => each.Site).Where(same => same.Key is not null).ToArray()
                is [_, _, ..] all ? string.Join("; ", all.Select(same => $"{same.Key} at {string.Join(", ", same)}")) : "";
    }
}

/// <param name="IsOnline">Null if a standby answers, because only the leader knows.</param>
internal sealed record CatalogueSite(string Name, IReadOnlyList<PublishedDataSet> DataSets, bool? IsOnline = null);

/// <param name="Kind">One of missing, type, unit or levels.</param>
internal sealed record Disagreement(string DataSet, string Column, string Kind, string Detail);
