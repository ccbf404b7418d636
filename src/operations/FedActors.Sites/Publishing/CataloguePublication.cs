namespace FedActors.Sites.Publishing;

/// <summary>Describes a site's table for the catalogue. The threshold counts people.</summary>
internal static class CataloguePublication
{
    /// <param name="options">The node's options for this data set.</param>
    /// <param name="published">What the site has disclosed. Publishing a column allows none of its other values.</param>
    /// <param name="columns">Null for every column that the site offers to runs.</param>
    /// <exception cref="MalformedInputException">The policy forbids it, or the site offers no such column.</exception>
    public static PublishedDataSet Of(string name, NodeOptions options, PublishedValues published, IReadOnlyList<string>? columns)
    {
        DataSetRules rules = options.Rules;
        if (!rules.Metrics.Allows(SiteMetrics.Columns))
        {
            throw new MalformedInputException("node.policy.metrics", "the policy withholds column names. Add \"columns\".");
        }

        if (options is not { Centre: null, Federation.Data: { IsTable: true, Centres: 1 } })
        {
            throw new MalformedInputException("data.source", "only a site's own table can be published. Use csv or sql.");
        }

        using SiteRows rows = SiteRows.OpenForStudy(published.Guard(name, options.Federation.Data), DataRequest.None, []);
        ColumnProfile[] chosen = Choose(rows.Table, columns);
        if (rules.RequiresPrivacy)
        {
            // Types, levels and sizes come from the rows, and no budget pays for them.
            return new(name, [.. chosen.Select(column => new PublishedColumn(column.Name))]);
        }

        People people = rows.People;
        Dictionary<string, PublishedColumn> described = new ValueReader(
                rows.Table, [.. chosen.Where(PeopleProfile.IsReadable).Select(column => (column, (IReadOnlyList<string>?)null))])
            .Run().ToDictionary(column => column.Name, column => Describe(column, people, rules, rows.Table.Options));
        int count = people.All;
        return new(name, [.. chosen.Select(column => described.GetValueOrDefault(column.Name) ?? new(column.Name))])
        {
            People = rules.Metrics.Allows(SiteMetrics.Examples) && count >= rules.CellMin ? SizeRange.Around(count) : null,
        };
    }

    private static ColumnProfile[] Choose(Table table, IReadOnlyList<string>? names)
    {
        ColumnProfile[] offered = [.. SiteTable.Offered(table.Profile, table.Options with { Label = "" })];
        string[] known = [.. offered.Select(column => column.Name)];
        return names?.FirstOrDefault(name => !DataRequest.Names(known, name)) is { } absent
            ? throw new MalformedInputException(table.Profile.Source, $"the site offers no column \"{absent}\". Ignored, key and "
                + $"group columns cannot be published. Choose from {Quote.List(known)}.")
            : [.. offered.Where(column => names is null || DataRequest.Names(names, column.Name))];
    }

    private static PublishedColumn Describe(ValueColumn column, People people, DataSetRules rules, TableOptions options)
    {
        int cellMin = rules.CellMin;
        ColumnProfile profile = PeopleProfile.OfColumn(column, people, cellMin);
        if (profile.Present < cellMin)
        {
            return new(column.Name);
        }

        SiteColumn shown = SiteColumn.Of(profile, cellMin);

        // Only a run compares the sites' values.
        IReadOnlyList<string>? levels = rules.OwnValues == OwnValueRule.Withhold && shown.Words is { } words
            ? [.. words.Except(ShortLists.ListUnpublished(column.Name, words, options))]
            : shown.Words;
        return new(column.Name, SettingType.Kebab(shown.Kind), shown.IsPercent ? "%" : shown.Unit, levels);
    }
}
