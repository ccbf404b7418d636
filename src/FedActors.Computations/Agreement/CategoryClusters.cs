namespace FedActors.Computations.Agreement;

/// <summary>Sites by the words that they use: those that share one, even by way of others, are together.</summary>
/// <param name="Words">All their words, each in one spelling.</param>
internal sealed record CategoryClusters(IReadOnlyList<string> Sites, IReadOnlyList<string> Words)
{
    /// <summary>Two or more of these say, mostly, the same in other words.</summary>
    /// <param name="sites">What each site has; those without words belong nowhere.</param>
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
