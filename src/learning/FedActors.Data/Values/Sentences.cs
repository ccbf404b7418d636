namespace FedActors.Data.Values;

/// <summary>Tells sentences from names, addresses and codes.</summary>
internal static class Sentences
{
    private const int SampleRows = 500;

    // Names have at most five words, whatever their case. A tenth of a text's cells must be longer.
    private const double WordsMin = 2.5, LongWordsMin = 6;

    // Two characters of a script without spaces count as one word.
    private const double WordsPerCharacter = 0.5;

    /// <summary>Whether a character belongs to a script that is written without spaces.</summary>
    public static bool IsUnspaced(Rune rune) => IsInWord(rune) && rune.Value
        is (>= 0x0E00 and <= 0x0FFF) // Thai, Lao and Tibetan
        or (>= 0x1000 and <= 0x109F) // Myanmar
        or (>= 0x1780 and <= 0x17FF) // Khmer
        or (>= 0x3040 and <= 0x30FF) or (>= 0xFF66 and <= 0xFF9F) // Kana
        or (>= 0x3400 and <= 0x9FFF) or (>= 0xF900 and <= 0xFAFF) or (>= 0x20000 and <= 0x323AF); // Han

    public static bool IsInWord(Rune rune) => Rune.IsLetterOrDigit(rune)
        || Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;

    public static bool AreMost(string[] cells)
    {
        string[] filled = Array.FindAll(cells, cell => cell is not "");
        string[] sample = [.. filled.Where((_, row) => row % (1 + (filled.Length / SampleRows)) == 0)];
        bool hasSentences = sample is not [] && sample.Average(CountWords) >= WordsMin
            && 10 * sample.Count(cell => CountWords(cell) >= LongWordsMin) >= sample.Length;
        return hasSentences && 2 * sample.Count(LooksLikeName) < sample.Length;
    }

    private static double CountWords(string cell) =>
        cell.Split(' ').Count(word => word.EnumerateRunes().Any(rune => Rune.IsLetter(rune) && !IsUnspaced(rune)))
        + (WordsPerCharacter * cell.EnumerateRunes().Count(IsUnspaced));

    /// <summary>Names and postal addresses are short, and at most one word, such as "van", begins in lower case.</summary>
    private static bool LooksLikeName(string cell)
    {
        string[] words = cell.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        int capitals = words.Count(word => char.IsUpper(word[0])), small = words.Count(word => char.IsLower(word[0]));
        return capitals is >= 2 and <= 6 && small <= (capitals > 2 ? 2 : 1);
    }
}
