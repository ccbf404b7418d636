namespace FedActors.Reports.Studies;

/// <summary>
/// Formats each site's private comparison of the federated model with a model trained only on that site's data. Only a
/// single-process run or <c>up</c> can show all comparisons together.
/// </summary>
internal static class SiteComparisons
{
    private const int SitesShownMax = 40;

    public static IEnumerable<string> Lines(IEnumerable<SiteComparison> all) =>
        all.GroupBy(each => each.Result.Name).SelectMany(sites => LinesOf([.. sites]));

    /// <summary>Leaves out the table of a site's earlier model, which has other columns.</summary>
    private static IEnumerable<ResultTable> ListScores(SiteComparison site) =>
        (site.Result.Tables ?? []).SkipLast(site.Result.Assessment?.Earlier?.Rows > 0 ? 1 : 0);

    private static IEnumerable<string> LinesOf(SiteComparison[] sites)
    {
        string[][] rows =
            [.. sites.Take(SitesShownMax).SelectMany(site => ListScores(site).SelectMany(table => table.Rows)
            .Select((row, at) => row.Prepend(at == 0 ? site.Site : "").ToArray()))];
        ResultTable? first = sites.SelectMany(ListScores).FirstOrDefault();
        string Named(IEnumerable<string> names) =>
            names.Count() is > SitesShownMax and var count ? $"{count} sites" : string.Join(", ", names);
        return
        [
            "",
            sites[0].Result.Name == TestComparison.Name
                ? "Was it worth joining? The models on each site's test rows:"
                : $"{sites[0].Result.Title} ({sites[0].Result.Name}; on a cluster, each site sees only its own comparison)",
            .. first is null ? [] : StudyText.Table([["Site", .. first.Header], .. rows]),
            .. sites.SelectMany(site =>
                (site.Result.Warnings ?? []).Prepend(site.Result.Method).OfType<string>().Select(text => (site.Site, text)))
                .GroupBy(line => line.text, line => line.Site)
                    .SelectMany(same => StudyText.Paragraph($"{Named(same)}: {same.Key}")),
        ];
    }
}
