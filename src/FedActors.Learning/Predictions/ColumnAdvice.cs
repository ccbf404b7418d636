namespace FedActors.Learning.Predictions;

/// <summary>Says which option to set if the file has other words than the model.</summary>
internal sealed class ColumnAdvice(Table table)
{
    private const int WordsMax = 10;

    /// <summary>The error for a file that lacks a column of the model.</summary>
    public MalformedInputException MissingFeature(string name) => Missing(name,
        Wording.Nearest(name, table.Layout.Names) is { } nearest ? $"Is it \"{nearest}\"? Then {HowToName(nearest, name)}." : $"If it has another name there, {HowToName("NAME", name)}.");

    /// <summary>The error for a file that lacks a column that is wanted beside the answers.</summary>
    public MalformedInputException MissingKept(string name)
    {
        string key = Wording.Key(name);
        return Missing(name, (table.Layout.Names.FirstOrDefault(known => Wording.Key(known).Split(' ').Contains(key)) ?? Wording.Nearest(name, table.Layout.Names)) is { } near
            ? $"Is it \"{near}\"? Then say so: --keep {(!ArePlain(near) ? "with this name" : near.Contains(' ', StringComparison.Ordinal) ? $"'{near}'" : near)}." : "Name one of these in --keep.");
    }

    /// <summary>How to say which of the model's words the file's words mean. Only people know, so that no pair is proposed.</summary>
    public static string HowToMap(string column, IReadOnlyList<string> found, IReadOnlyList<string> known)
    {
        string words = string.Join(" or ", known.Take(WordsMax).Select(word => $"\"{word}\"")) + (known.Count > WordsMax ? $" or another of the model's {known.Count} words" : "");
        return ArePlain([column, .. found])
            ? $"say which is which: --set 'data.csv.spellings={{\"{column}\"={{{string.Join(", ", found.Select(word => $"\"{word}\"=..."))}}}}}' with {words} in the place of the dots"
            : $"say in data.csv.spellings which of them is {words}";
    }

    private static string HowToName(string found, string meant) => ArePlain(found, meant) ? $"say so: --set 'data.csv.spellings={{\"{found}\"=\"{meant}\"}}'" : "say so in data.csv.spellings";

    /// <summary>Whether words can be pasted: none is cut short, or has characters that a shell may take for its own.</summary>
    private static bool ArePlain(params string[] words) =>
        words.All(word => !word.EndsWith("...", StringComparison.Ordinal) && word.All(letter => char.IsLetterOrDigit(letter) || letter is ' ' or '_' or '-' or '.'));

    private MalformedInputException Missing(string name, string advice) => new(table.Profile.Source, $"there is no column \"{name}\"; the file has {Cells.List(table.Layout.Names)}. {advice}");
}
