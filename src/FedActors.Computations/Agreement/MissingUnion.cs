namespace FedActors.Computations.Agreement;

/// <summary>Finds what stands for a missing value in a run from what its sites say.</summary>
internal static class MissingUnion
{
    /// <summary>What any site names, unless it is a value elsewhere. The usual words count beside them, except where all sites say that they do not.</summary>
    /// <param name="values">The categories and classes of all sites.</param>
    /// <param name="notes">Is told what a site has not said itself.</param>
    public static IReadOnlyList<string> Of(IReadOnlyList<(string Site, SiteTable Table)> sites, IEnumerable<string> values, List<string> notes)
    {
        if (sites.All(each => each.Table.MissingWords is null))
        {
            return [];
        }

        HashSet<string> known = [.. values.Select(CategoryKey.Of)];
        string[] words = [.. sites.SelectMany(each => each.Table.MissingWords ?? []).Where(word => word.Length > 0 && !known.Contains(CategoryKey.Of(word))).Distinct(StringComparer.OrdinalIgnoreCase)];
        string[] silent = [.. sites.Where(each => each.Table.MissingWords is null).Select(each => each.Site)];
        if (words.Length > 0 && silent.Length > 0)
        {
            notes.Add($"{string.Join(", ", words.Take(5).Select(word => $"\"{word}\""))} also counts as missing at {string.Join(", ", silent.Take(5))}{(silent.Length > 5 ? ", ..." : "")}, because other sites say so; data.csv.missing of a site goes before");
        }

        return sites.All(each => each.Table.MissingWords?.Contains("") == true) ? ["", .. words] : words;
    }
}
