namespace FedActors.Seed.Tabular.Results;

/// <summary>Compares a new run's columns with those that the sites have reported in earlier runs.</summary>
internal static class ColumnWarnings
{
    /// <param name="analysed">The columns that the run's analyses name.</param>
    public static IEnumerable<string> List(FederationOptions run, SiteDirectory sites, IEnumerable<string> analysed)
    {
        (ILookup<string, string> known, DataRequest data) = (sites.Columns(), run.Data.RequestForSites);
        foreach (string leak in data.LeakWarnings())
        {
            yield return leak;
        }

        if (data.Set is { } set && known.Count > 0 && !known.Contains(set))
        {
            string suggestion = StartWarnings.Suggest(set, known.Select(each => each.Key));
            yield return $"no earlier run has used a data set named {set}.{suggestion}";
        }

        // Sites disclose only the columns that a run uses, so an unknown name is doubtful only if it resembles a known one.
        string[] columns = [.. known[data.Set ?? SiteRequest.DefaultDataSet]];
        string[] used = [.. data.Columns.Append(data.Label).OfType<string>().Union(analysed)];
        foreach (string name in used.Take(200)
            .Where(name => !DataRequest.Names([.. columns, .. data.Derive?.Keys ?? [], Study.SiteColumn], name)))
        {
            if (StartWarnings.Suggest(name, columns.Except(used)) is { Length: > 0 } suggestion)
            {
                yield return $"no site has reported a column named {name}.{suggestion}";
            }
        }
    }
}
