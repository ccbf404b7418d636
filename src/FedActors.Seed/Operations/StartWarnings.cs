namespace FedActors.Seed.Operations;

/// <summary>
/// Compares a new run with what the seed node knows about the sites. The findings are only warnings, because sites can join and
/// change their data at any time.
/// </summary>
internal static class StartWarnings
{
    public static IEnumerable<string> Of(FederationOptions run, SiteDirectory sites)
    {
        SiteRoster roster = sites.Roster();
        foreach (string site in run.RequiredSites.Where(site => !sites.HasConnected(site)))
        {
            yield return $"no site named {site} has ever connected, so the run will wait for it.{Suggest(site, roster.Valid)}";
        }

        if (run.Run.Sites is [] && PlannedRun.CountSitesMin(run, run.Run, hasRounds: false) is var needed
            && needed > roster.Valid.Count())
        {
            string revoked = roster.Revoked.Count == 0
                ? "" : $" Revoked: {string.Join(", ", roster.Revoked.Order(StringComparer.Ordinal))}.";
            yield return $"the run needs {Figures.Count(needed, "site")}{(run.Run.Encryption is null ? "" : " for its quorum and masks")}, "
                + $"but the seed node knows {roster.Valid.Count()}, so the run will wait for more.{revoked}";
        }
    }

    public static string Suggest(string name, IEnumerable<string> known) =>
        Wording.Nearest(name, known) is { } near && near != name ? $" Did you mean {near}?" : "";
}
