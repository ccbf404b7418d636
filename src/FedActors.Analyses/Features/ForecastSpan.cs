namespace FedActors.Analyses.Features;

/// <summary>A length of time as a user writes it, such as 7d.</summary>
/// <param name="UnitSeconds">The length of the unit; null for a bare number, which is in the time column's own unit.</param>
internal sealed record ForecastSpan(double Amount, double? UnitSeconds)
{
    public const string Expected = "expected a positive length of time, such as 30min, 6h, 7d, 2w, 3mo, 4q or 1y, or a bare "
        + "number if the time column holds numbers.";

    private const double Day = SeriesPlan.SecondsPerDay, Month = SeriesPlan.SecondsPerMonth;

    private static readonly (string Name, string Short, double Seconds, TimeKind Kind)[] Units =
    [
        ("year", "y", 12 * Month, TimeKind.Year), ("quarter", "q", 3 * Month, TimeKind.Quarter),
        ("month", "mo", Month, TimeKind.Month), ("week", "w", 7 * Day, TimeKind.Week), ("day", "d", Day, TimeKind.Day),
        ("hour", "h", 3600, TimeKind.Clock), ("minute", "min", 60, TimeKind.Clock), ("second", "s", 1, TimeKind.Clock),
    ];

    public TimeKind Unit => UnitSeconds is null ? TimeKind.Number : Units.First(unit => unit.Seconds == UnitSeconds).Kind;

    /// <summary>Returns the length of the periods that a column names, or null if it names none.</summary>
    public static double? MeasurePeriod(TimeKind? kind) =>
        kind is { } period && PeriodText.Units.Contains(period) ? Units.First(unit => unit.Kind == period).Seconds : null;

    /// <summary>Returns the largest unit that divides a step.</summary>
    public static TimeKind FindUnit(double seconds) =>
        Units.FirstOrDefault(unit => double.IsInteger(seconds / unit.Seconds), Units[^1]).Kind;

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
        (string name, _, double length, _) = Units
            .Where(unit => unit.Seconds <= SeriesPlan.SecondsPerDay && double.IsInteger(Math.Round(seconds / unit.Seconds, 6)))
            .DefaultIfEmpty(Units[^1]).First();
        return Count(seconds / length, name);
    }

    public static string Count(double amount, string unit) => $"{amount:0.##} {unit}{(Math.Round(amount, 2) == 1 ? "" : "s")}";
}
