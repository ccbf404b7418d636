namespace FedActors.Simulation.Tabular;

/// <summary>
/// A simulated model has all sites' classes and categories from the start. This class finds the late sites for which a cluster
/// with default policies would not grow its model.
/// </summary>
internal static class LateWords
{
    public static IEnumerable<Finding> Find(Scenario scenario)
    {
        (FederationOptions run, FederatedTask task) = (scenario.Options, scenario.Federated);
        bool hasWords = run.Data.IsTable || run.Data.Source == DataSource.Pictures || run.ReadsSiteData;
        if (task.Card.Schema is not { } whole || !hasWords)
        {
            yield break;
        }

        // The run begins when enough sites have arrived.
        TimeSpan[] joins = [.. Enumerable.Range(0, task.Centres).Select(site => FindArrival(scenario.Cluster, site))];
        TimeSpan begins = joins.Order().Take(Math.Max(scenario.Run.FirstMembers, scenario.Run.UploadsMin)).LastOrDefault();
        ILookup<bool, int> isLate = Enumerable.Range(0, task.Centres).ToLookup(site => joins[site] > begins);
        if (!isLate[true].Any() || run.Data.Schema is { IsPart: false })
        {
            yield break;
        }

        HashSet<NewWord> early = [.. isLate[false].SelectMany(site => ListWords(task, whole, site))];
        early.UnionWith((run.Data.Schema?.Label.Classes ?? []).Select(word => new NewWord(word)));
        Schema first = whole.ChangeWords((column, words) => [.. words.Where(word => early.Contains(new NewWord(word, column)))]);
        var rules = new GrowthRules(run with { Data = run.Data with { AgreedSchema = first } }, first, last: null);
        foreach (int site in isLate[true])
        {
            var offer = new WordOffer([.. ListWords(task, whole, site).Where(early.Add)])
            {
                LacksPermission = run.Run.Encryption is { FollowsQuorum: false },
            };
            string name = scenario.NameOf(site) ?? task.SiteNames?[site] ?? $"site {site}";
            if (offer.NewWords.Count > 0 && rules.Decide(name, offer).Refusal is { } refusal)
            {
                yield return new Finding.GrowthAssumed(name, refusal.Reason, refusal.Advice);
            }
        }
    }

    private static TimeSpan FindArrival(ClusterOptions cluster, int site) =>
        cluster.Membership is { } late && site >= late.Initial ? late.JoinsFrom
            : cluster.Devices.Sites.GetValueOrDefault(site)?.Machine.Joins ?? TimeSpan.Zero;

    /// <summary>Returns the words that reach the default disclosure threshold in a site's training rows.</summary>
    private static IEnumerable<NewWord> ListWords(FederatedTask task, Schema schema, int site)
    {
        List<(NewWord Word, long Rows)> counts =
            [.. schema.Label.Classes.Select(word => new NewWord(word)).Zip(task.ExamplesPerClassOf(new ClientId(site)) ?? [])];
        if (TableFolds.Find(task.Inputs)?.Examples.Train[site] is { } rows)
        {
            long CountRows(int feature) =>
                Enumerable.Range(0, rows.Count).Count(row => rows.Features[(row * rows.FeatureCount) + feature] != 0);
            int first = 0;
            foreach (SchemaColumn column in schema.Columns)
            {
                counts.AddRange(column.Categories.Select((word, i) => (new NewWord(word, column.Name), CountRows(first + i))));
                first += column.Width;
            }
        }

        return counts.Where(count => count.Rows >= DataSetRules.CellMinDefault).Select(count => count.Word);
    }
}
