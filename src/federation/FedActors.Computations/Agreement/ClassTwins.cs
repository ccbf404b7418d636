namespace FedActors.Computations.Agreement;

/// <summary>
/// Two classes that never occur at the same site and appear to be used interchangeably. They are probably two names for one
/// class.
/// </summary>
/// <param name="Usual">The class name that is used by more sites, together with the sites that use it.</param>
internal sealed record ClassTwins((string Word, CategoryClusters Found) Usual, (string Word, CategoryClusters Found) Other)
{
    /// <summary>Returns the first pair of probable synonyms, or null if the sites merely lack examples of some classes.</summary>
    /// <param name="sites">The classes of each site. Sites without classes are ignored.</param>
    public static ClassTwins? Of(IEnumerable<(string Site, IReadOnlyList<string> Words)> sites)
    {
        Told[] told = [.. sites.Where(each => each.Words.Count > 0).Select(each => new Told(each.Site, each.Words, [.. each.Words.Select(CategoryKey.Of)]))];
        bool haveAsMany = told.Select(each => each.Keys.Count).Distinct().Count() == 1;
        (string Word, Told[] Sites)[] partial = [.. told.SelectMany(each => each.Words).DistinctBy(CategoryKey.Of)
            .Select(word => (word, told.Where(each => each.Keys.Contains(CategoryKey.Of(word))).ToArray())).Where(found => found.Item2.Length < told.Length)];
        for (int i = 0; i < partial.Length; i++)
        {
            for (int j = i + 1; j < partial.Length; j++)
            {
                if (AreTwins(partial[i], partial[j], haveAsMany))
                {
                    (int usual, int other) = partial[j].Sites.Length > partial[i].Sites.Length ? (j, i) : (i, j);
                    return new ClassTwins(Found(partial[usual]), Found(partial[other]));
                }
            }
        }

        return null;
    }

    private static bool AreTwins((string Word, Told[] Sites) one, (string Word, Told[] Sites) other, bool haveAsMany)
    {
        string[] pair = [CategoryKey.Of(one.Word), CategoryKey.Of(other.Word)];
        if (one.Sites.Any(site => site.Keys.Contains(pair[1])) || !(haveAsMany || Wording.AreAlike(one.Word, other.Word)))
        {
            return false;
        }

        // Two classes with similar names are reported even if one of the sites also lacks other classes.
        HashSet<string> besideOne = [.. one.Sites.SelectMany(site => site.Keys).Except(pair)], besideOther = [.. other.Sites.SelectMany(site => site.Keys).Except(pair)];
        bool areSpecialised = besideOne.All(word => GenericClassNames.SaysNone(word) || GenericClassNames.NamesOne(word)) && GenericClassNames.NamesOne(one.Word) && GenericClassNames.NamesOne(other.Word);
        return (Wording.AreAlike(one.Word, other.Word) && (besideOne.IsSubsetOf(besideOther) || besideOther.IsSubsetOf(besideOne)))
            || (haveAsMany && !areSpecialised && besideOne.SetEquals(besideOther) && one.Sites.Concat(other.Sites).All(site => site.Keys.Count == besideOne.Count + 1));
    }

    private static (string Word, CategoryClusters Found) Found((string Word, Told[] Sites) one) =>
        (one.Word, new CategoryClusters([.. one.Sites.Select(site => site.Site)], [.. one.Sites.SelectMany(site => site.Words).DistinctBy(CategoryKey.Of)]));

    private sealed record Told(string Site, IReadOnlyList<string> Words, HashSet<string> Keys);
}
