namespace FedActors.Learning.Tabular;

/// <summary>Suggests which option to set if a file's column names or levels differ from the model's.</summary>
internal sealed class ColumnAdvice(Table table)
{
    private const int WordsMax = 10;

    /// <summary>Creates the error for a file that lacks a column which the model needs.</summary>
    public MalformedInputException MissingFeature(string name) => Missing(name,
        Wording.Nearest(name, table.Layout.Names) is { } nearest ? $"Did you mean \"{nearest}\"? If so, "
            + $"{HowToName(nearest, name)}." : $"If the column has another name in this file, {HowToName("NAME", name)}.");

    /// <summary>Creates the error for a file that lacks a column requested with <c>--keep</c>.</summary>
    public MalformedInputException MissingKept(string name)
    {
        string key = Wording.Key(name);
        return Missing(name, (table.Layout.Names.FirstOrDefault(known => Wording.Key(known).Split(' ').Contains(key)) ?? Wording.Nearest(name, table.Layout.Names)) is { } near
            ? $"Did you mean \"{near}\"? If so, use --keep "
                + $"{(!ArePlain(near) ? "with this name" : near.Contains(' ', StringComparison.Ordinal) ? $"'{near}'" : near)}." :
                    "Specify one of these columns in --keep.");
    }

    /// <summary>
    /// Returns instructions for mapping the file's values to the model's levels. No specific mapping is suggested, because only
    /// the user knows the correct one.
    /// </summary>
    public static string HowToMap(string column, IReadOnlyList<string> found, IReadOnlyList<string> known)
    {
        string words = string.Join(" or ", known.Take(WordsMax).Select(word => $"\"{word}\"")) + (known.Count > WordsMax ?
            $" or another of the model's {known.Count} levels" : "");
        return ArePlain([column, .. found])
            ? "map them: --set "
                + $"'data.csv.spellings={{\"{column}\"={{{string.Join(", ", found.Select(word => $"\"{word}\"=..."))}}}}}', "
                + $"replacing the dots with {words}"
            : $"map them to {words} with data.csv.spellings";
    }

    private static string HowToName(string found, string meant) => ArePlain(found, meant) ?
        $"map it: --set 'data.csv.spellings={{\"{found}\"=\"{meant}\"}}'" :
        "map it with data.csv.spellings";

    /// <summary>Whether the values can be pasted into a command: none is truncated or contains shell metacharacters.</summary>
    private static bool ArePlain(params string[] words) =>
        words.All(word => !word.EndsWith("...", StringComparison.Ordinal) && word.All(letter => char.IsLetterOrDigit(letter) || letter is ' ' or '_' or '-' or '.'));

    private MalformedInputException Missing(string name, string advice) => new(table.Profile.Source,
        $"there is no column \"{name}\"; the file has {Quote.List(table.Layout.Names)}. {advice}{table.Profile.EncodingHint}");
}
