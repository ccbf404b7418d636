namespace FedActors.Hocon.Reading;

/// <summary>Helpers for names in error messages: spelling suggestions, and the kebab-case names of enum members.</summary>
internal static class Names
{
    /// <summary>Returns the allowed name that the user most likely meant, or null if none is close.</summary>
    public static string? Nearest(string found, IEnumerable<string> allowed)
    {
        // Skip very long names: they are not typing errors, and computing their edit distance would need a large table.
        if (found.Length > 64)
            return null;
        var limit = Math.Max(1, found.Length / 3);
        return allowed
            .Select(name => (name, distance: found.Length > 2 && name.StartsWith(found, StringComparison.Ordinal) ? 1 : Distance(Plain(found), Plain(name))))
            .Where(c => c.distance <= limit)
            .OrderBy(c => c.distance)
            .ThenBy(c => c.name.StartsWith(found, StringComparison.Ordinal) ? c.name.Length : 0)
            .ThenBy(c => c.name, StringComparer.Ordinal)
            .Select(c => c.name)
            .FirstOrDefault();
    }

    /// <summary>
    /// Like <see cref="Nearest"/>, for a setting or a choice. These call a site a centre, which users rarely guess.
    /// </summary>
    public static string? NearestSetting(string found, IReadOnlyCollection<string> allowed)
    {
        static string Respell(string word) => word switch
        {
            "site" or "node" or "client" or "center" => "centre",
            "sites" or "nodes" or "clients" or "centers" => "centres",
            _ => word,
        };
        var respelt = string.Join('-', Plain(found).Split('-').Select(Respell));
        return allowed.FirstOrDefault(name => name == respelt) ?? Nearest(found, allowed) ?? Nearest(respelt, allowed)
            ?? allowed.FirstOrDefault(name => name.EndsWith($"-{respelt}", StringComparison.Ordinal));
    }

    /// <summary>Converts <c>TrimmedMean</c> to <c>trimmed-mean</c>.</summary>
    public static string Kebab(string member)
    {
        var text = new StringBuilder();
        for (var i = 0; i < member.Length; i++)
        {
            var startsWord = char.IsUpper(member[i])
                && i > 0
                && (!char.IsUpper(member[i - 1]) || (i + 1 < member.Length && char.IsLower(member[i + 1])));
            if (startsWord)
                text.Append('-');
            text.Append(char.ToLowerInvariant(member[i]));
        }

        return text.ToString();
    }

    private static string Plain(string name) => name.ToLowerInvariant().Replace('_', '-');

    /// <summary>
    /// Returns the edit distance, counting insertions, deletions, substitutions and swaps of adjacent characters.
    /// </summary>
    public static int Distance(string a, string b)
    {
        var rows = new int[a.Length + 1, b.Length + 1];
        for (var i = 0; i <= a.Length; i++)
            rows[i, 0] = i;
        for (var j = 0; j <= b.Length; j++)
            rows[0, j] = j;
        for (var i = 1; i <= a.Length; i++)
        {
            for (var j = 1; j <= b.Length; j++)
            {
                var replaced = rows[i - 1, j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
                rows[i, j] = Math.Min(replaced, 1 + Math.Min(rows[i - 1, j], rows[i, j - 1]));
                if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
                    rows[i, j] = Math.Min(rows[i, j], rows[i - 2, j - 2] + 1);
            }
        }

        return rows[a.Length, b.Length];
    }
}
