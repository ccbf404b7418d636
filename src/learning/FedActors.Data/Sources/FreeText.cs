using System.Text;

namespace FedActors.Data.Sources;

/// <summary>Recognises columns of free text, and tells them from names, addresses and identifiers.</summary>
internal static class FreeText
{
    private const int SampleRows = 500;
    
    // Names have at most five words, whatever their case. A tenth of a text's cells must be longer.
    private const double WordsMin = 2.5, LongWordsMin = 6;

    // Two characters of a script without spaces count as one word.
    private const double WordsPerCharacter = 0.5;

    private static readonly string[] PersonalHeadings =
    [
        "name", "address", "adresse", "anschrift", "street", "strasse", "straße", "email", "e-mail", "author", "contact",
        "nombre",
        "dirección", "名前", "氏名", "姓名", "住所", "地址",
    ];

    /// <summary>
    /// Reads the columns that hold sentences, among those that are skipped because their values are too diverse.
    /// </summary>
    /// <returns>Columns whose values are hashes of the cells.</returns>
    public static IEnumerable<ValueColumn> Read(Table table, IEnumerable<ColumnProfile> skipped) =>
        from column in skipped
        where column is { Kind: ColumnKind.Category, PassedOver: not null } && !NamesPeople(column.Name)
        let cells = ReadCells(table, column.Name)
        where AreSentences(cells)
        select new ValueColumn(column, Array.ConvertAll(cells, Hash), Words: null) { Texts = RemoveCodes(table, cells) };

    /// <summary>Returns a column's cells as they are written. A missing value is empty.</summary>
    public static string[] ReadCells(Table table, string column)
    {
        (int place, var missing) = (table.PlaceOf(column)!.Value, new Cells(table.Options.MissingWords));
        return [.. table.EachRow().Select(row => missing.IsMissing(row[place]) ? "" : row[place].ToString())];
    }

    /// <summary>Numbers the cells of a key, so that all spellings of one value get the same number.</summary>
    public static double[] NumberKeys(IEnumerable<string> cells)
    {
        Dictionary<string, int> byCell = [], byKey = [];
        int Number(string key) => byKey.TryAdd(key, byKey.Count) ? byKey.Count - 1 : byKey[key];
        return [.. cells.Select(
            cell => (double)(byCell.TryGetValue(cell, out int known) ? known : byCell[cell] = Number(CategoryKey.Of(cell))))];
    }

    /// <summary>Whether a character belongs to a script that is written without spaces.</summary>
    public static bool IsUnspaced(Rune rune) => IsInWord(rune) && rune.Value
        is (>= 0x0E00 and <= 0x0FFF) // Thai, Lao and Tibetan
        or (>= 0x1000 and <= 0x109F) // Myanmar
        or (>= 0x1780 and <= 0x17FF) // Khmer
        or (>= 0x3040 and <= 0x30FF) or (>= 0xFF66 and <= 0xFF9F) // Kana
        or (>= 0x3400 and <= 0x9FFF) or (>= 0xF900 and <= 0xFAFF) or (>= 0x20000 and <= 0x323AF); // Han

    public static bool IsInWord(Rune rune) => Rune.IsLetterOrDigit(rune)
        || Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;

    /// <summary>Removes each row's own codes from its text, because a word in several rows can become a feature.</summary>
    private static string[] RemoveCodes(Table table, string[] texts) => table.Profile.Columns
        .Where(column => column is { PassedOver: not null } and ({ MayHoldCodes: true } or { RepeatsPersons: true }))
        .Select(column => column.Name).Append(table.Options.Group).OfType<string>()
        .Select(column => ReadCells(table, column)).Where(codes => !AreSentences(codes))
        .Aggregate(texts, (rest, codes) => [.. rest.Zip(codes, RemoveWord)]);

    private static string RemoveWord(string text, string word)
    {
        bool IsOutside(int place) => place < 0 || place == text.Length || !char.IsLetterOrDigit(text[place]);
        int start = 0;
        while (word is not "" && text.IndexOf(word, start, StringComparison.OrdinalIgnoreCase) is >= 0 and var at)
        {
            bool isWhole = IsOutside(at - 1) && IsOutside(at + word.Length);
            (text, start) = isWhole ? (text.Remove(at, word.Length), at) : (text, at + 1);
        }

        return text;
    }

    private static bool NamesPeople(string column) =>
        Identifiers.NamesWhose(column)
            || PersonalHeadings.Any(word => Wording.Key(column).EndsWith(word, StringComparison.Ordinal));

    private static double Hash(string cell) =>
        cell is "" ? double.NaN : RowFingerprints.Hash(
            string.Join(' ', Accents.Join(cell).Split(default(char[]), StringSplitOptions.RemoveEmptyEntries))) >> 12;

    private static bool AreSentences(string[] cells)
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
