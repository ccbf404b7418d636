namespace FedActors.Data.Sources;

/// <summary>Recognises columns of free text, and tells them from names, addresses and identifiers.</summary>
internal static class FreeText
{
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
        where Sentences.AreMost(cells)
        select new ValueColumn(column, Array.ConvertAll(cells, Hash), words: null) { Texts = RemoveCodes(table, cells) };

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

    /// <summary>Numbers the combinations of two results of <see cref="NumberKeys"/>.</summary>
    public static double[] CombineKeys(double[] first, double[] second)
    {
        Dictionary<(double, double), int> known = [];
        return [.. first.Zip(second).Select(pair => (double)(known.TryAdd(pair, known.Count) ? known.Count - 1 : known[pair]))];
    }

    /// <summary>Removes each row's own codes from its text, because a word in several rows can become a feature.</summary>
    private static string[] RemoveCodes(Table table, string[] texts) => table.Profile.Columns
        .Where(column => column is { PassedOver: not null } and ({ MayHoldCodes: true } or { RepeatsPersons: true }))
        .Select(column => column.Name).Append(table.Options.Group).OfType<string>()
        .Select(column => ReadCells(table, column)).Where(codes => !Sentences.AreMost(codes))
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
        cell is "" ? double.NaN : ContentHash.Hash(
            string.Join(' ', Accents.Join(cell).Split(default(char[]), StringSplitOptions.RemoveEmptyEntries))) >> 12;
}
