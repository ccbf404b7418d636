namespace FedActors.Computations.Agreement;

/// <summary>A group of sites that are connected, directly or indirectly, by shared levels of a category.</summary>
/// <param name="Words">The levels of all sites in the group, with one spelling per level.</param>
internal sealed record CategoryClusters(IReadOnlyList<string> Sites, IReadOnlyList<string> Words)
{
    /// <summary>
    /// Groups the sites. More than one group usually means that the sites use different names for the same levels.
    /// </summary>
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

        return [.. found.Select(cluster => new CategoryClusters(
            [.. cluster.Sites.Select(site => site.Site)], [.. cluster.Sites.SelectMany(site => site.Words).DistinctBy(CategoryKey.Of)]))];
    }
}
