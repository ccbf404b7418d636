namespace FedActors.Data.Tables.Columns;

/// <summary>
/// Decides whether a column of numbers or dates that also has other cells is a measurement or a category. If the cells prove
/// neither, the column gets a doubt, which stops any run that uses it.
/// </summary>
internal static class MixedColumn
{
    // The most distinct numbers that count as codes. A formula can say factor(), so there the reader asks sooner.
    private const int CodesMax = 20, AnalysedCodesMax = 5, ScaleMax = 10;
    private const int StrayWordsMax = 3, CellsPerWordMax = 20, WordsShown = 10;

    /// <summary>
    /// Whether reading the column as numbers could lose a level. On a short scale, "&gt;2" is not 2, the grade "2-" is not -2,
    /// and the stage "X" is not a missing value.
    /// </summary>
    public static bool MayLoseLevels(ColumnScan column)
    {
        bool hasSigns = (column.NumberSigns & (NumberSigns.Limit | NumberSigns.ShortMinus)) != 0;
        if (column.Role.IsFactor)
        {
            return column.Numbers.Count > 0 && (hasSigns || column.Markers.Any(Cells.IsWord) || HasEqualNumbers(column));
        }

        if (column.Role.IsNumber || !(hasSigns || column.Markers.Any(word => MayBeLevel(word, column))))
        {
            return false;
        }

        float[] values = [.. column.Sample.Where(float.IsFinite).Select(Math.Abs).Distinct()];
        return values.Length is > 0 and <= ScaleMax && values.All(float.IsInteger) && column.Numbers.Count >= 2 * values.Length;
    }

    /// <param name="column">A column whose distinct strings were counted.</param>
    public static (ColumnKind Kind, string? Doubt) KindOf(ColumnScan column)
    {
        (long Cells, long Spellings) Count(WordKind kind) => column.Words!.Values.Where(word => word.Kind == kind).Aggregate(
            (column.Uncounted[(int)kind], column.Uncounted[(int)kind]), (sum, word) => (sum.Item1 + word.Count, sum.Item2 + 1));
        var (numbers, dates, words) = (Count(WordKind.Number), Count(WordKind.Date), Count(WordKind.Word));
        if (column.IsCategory || column.Reading.AreCodes || column.Reading.AreTicks
            || (column.Role.IsFactor && (column.Reading.IsLiteral || words.Cells > 0)))
        {
            return (ColumnKind.Category, null);
        }

        var (kind, wordKind, main, lesser) = numbers.Cells >= dates.Cells
            ? (ColumnKind.Number, WordKind.Number, numbers, dates) : (ColumnKind.Date, WordKind.Date, dates, numbers);
        SpellingCount[] odd = [.. column.Words!.Values
            .Where(word => word.Kind is not (WordKind.Dash or WordKind.Missing) && word.Kind != wordKind)];
        if (odd.Length == 0)
        {
            return (main.Cells > 0 ? kind : ColumnKind.Category, null);
        }

        long others = words.Cells + lesser.Cells;
        bool areWhole = column.Sample.All(value => float.IsNaN(value) || float.IsInteger(value));
        bool areFewCodes = main.Spellings <= (areWhole && !column.Role.IsAnalysed ? CodesMax : AnalysedCodesMax)
            && main.Cells >= 2 * main.Spellings && others * CellsPerWordMax >= main.Cells;
        bool isText = others > main.Cells && (main.Spellings <= CodesMax || odd.Length > StrayWordsMax)
            && !(column.Role.IsAnalysed && main.Spellings + Quantities(column).Count() > CodesMax);
        bool areCodes = kind == ColumnKind.Number && ((areWhole && Identifiers.NamesCodes(column.Name))
            || (odd.Length > StrayWordsMax && 2 * odd.Count(word => IsCode(word.First.Text)) > odd.Length));
        return ((areFewCodes && main.Cells > 0) || isText || areCodes) && !(column.Role.IsNumber && main.Cells > 0)
            ? (ColumnKind.Category, null) : (kind, Question(column, kind, odd, isMost: main.Cells >= others));
    }

    /// <summary>Returns the words that are a number with a unit or a flag, such as "12.5 H".</summary>
    public static IEnumerable<SpellingCount> Quantities(ColumnScan column) => column.Words!.Values.Where(word =>
        word.Kind == WordKind.Word && UnitText.UnitOf(word.First.Text, column.Reading.OpenDecimal).Length > 0);

    private static string Question(ColumnScan column, ColumnKind kind, SpellingCount[] odd, bool isMost)
    {
        string[] missing = [.. odd.Where(word => word.Kind == WordKind.Word && !word.First.Text.ContainsAny('"', '\\'))
            .Select(word => word.First.Text).Take(WordsShown)];
        string meaning = missing.Length == 1 ? "it stands for a missing value" : "these stand for missing values";
        return $"{odd.MinBy(word => word.First.Line)!.First} is not a {(kind == ColumnKind.Number ? "number" : "date")}, "
            + $"although {(isMost ? "most values in the column are" : "the column seems to be a measurement")}. Correct it, "
            + (missing.Length == 0 ? "" : $"set data.csv.missing = [{Cells.List(missing)}] if {meaning}, ")
            + $"or list the column in data.csv.categorical{(column.Reading.IsLiteral ? " or data.csv.numeric" : "")}.";
    }

    // "none" cannot be the lowest level of a scale that has a 0.
    private static bool MayBeLevel(string word, ColumnScan column) =>
        Wording.Key(word) == "x" || (Cells.MeansNone(word) && column.Numbers.Least > 0);

    /// <summary>Whether a word is a code such as the diagnosis V57.</summary>
    private static bool IsCode(string word) => char.IsUpper(word[0]) && char.IsAsciiDigit(word[^1]);

    /// <summary>Whether two levels, such as 1.1 and 1.10, are the same number.</summary>
    private static bool HasEqualNumbers(ColumnScan column) => column.Role.Stored != StoredType.Number && column.Words!.Values
        .Where(word => word.Kind == WordKind.Number).DistinctBy(word => CategoryKey.Of(word.First.Text.Replace(',', '.')))
        .CountBy(word => word.Value).Any(same => same.Value > 1);
}
