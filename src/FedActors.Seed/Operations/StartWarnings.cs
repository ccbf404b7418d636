namespace FedActors.Seed.Operations;

/// <summary>
/// Compares a new run with what the seed node knows about the sites. The findings are only warnings, because sites can join and
/// change their data at any time.
/// </summary>
internal static class StartWarnings
{
    public static IEnumerable<string> Of(FederationOptions run, SiteDirectory sites, bool usesOtherRuns = true)
    {
        SiteRoster roster = sites.Roster();
        foreach (string site in run.RequiredSites.Where(site => !sites.HasConnected(site)))
        {
            yield return $"no site named {site} has ever connected, so the run will wait for it.{Suggest(site, roster.Valid)}";
        }

        if (run.Run.Sites is [] && new PlannedRun(run).SitesMin(Steering.None, hasRounds: false) is var needed
            && needed > roster.Valid.Count())
        {
            string revoked = roster.Revoked.Count == 0
                ? "" : $" Revoked: {string.Join(", ", roster.Revoked.Order(StringComparer.Ordinal))}.";
            yield return $"the run needs {Figures.Count(needed, "site")}{(run.Run.Encryption is null ? "" : " for its quorum and masks")}, "
                + $"but the seed node knows {roster.Valid.Count()}, so the run will wait for more.{revoked}";
        }

        if (!usesOtherRuns)
        {
            yield break;
        }

        (ILookup<string, string> known, DataRequest data) = (sites.Columns(), run.Data.RequestForSites);
        foreach (string leak in data.LeakWarnings())
        {
            yield return leak;
        }

        if (data.Set is { } set && known.Count > 0 && !known.Contains(set))
        {
            yield return $"no earlier run has used a data set named {set}.{Suggest(set, known.Select(each => each.Key))}";
        }

        // Sites disclose only the columns that a run uses, so an unknown name is doubtful only if it resembles a known one.
        string[] columns = [.. known[data.Set ?? SiteRequest.DefaultDataSet]];
        string[] used = [.. data.Columns.Append(data.Label).OfType<string>()
            .Union(run is StudyOptions study ? InstalledMethods.NeedsOf(study).Columns : [])];
        foreach (string name in used.Take(200)
            .Where(name => !DataRequest.Names([.. columns, .. data.Derive?.Keys ?? [], Study.SiteColumn], name)))
        {
            if (Suggest(name, columns.Except(used)) is { Length: > 0 } suggestion)
            {
                yield return $"no site has reported a column named {name}.{suggestion}";
            }
        }
    }

    private static string Suggest(string name, IEnumerable<string> known) =>
        Wording.Nearest(name, known) is { } near && near != name ? $" Did you mean {near}?" : "";
}
