namespace FedActors.Analyses.Features;

/// <summary>A length of time as a user writes it, such as 7d.</summary>
/// <param name="UnitSeconds">The length of the unit; null for a bare number, which is in the time column's own unit.</param>
internal sealed record ForecastSpan(double Amount, double? UnitSeconds)
{
    public const string Expected = "expected a positive length of time, such as 30min, 6h, 7d, 2w or 3mo, or a bare number if "
        + "the time column holds numbers.";

    private static readonly (string Name, string Short, double Seconds)[] Units =
    [
        ("year", "y", 12 * SeriesPlan.SecondsPerMonth), ("month", "mo", SeriesPlan.SecondsPerMonth),
        ("week", "w", 7 * SeriesPlan.SecondsPerDay), ("day", "d", SeriesPlan.SecondsPerDay), ("hour", "h", 3600),
        ("minute", "min", 60), ("second", "s", 1),
    ];

    /// <summary>Returns null if the text is no positive length. The unit m is refused, because it has two meanings.</summary>
    public static ForecastSpan? Parse(string text)
    {
        string unit = string.Concat(text.SkipWhile(letter => !char.IsLetter(letter))).Trim().ToLowerInvariant();
        string number = string.Concat(text.TakeWhile(letter => !char.IsLetter(letter))).Trim();
        if (!double.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double amount)
            || amount <= 0)
        {
            return null;
        }

        if (unit is "")
        {
            return new ForecastSpan(amount, null);
        }

        return Units.Where(each => unit == each.Short || unit == each.Name || unit == $"{each.Name}s")
            .Select(each => new ForecastSpan(amount, each.Seconds)).FirstOrDefault();
    }

    /// <summary>Uses the largest unit from days down that divides the length.</summary>
    public static string Describe(double seconds)
    {
        (string name, _, double length) = Units
            .Where(unit => unit.Seconds <= SeriesPlan.SecondsPerDay && double.IsInteger(Math.Round(seconds / unit.Seconds, 6)))
            .DefaultIfEmpty(Units[^1]).First();
        return Count(seconds / length, name);
    }

    public static string Count(double amount, string unit) => $"{amount:0.##} {unit}{(Math.Round(amount, 2) == 1 ? "" : "s")}";
}
