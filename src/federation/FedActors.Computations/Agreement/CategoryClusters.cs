namespace FedActors.Computations.Agreement;

/// <summary>A group of sites that are connected, directly or indirectly, by shared levels of a category.</summary>
/// <param name="Words">The levels of all sites in the group, with one spelling per level.</param>
internal sealed record CategoryClusters(IReadOnlyList<string> Sites, IReadOnlyList<string> Words)
{
    /// <summary>The number of levels that only one of the sites has.</summary>
    private int OwnWords { get; init; }

    /// <summary>
    /// Whether groups without a common level probably name the same levels differently, as with m and f beside male and female.
    /// Otherwise the levels belong to the sites, as a hospital's name, its state or the towns around it do.
    /// </summary>
    public static bool SeemRespelt(IReadOnlyList<CategoryClusters> clusters)
    {
        // A single level says nothing of the rows. It describes the site.
        CategoryClusters[] varied = [.. clusters.Where(cluster => cluster.Words.Count > 1)];
        if (varied.Length < 2)
        {
            return false;
        }

        // Sites that have only a few of their levels in common, such as a frequent name of a town, do not agree on a list.
        int sites = clusters.Sum(cluster => cluster.Sites.Count);
        bool mostAgree = varied.Any(cluster => 2 * cluster.Sites.Count > sites && 2 * cluster.OwnWords <= cluster.Words.Count);
        (int fewest, int most) = (varied.Min(cluster => cluster.Words.Count), varied.Max(cluster => cluster.Words.Count));

        // Only two answers have so many usual spellings that three groups of sites can each choose another. A group with one
        // level of its own has no such pair.
        bool canBePaired = varied.Length == 2 ? most - fewest <= 1 : most == 2;
        return mostAgree || (canBePaired && varied.Length == clusters.Count);
    }

    /// <summary>Groups the sites.</summary>
    /// <param name="sites">The levels of each site. Sites without levels are not assigned to any group.</param>
    public static IReadOnlyList<CategoryClusters> Of(IEnumerable<(string Site, IReadOnlyList<string> Words)> sites)
    {
        var found = new List<(List<(string Site, IReadOnlyList<string> Words)> Sites, HashSet<string> Keys)>();
        foreach ((string Site, IReadOnlyList<string> Words) site in sites.Where(each => each.Words.Count > 0))
        {
            HashSet<string> keys = [.. site.Words.Select(CategoryKey.Of)];
            List<(string, IReadOnlyList<string>)> together = [site];
            foreach ((List<(string, IReadOnlyList<string>)> others, HashSet<string> known) in found.Where(cluster => cluster.Keys.Overlaps(keys)).ToArray())
            {
                together.InsertRange(0, others);
                keys.UnionWith(known);
                found.RemoveAll(cluster => ReferenceEquals(cluster.Keys, known));
            }

            found.Add((together, keys));
        }

        return [.. found.Select(cluster => Unite(cluster.Sites))];
    }

    private static CategoryClusters Unite(List<(string Site, IReadOnlyList<string> Words)> sites)
    {
        string[] words = [.. sites.SelectMany(site => site.Words.DistinctBy(CategoryKey.Of))];
        return new([.. sites.Select(site => site.Site)], [.. words.DistinctBy(CategoryKey.Of)])
        {
            OwnWords = words.CountBy(CategoryKey.Of).Count(level => level.Value == 1),
        };
    }
}
