namespace FedActors.Data.Tables.Columns;

/// <summary>
/// Detects the unit after each number of a column, as in 37.1 °C, or the currency before it, as in EUR 12.50. Units that differ
/// only in a numeral, as in 9500元 and 1.2万元, are converted to the smallest of them.
/// </summary>
internal static class UnitText
{
    /// <summary>Takes the place of a unit in a column in which a laboratory has marked high or low values.</summary>
    public const string Flags = "flags";

    private const int LengthMax = 16, DifferentMin = 3, OthersShare = 10, UnflaggedMin = 20;

    // The unit of a column with 8563 and 1.2万. It tells that column from one in 万 at another site.
    private const string Ones = "ones";

    private static readonly SearchValues<char> OfNumbers =
        SearchValues.Create("0123456789.,'+-<> \u00A0\u2009\u202F\u2019\u2212０１２３４５６７８９．，＋－");

    private static readonly string[] FlagWords = ["HH", "LL", "H", "L", "↑↑", "↓↓", "↑", "↓", "*"];

    // The numerals of Chinese, Japanese and Korean, with their powers of ten. A compound comes before its parts.
    private static readonly (string Word, int Power)[] Numerals =
    [
        ("万亿", 12), ("千万", 7), ("千萬", 7), ("百万", 6), ("百萬", 6), ("천만", 7), ("백만", 6),
        ("亿", 8), ("億", 8), ("억", 8), ("万", 4), ("萬", 4), ("만", 4), ("千", 3), ("천", 3),
    ];

    // Only currencies are accepted before a number, because a value such as "Ward 3" is a name, not a quantity.
    private static readonly HashSet<string>.AlternateLookup<ReadOnlySpan<char>> Currencies = new HashSet<string>(StringComparer.OrdinalIgnoreCase)
    {
        "EUR", "USD", "GBP", "CHF", "JPY", "CNY", "RMB", "INR", "BRL", "SEK", "NOK", "DKK", "ISK", "PLN", "CZK", "HUF", "RON", "BGN", "TRY", "RUB", "UAH", "AUD", "CAD", "NZD", "SGD", "HKD", "TWD", "KRW",
        "MXN", "ZAR", "ILS", "AED", "SAR", "kr", "kr.", "Fr.", "Rs", "Rs.", "US$", "R$", "A$", "C$", "S$", "HK$", "NT$",
    }.GetAlternateLookup<ReadOnlySpan<char>>();

    /// <summary>Returns the unit that nearly all values share, or null. A column that mixes kg and g is not numeric.</summary>
    /// <param name="words">The column's distinct strings.</param>
    /// <param name="openDecimal">
    /// The decimal separator to assume for ambiguous numbers; see <see cref="NumberText.TryRead"/>.
    /// </param>
    public static string? Of(IEnumerable<SpellingCount> words, char openDecimal)
    {
        // Do not mistake a suffix that dates share for a unit. For example, all dates in one month may end in /02/2024, and all
        // whole hours end in :00.
        string[] units = [.. words.Where(word => word.Kind is WordKind.Word or WordKind.Date)
            .Select(word => UnitOf(word.First.Text, openDecimal) is var found
                && word.Kind == WordKind.Date && found.Any(char.IsAsciiDigit) ? "" : found)];
        if (units.Any(FlagWords.Contains) && units.All(unit => unit is "" || FlagWords.Contains(unit))
            && words.Count(word => word.Kind == WordKind.Number) >= UnflaggedMin)
        {
            return Flags;
        }

        string[] alike = [.. units.Where(unit => unit.Length > 0).GroupBy(unit => Split(unit).Measure)
            .MaxBy(same => same.Count())?.OrderBy(unit => Split(unit).Power) ?? Enumerable.Empty<string>()];
        if (alike is not [var smallest, ..] || (units.Length - alike.Length) * OthersShare > alike.Length)
        {
            return null;
        }

        if (Split(smallest).Measure.Length == 0 && words.Any(word => word is { Kind: WordKind.Number, Value: not 0 }))
        {
            return Ones;
        }

        // The stages 1a, 2a and 3a beside 1, 2 and 3 are levels of their own.
        bool isSuffix = smallest.Length == 1 && Split(smallest).Power == 0 && alike.Length < OthersShare
            && words.Any(word => word.Kind == WordKind.Number)
            && !words.Any(word => word.Kind == WordKind.Word && word.First.Text.ContainsAny(' ', '.', ','));
        return !isSuffix && alike.Length >= DifferentMin ? smallest : null;
    }

    /// <summary>Returns the text of a cell's number in the unit, or the cell itself if it has no such unit.</summary>
    public static ReadOnlySpan<char> Without(ReadOnlySpan<char> cell, string? unit)
    {
        if (unit is null)
        {
            return cell;
        }

        if (unit == Flags)
        {
            return RemoveFlag(cell);
        }

        (int power, string measure) = Split(unit);
        ReadOnlySpan<char> number = RemoveMeasure(cell, measure);
        (string numeral, int ownPower) = FindLastNumeral(number);
        if (numeral.Length == 0 && number.Length == cell.Length)
        {
            return cell;
        }

        // The languages with such numerals use a comma only between thousands.
        number = number[..^numeral.Length].TrimEnd();
        return ownPower == power
            ? number
            : $"{FullWidth.Plain(number).Replace(",", "", StringComparison.Ordinal)}e{ownPower - power}";
    }

    /// <summary>Returns the unit next to the number, or the empty string if there is none.</summary>
    public static string UnitOf(ReadOnlySpan<char> text, char openDecimal)
    {
        if (ValueShapes.HasCheckLetter(text))
        {
            return "";
        }

        int end = text.IndexOfAnyExcept(OfNumbers), start = text.IndexOfAny("0123456789+-\u2212(");
        bool isBefore = end == 0 && start > 0 && Currencies.Contains(text[..start].TrimEnd());
        ReadOnlySpan<char> unit = isBefore ? text[..start].TrimEnd() : end > 0 ? text[end..] : "", number = isBefore ? text[start..] : text[..Math.Max(end, 0)].Trim();
        NumberSigns signs = NumberSigns.None;
        return unit.Length is > 0 and <= LengthMax && NumberText.TryRead(number, openDecimal, out _, ref signs) ? unit.ToString() : "";
    }

    /// <summary>Returns the unit that has the same measure and no numeral.</summary>
    public static string RemoveNumeral(string unit) => Split(unit).Measure is { Length: > 0 } measure ? measure : Ones;

    /// <summary>Splits a unit such as 万元 into the power of its numeral and the rest.</summary>
    public static (int Power, string Measure) Split(string unit)
    {
        foreach ((string word, int power) in Ascii.IsValid(unit) ? [] : Numerals)
        {
            if (unit.StartsWith(word, StringComparison.Ordinal))
            {
                return (power, unit[word.Length..]);
            }
        }

        return (0, unit);
    }

    private static ReadOnlySpan<char> RemoveFlag(ReadOnlySpan<char> cell)
    {
        foreach (string flag in FlagWords)
        {
            if (cell.EndsWith(flag, StringComparison.Ordinal))
            {
                return cell[..^flag.Length].TrimEnd();
            }
        }

        return cell;
    }

    private static (string Word, int Power) FindLastNumeral(ReadOnlySpan<char> text)
    {
        foreach ((string Word, int Power) numeral in Ascii.IsValid(text) ? [] : Numerals)
        {
            if (text.EndsWith(numeral.Word, StringComparison.Ordinal))
            {
                return numeral;
            }
        }

        return ("", 0);
    }

    private static ReadOnlySpan<char> RemoveMeasure(ReadOnlySpan<char> cell, string measure) => cell switch
    {
        _ when cell.Length <= measure.Length => cell,
        _ when cell.EndsWith(measure, StringComparison.Ordinal) => cell[..^measure.Length].TrimEnd(),
        _ when cell.StartsWith(measure, StringComparison.Ordinal) => cell[measure.Length..].TrimStart(),
        _ => cell,
    };
}
