namespace FedActors.Runs.Tabular;

/// <summary>Joins the examples that each site has read on its own into the input of a run in one process.</summary>
internal static class JoinedExamples
{
    /// <param name="read">Null for a site that declines. It keeps its number, and has no examples.</param>
    /// <exception cref="AgreementException">The sites' examples have different shapes.</exception>
    public static TableExamples Join(string[] names, SiteExamples?[] read)
    {
        SiteExamples first = read.OfType<SiteExamples>().First();
        ExampleSet none = first.Test.Subset([]);
        SiteExamples[] sites = [.. read.Select(site => site ?? new([none], none, [none], first.ClassNames))];
        ExampleSet[] train = [.. sites.Select(site => site.Train[0])], test = [.. sites.Select(site => site.Test)];
        if (train.DistinctBy(own => (own.FeatureCount, own.ClassCount)).Count() > 1)
        {
            throw new AgreementException("the sites' data give different numbers of features or classes, and the run "
                + "cannot agree on them. State them in data.schema.");
        }

        // A site without data.csv.group has one group for each row.
        static int[] Number(ExampleSet rows) => [.. Enumerable.Range(0, rows.Count)];
        bool hasGroups = sites.Any(site => site.Groups is not null);
        int[][] testGroups = [.. sites.Select(site => site.HeldOutGroups?.Pooled ?? Number(site.Test))];
        int[] pooledGroups = [.. testGroups.SelectMany((groups, site) => groups.Select(group => (group * sites.Length) + site))];
        (string Name, TableExamples Rows)[] tables =
            [.. from site in names.Zip(sites) where site.Second is TableExamples select (site.First, (TableExamples)site.Second)];
        return new TableExamples(train, SiteSets.Pool(test), test, first.ClassNames)
        {
            Schema = first.Schema,
            Names = names,
            OwnRows = [.. tables.SelectMany(site => site.Rows.OwnRows.Select(rows => rows with { Site = site.Name }))],
            CopiedTables = [.. tables.Where(site => site.Rows.CopiedTables.Count > 0).Select(site => site.Name)],
            SeriesColumn = tables.Select(site => site.Rows.SeriesColumn).FirstOrDefault(column => column is not null),
            Warnings = RowWarnings.Join(tables.Select(site => site.Rows.Warnings)),
            FileWarnings = [.. sites.SelectMany((site, number) => site.FileWarnings.Select(text => $"{names[number]}: {text}"))],
            Sliver = sites.Select(site => site.Sliver).FirstOrDefault(shades => shades is not null),
            TestKeys = [.. test.SelectMany((rows, site) => Enumerable.Repeat(names[site], rows.Count))],
            Groups = hasGroups ? [.. sites.Select(site => site.Groups?[0] ?? Number(site.Train[0]))] : null,
            HeldOutGroups = hasGroups ? (pooledGroups, testGroups) : null,
            Notes = [.. sites.SelectMany((site, number) => site.Notes.Select(note => $"{names[number]}: {note.Trim()}"))],
        };
    }
}
