namespace FedActors.Computations.Agreement;

/// <summary>Combines the sites' missing-value markers into one list for the run.</summary>
internal static class MissingUnion
{
    /// <summary>Returns the markers for missing values that predictions must recognise, or null if there are none.</summary>
    public static IReadOnlyList<string>? ListForStudy(
        IReadOnlyList<(string Site, SiteTable Table)> sites, IEnumerable<StudyColumn> columns) =>
        Of(sites, columns.SelectMany(column => column.Levels ?? []), []) is [_, ..] words ? words : null;

    /// <summary>
    /// Returns every site's missing-value markers, except those that are a real value at some site. The built-in markers also
    /// apply unless all sites disable them.
    /// </summary>
    /// <param name="values">The levels and classes of all sites.</param>
    /// <param name="notes">Receives a note if markers are applied to a site that did not declare them.</param>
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
            notes.Add(
                "missing-value markers declared by other sites "
                + $"({string.Join(", ", words.Take(5).Select(word => $"\"{word}\""))}) also apply at "
                + $"{string.Join(", ", silent.Take(5))}{(silent.Length > 5 ? ", ..." : "")}; a site's own data.csv.missing "
                + "takes precedence");
        }

        return sites.All(each => each.Table.MissingWords?.Contains("") == true) ? ["", .. words] : words;
    }
}
