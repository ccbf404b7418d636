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

    private static IEnumerable<string> LinesOf(SiteComparison[] sites)
    {
        string[][] rows =
            [.. sites.Take(SitesShownMax).SelectMany(site => (site.Result.Tables ?? []).SelectMany(table => table.Rows)
            .Select((row, at) => row.Prepend(at == 0 ? site.Site : "").ToArray()))];
        ResultTable? first = sites.SelectMany(site => site.Result.Tables ?? []).FirstOrDefault();
        string Named(IEnumerable<string> names) =>
            names.Count() is > SitesShownMax and var count ? $"{count} sites" : string.Join(", ", names);
        return
        [
            "",
            sites[0].Result.Name == TestComparison.Name
                ? "Was it worth joining? The federated model and each site's own model, on that site's test rows:"
                : $"{sites[0].Result.Title} ({sites[0].Result.Name}; on a cluster, each site sees only its own comparison)",
            .. first is null ? [] : StudyText.Table([["Site", .. first.Header], .. rows]),
            .. sites.SelectMany(site =>
                (site.Result.Warnings ?? []).Prepend(site.Result.Method).OfType<string>().Select(text => (site.Site, text)))
                .GroupBy(line => line.text, line => line.Site)
                    .SelectMany(same => StudyText.Paragraph($"{Named(same)}: {same.Key}")),
        ];
    }
}
