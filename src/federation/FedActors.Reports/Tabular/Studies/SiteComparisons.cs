namespace FedActors.Reports.Tabular.Studies;

/// <summary>
/// Formats each site's private comparison of the federated model with a model trained only on that site's data. Only a
/// single-process run or <c>up</c> can show all comparisons together.
/// </summary>
internal static class SiteComparisons
{
    private const int SitesShownMax = 40, BriefSitesMax = 6;

    public static IEnumerable<string> Lines(IEnumerable<SiteComparison> all) =>
        all.GroupBy(each => each.Result.Name).SelectMany(sites => LinesOf([.. sites]));

    /// <summary>Returns the main score at each of a few sites, the recommended models and the warnings.</summary>
    public static IEnumerable<string> Summarise(IReadOnlyList<SiteComparison> sites)
    {
        if (sites is []
            || sites.Any(site => site.Result is { Name: not TestComparison.Name } or { Assessment.Earlier: not null }))
        {
            return Lines(sites);
        }

        ResultTable? first = sites.Count <= BriefSitesMax ? sites.SelectMany(ListScores).FirstOrDefault() : null;
        IEnumerable<string[]> rows =
            from site in sites
            from row in ListScores(site).SelectMany(table => table.Rows).Take(1)
            select row.Prepend(site.Site).ToArray();
        string[] advice =
        [
            .. from site in sites
               where site.Result.Assessment is not null && !IsUnscoredBlend(site)
               group site.Site by site.Result.Assessment!.Recommended into same
               select $"Use the {SettingType.Kebab(same.Key)} model at {NameSites(same, BriefSitesMax)}.",
        ];
        string[] methods = [.. GroupRemarks(sites, site => [site.Method], BriefSitesMax)];
        return
        [
            "",
            GetHeading(hasScores: first is not null),
            .. first is null ? [] : StudyText.Table([["Site", .. first.Header], .. rows]),
            .. advice is [] ? [] : StudyText.Paragraph(string.Join(' ', advice)),
            .. first is null && advice is [] ? methods : [],
            .. GroupRemarks(sites, site => site.Warnings ?? [], BriefSitesMax),
        ];
    }

    private static bool IsUnscoredBlend(SiteComparison site) =>
        site.Result is { Assessment.Recommended: SiteModelKind.Combined, Tables: null };

    private static string GetHeading(bool hasScores) =>
        hasScores ? "Was it worth joining? The models on each site's test rows:" : "Was it worth joining?";

    private static string NameSites(IEnumerable<string> names, int namedMax) =>
        names.Count() is var count && count > namedMax ? $"{count} sites" : string.Join(", ", names);

    private static IEnumerable<string> GroupRemarks(
        IEnumerable<SiteComparison> sites, Func<AnalysisResult, IEnumerable<string?>> list, int namedMax) =>
        sites.SelectMany(site => list(site.Result).OfType<string>().Select(text => (site.Site, Text: text)))
            .GroupBy(line => line.Text, line => line.Site)
            .SelectMany(same => StudyText.Paragraph($"{NameSites(same, namedMax)}: {same.Key}"));

    /// <summary>Leaves out the table of a site's earlier model, which has other columns.</summary>
    private static IEnumerable<ResultTable> ListScores(SiteComparison site) =>
        (site.Result.Tables ?? []).SkipLast(site.Result.Assessment?.Earlier?.Rows > 0 ? 1 : 0);

    private static IEnumerable<string> LinesOf(SiteComparison[] sites)
    {
        string[][] rows =
            [.. sites.Take(SitesShownMax).SelectMany(site => ListScores(site).SelectMany(table => table.Rows)
            .Select((row, at) => row.Prepend(at == 0 ? site.Site : "").ToArray()))];
        ResultTable? first = sites.SelectMany(ListScores).FirstOrDefault();
        return
        [
            "",
            sites[0].Result.Name == TestComparison.Name
                ? GetHeading(hasScores: first is not null)
                : $"{sites[0].Result.Title} ({sites[0].Result.Name}; on a cluster, each site sees only its own comparison)",
            .. first is null ? [] : StudyText.Table([["Site", .. first.Header], .. rows]),
            .. GroupRemarks(sites, site => [site.Method, .. site.Warnings ?? []], SitesShownMax),
        ];
    }
}
