namespace FedActors.Analyses.Tests;

/// <summary>
/// Made-up patients at three sites, with heavy ties, times of 0, a site without events and a badly scaled column.
/// </summary>
/// <remarks>
/// In R: <c>i = 0:119; site = letters[i %% 3 + 1]; arm = ifelse(i %% 7 &lt; 3, "new", "old"); age = 40 + (i * 37) %% 41;
/// stamp = 1e9 + (i * 11) %% 13; time = ((i * 29) %% 17 + (80 - age) %/% 8) %/% 2 / 2; event = site != "c" &amp; i %% 5 != 0</c>.
/// </remarks>
internal static class SmallTrial
{
    public static List<Dictionary<string, string>> Rows(params (string Column, Func<int, object> Value)[] changes)
    {
        (string Column, Func<int, object> Value)[] columns =
        [
            ("site", i => "abc"[i % 3]), ("arm", i => i % 7 < 3 ? "new" : "old"), ("age", i => Age(i)),
                ("stamp", i => 1_000_000_000 + (i * 11 % 13)),
            ("time", i => ((i * 29 % 17) + ((80 - Age(i)) / 8)) / 2 / 2.0), ("event", i => i % 3 != 2 && i % 5 != 0 ? 1 : 0),
        ];
        return [.. Enumerable.Range(0, 120).Select(i =>
            changes.Concat(columns).DistinctBy(each => each.Column)
                .ToDictionary(each => each.Column, each => $"{each.Value(i)}"))];
    }

    /// <summary>The cohort with other permissions at every site.</summary>
    public static Cohort Permitting(this Cohort cohort, SitePermissions permissions) => cohort with
    {
        Sites = [.. cohort.Sites.Select(site => new SiteData(
            site.Rows, cohort.Study.Columns.ToDictionary(column => column.Name, column => site[column.Name].ToArray()))
        {
            Site = site.Site, CellMin = site.CellMin, IsMasked = site.IsMasked, Permissions = permissions,
        })],
    };

    private static int Age(int i) => 40 + (i * 37 % 41);
}
