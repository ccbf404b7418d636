namespace FedActors.Data.Tables.Columns;

/// <summary>
/// Decides whether a column of numbers or dates that also has other cells is a measurement or a category. If the cells prove
/// neither, or contradict a stored kind, the column gets a doubt, which stops any run that uses it.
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

        if (column.Role is { IsNumber: true } or { Kind: ColumnType.Number }
            || !(hasSigns || column.Markers.Any(word => MayBeLevel(word, column))))
        {
            return false;
        }

        float[] values = [.. column.Sample.Where(float.IsFinite).Select(Math.Abs).Distinct()];
        return values.Length is > 0 and <= ScaleMax && values.All(float.IsInteger) && column.Numbers.Count >= 2 * values.Length;
    }

    public static (ColumnKind Kind, string? Doubt) KindOf(ColumnScan column, TableOptions options)
    {
        ColumnType? stored = column.Role.Kind;
        if (column.Words is null)
        {
            return (ColumnKind.Number, stored == ColumnType.YesNo ? FindOtherNumber(column) : null);
        }

        if (stored == ColumnType.YesNo)
        {
            SpellingCount? other = column.Words.Values.Where(word => word.Kind is not (WordKind.Dash or WordKind.Missing)
                && Wording.YesOrNo(options.SpelledValue(word.First.Text, column.Name)) is null).MinBy(word => word.First.Line);
            return (ColumnKind.Category, other is null ? null : Contradict($"{other.First}", "yes or no"));
        }

        (long Cells, long Spellings) Count(WordKind kind) => column.Words!.Values.Where(word => word.Kind == kind).Aggregate(
            (column.Uncounted[(int)kind], column.Uncounted[(int)kind]), (sum, word) => (sum.Item1 + word.Count, sum.Item2 + 1));
        var (numbers, dates, words) = (Count(WordKind.Number), Count(WordKind.Date), Count(WordKind.Word));
        if (column.IsCategory || column.Reading.AreCodes || column.Reading.AreTicks
            || stored is ColumnType.Category or ColumnType.Text
            || (column.Role.IsFactor && (column.Reading.IsLiteral || words.Cells > 0)))
        {
            return (ColumnKind.Category, null);
        }

        bool isNumber = stored is null ? numbers.Cells >= dates.Cells : stored == ColumnType.Number;
        var (kind, wordKind, main, lesser) = isNumber
            ? (ColumnKind.Number, WordKind.Number, numbers, dates) : (ColumnKind.Date, WordKind.Date, dates, numbers);
        SpellingCount[] odd = [.. column.Words!.Values
            .Where(word => word.Kind is not (WordKind.Dash or WordKind.Missing) && word.Kind != wordKind)];
        if (odd.Length == 0)
        {
            return (main.Cells > 0 || stored is not null ? kind : ColumnKind.Category, null);
        }

        if (stored is not null)
        {
            FoundCell first = odd.MinBy(word => word.First.Line)!.First;
            return (kind, Contradict($"{first}", kind == ColumnKind.Number ? "a number" : "a date"));
        }

        long others = words.Cells + lesser.Cells;
        bool areWhole = column.Sample.All(value => float.IsNaN(value) || float.IsInteger(value));
        bool areFewCodes = main.Spellings <= (areWhole && !column.Role.IsAnalysed ? CodesMax : AnalysedCodesMax)
            && main.Cells >= 2 * main.Spellings && others * CellsPerWordMax >= main.Cells;
        bool isText = others > main.Cells && (main.Spellings <= CodesMax || odd.Length > StrayWordsMax)
            && !(column.Role.IsAnalysed && main.Spellings + Quantities(column).Count() > CodesMax);

        // One cell can be a typing error.
        bool areCodes = kind == ColumnKind.Number && ((areWhole && Identifiers.NamesCodes(column.Name))
            || odd.All(word => ValueShapes.HasCheckLetter(word.First.Text))
            || (others > 1 && 2 * odd.Count(word => IsCode(word.First.Text)) > odd.Length));
        return ((areFewCodes && main.Cells > 0) || isText || areCodes) && !(column.Role.IsNumber && main.Cells > 0)
            ? (ColumnKind.Category, null) : (kind, Question(column, kind, odd, isMost: main.Cells >= others));
    }

    /// <summary>Returns the words that are a number with a unit or a flag, such as "12.5 H".</summary>
    public static IEnumerable<SpellingCount> Quantities(ColumnScan column) => column.Words!.Values.Where(word =>
        word.Kind == WordKind.Word && UnitText.UnitOf(word.First.Text, column.Reading.OpenDecimal).Length > 0);

    /// <summary>Returns the unit that every value has, however few they are, or null.</summary>
    public static string? FindOnlyUnit(ColumnScan column) =>
        column.Words!.Values.Where(word => word.Kind is not (WordKind.Dash or WordKind.Missing))
            .Select(word => UnitText.UnitOf(word.First.Text, column.Reading.OpenDecimal)).Distinct().Take(2).ToArray()
            is [{ Length: > 0 } unit] ? unit : null;

    public static KindChoice? ListOtherKinds(ColumnScan column, ColumnKind kind)
    {
        if (column.Role is not { Kind: null, IsCategory: false, IsNumber: false, IsFactor: false } || kind == ColumnKind.Date)
        {
            // A choice without kinds tells the agreement that the site can read the column in another unit.
            return column.Reading.Unit is { } unit && UnitText.Split(unit).Power > 0 ? new([]) : null;
        }

        if (kind == ColumnKind.Category)
        {
            return FindOnlyUnit(column) is null ? null : new([ColumnType.Number]);
        }

        int values = column.Sample.Where(value => !float.IsNaN(value)).Distinct().Take(CodesMax + 1).Count();
        return new([ColumnType.Category])
        {
            IsShortScale = values <= CodesMax && column.Numbers.Count >= 2 * values,
        };
    }

    /// <inheritdoc cref="ColumnProfile.StrayWords"/>
    public static string[] ListStrayWords(ColumnScan column)
    {
        string[] words =
            [.. column.Words?.Values.Where(word => word.Kind == WordKind.Word).Select(word => word.First.Text) ?? []];
        return words.Length <= WordsShown ? words : [];
    }

    /// <summary>Whether a word is a code such as the diagnosis V57. O and I are often typed for digits.</summary>
    public static bool IsCode(string word) => ValueShapes.HasCheckLetter(word)
        || (word is [var first, .., var last] && char.IsUpper(first) && char.IsAsciiDigit(last)
            && !(first is 'O' or 'I' && word.Length == 2));

    private static string? FindOtherNumber(ColumnScan column)
    {
        if (column.AboveOne.Line > 0)
        {
            return Contradict($"{column.AboveOne}", "yes or no");
        }

        double other = column.ExactSample.FirstOrDefault(value => value is not (0 or 1 or double.NaN));
        return other == 0 ? null : Contradict($"the value {other}", "yes or no");
    }

    private static string Contradict(string cell, string kind) =>
        $"{cell} is not {kind}, which the table of columns requires. "
        + "Correct it, list it in data.csv.missing if it stands for a missing value, or change the column's kind in that table.";

    private static string Question(ColumnScan column, ColumnKind kind, SpellingCount[] odd, bool isMost)
    {
        string[] missing = [.. odd.Where(word => word.Kind == WordKind.Word && !word.First.Text.ContainsAny('"', '\\'))
            .Select(word => word.First.Text).Take(WordsShown)];
        string meaning = missing.Length == 1 ? "it stands for a missing value" : "these stand for missing values";
        return $"{odd.MinBy(word => word.First.Line)!.First} is not a {(kind == ColumnKind.Number ? "number" : "date")}, "
            + $"although {(isMost ? "most values in the column are" : "the column seems to be a measurement")}. Correct it, "
            + (missing.Length == 0 ? "" : $"set data.csv.missing = [{Quote.List(missing)}] if {meaning}, ")
            + $"or list the column in data.csv.categorical{(column.Reading.IsLiteral ? " or data.csv.numeric" : "")}.";
    }

    // "none" cannot be the lowest level of a scale that has a 0.
    private static bool MayBeLevel(string word, ColumnScan column) =>
        Wording.Key(word) == "x" || (Cells.MeansNone(word) && column.Numbers.Least > 0);

    /// <summary>Whether two levels, such as 1.1 and 1.10, are the same number.</summary>
    private static bool HasEqualNumbers(ColumnScan column) => column.Role.Stored != StoredType.Number && column.Words!.Values
        .Where(word => word.Kind == WordKind.Number).DistinctBy(word => CategoryKey.Of(word.First.Text.Replace(',', '.')))
        .CountBy(word => word.Value).Any(same => same.Value > 1);
}
