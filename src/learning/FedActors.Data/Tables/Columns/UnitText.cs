namespace FedActors.Data.Tables.Columns;

/// <summary>Detects the unit after each number of a column, as in 37.1 °C, or the currency before it, as in EUR 12.50.</summary>
internal static class UnitText
{
    private const int LengthMax = 16, DifferentMin = 3, OthersShare = 10;

    private static readonly SearchValues<char> OfNumbers = SearchValues.Create("0123456789.,'+-<> \u00A0\u2009\u202F\u2019\u2212");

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
        KeyValuePair<string, int>[] units = [.. words.Where(word => word.Kind is WordKind.Word or WordKind.Date)
            .CountBy(word => UnitOf(word.First.Text, openDecimal) is var found && word.Kind == WordKind.Date && found.Any(char.IsAsciiDigit) ? "" : found)];
        (string unit, int count) = units.Where(unit => unit.Key.Length > 0).OrderByDescending(unit => unit.Value).FirstOrDefault(KeyValuePair.Create("", 0));

        // The stages 1a, 2a and 3a beside 1, 2 and 3 are levels of their own.
        bool isSuffix = unit.Length == 1 && count < OthersShare && words.Any(word => word.Kind == WordKind.Number)
            && !words.Any(word => word.Kind == WordKind.Word && word.First.Text.ContainsAny(' ', '.', ','));
        return !isSuffix && count >= DifferentMin
            && (units.Sum(other => other.Value) - count) * OthersShare <= count ? unit : null;
    }

    public static ReadOnlySpan<char> Without(ReadOnlySpan<char> cell, string? unit) =>
        unit is null || cell.Length <= unit.Length ? cell
        : cell.EndsWith(unit, StringComparison.Ordinal) ? cell[..^unit.Length].TrimEnd()
        : cell.StartsWith(unit, StringComparison.Ordinal) ? cell[unit.Length..].TrimStart() : cell;

    /// <summary>Returns the unit next to the number, or the empty string if there is none.</summary>
    public static string UnitOf(ReadOnlySpan<char> text, char openDecimal)
    {
        int end = text.IndexOfAnyExcept(OfNumbers), start = text.IndexOfAny("0123456789+-\u2212(");
        bool isBefore = end == 0 && start > 0 && Currencies.Contains(text[..start].TrimEnd());
        ReadOnlySpan<char> unit = isBefore ? text[..start].TrimEnd() : end > 0 ? text[end..] : "", number = isBefore ? text[start..] : text[..Math.Max(end, 0)].Trim();
        NumberSigns signs = NumberSigns.None;
        return unit.Length is > 0 and <= LengthMax && NumberText.TryRead(number, openDecimal, out _, ref signs) ? unit.ToString() : "";
    }
}
