namespace FedActors.Learning.Tabular;

/// <summary>
/// Builds RE2 expressions that match the cells which the table reader takes for a level. ONNX cannot normalise text, so an
/// expression lists every spelling that <see cref="CategoryKey"/> would normalise.
/// </summary>
internal static class WordPattern
{
    private const string Space = @"\s\x{0B}\x{85}\p{Z}", Padding = $"[{Space}]*";
    private const string Separators = Space + @"_\-\x{FF3F}\x{FF0D}", Points = @".\x{FF0E}";

    // RE2's own case folding differs from the reader's. For example, it takes the micro sign for the Greek letter mu.
    private static readonly ILookup<char, char> Capitals = Enumerable.Range(0, char.MaxValue).Select(code => (char)code)
        .Where(letter => char.ToLowerInvariant(letter) != letter).ToLookup(char.ToLowerInvariant);

    public static string Of(string value, bool isYesNo)
    {
        IEnumerable<string> words = isYesNo && Wording.YesOrNo(value) is { } yes ? Wording.WordsFor(yes) : [value];
        string level = $"{Padding}(?:{string.Join('|', words.Select(CategoryKey.Of).Select(MatchKey))}){Padding}";

        // A CSV parser leaves the quotes of ="02139", and those after a space, in the cell.
        return $"{level}|{Padding}=?\"{level}\"{Padding}";
    }

    private static string MatchKey(string key)
    {
        string spelt = string.Concat(Enumerable.Range(0, key.Length).Select(at => MatchCharacter(key, at)));

        // Programs add ".0" to whole numbers in columns with missing values, and an apostrophe to protect leading zeros.
        string pattern = CategoryKey.Plain($"{key}.0") == key ? $@"{spelt}|{key}\.0+" : spelt;
        return char.IsAsciiDigit(key.FirstOrDefault()) ? $"'?(?:{pattern})" : pattern;
    }

    private static string MatchCharacter(string key, int at)
    {
        bool isBetween = key[at] == ' ' && at > 0 && at + 1 < key.Length
            && char.IsLetterOrDigit(key[at - 1]) && char.IsLetterOrDigit(key[at + 1]);
        if (isBetween)
        {
            bool allowsPoints = at > 1 && char.IsLetter(key[at - 2]) && char.IsLetter(key[at - 1]) && char.IsLetter(key[at + 1]);
            return $"[{Separators}{(allowsPoints ? Points : "")}]+";
        }

        string[] spellings = [.. Capitals[key[at]].Prepend(key[at]).SelectMany(Accents.ListSpellings).Select(Escape)];
        return spellings is [var only] ? only : $"(?:{string.Join('|', spellings)})";
    }

    private static string Escape(string text) => string.Concat(text.Select(
        letter => char.IsAscii(letter) && !char.IsAsciiLetterOrDigit(letter) ? $@"\x{{{(int)letter:X}}}" : $"{letter}"));
}
