namespace FedActors.Data.Values;

/// <summary>Formats typed values as text that parses unambiguously.</summary>
internal static class TypedText
{
    private const string WithOffset = "yyyy-MM-ddTHH:mm:ss.fffzzz";

    public static string Of(object? value) => value switch
    {
        null => "",
        double number => OfNumber(number, number.ToString("R", NumberFormatInfo.InvariantInfo)),
        float number => OfNumber(number, number.ToString("R", NumberFormatInfo.InvariantInfo)),
        decimal number => OfNumber((double)number, number.ToString(NumberFormatInfo.InvariantInfo)),
        DateTime date => date.ToString(date.TimeOfDay == default ? "yyyy-MM-dd" : "yyyy-MM-ddTHH:mm:ss.fff", DateTimeFormatInfo.InvariantInfo),
        TimeSpan time => OfTime(TimeSpan.FromMilliseconds(Math.Round(time.TotalMilliseconds))),
        bool truth => truth ? "yes" : "no",
        IFormattable other => other.ToString(null, NumberFormatInfo.InvariantInfo),
        _ => value.ToString()?.Trim() ?? "",
    };

    public static string FormatWithOffset(DateTimeOffset time) => time.ToString(WithOffset, DateTimeFormatInfo.InvariantInfo);

    /// <summary>Returns a cell from <see cref="FormatWithOffset"/> in UTC, and any other cell as it is.</summary>
    public static ReadOnlySpan<char> ConvertToUtc(ReadOnlySpan<char> cell) =>
        DateTimeOffset.TryParseExact(cell, WithOffset, DateTimeFormatInfo.InvariantInfo, default, out DateTimeOffset time)
            ? Of(time.UtcDateTime)
            : cell;

    /// <summary>Appends a zero to a number with three decimals: 1.234 could be read as 1234, but 1.2340 cannot.</summary>
    public static string Unambiguous(string number) =>
        number.IndexOf('.', StringComparison.Ordinal) is var point and > 0 && number.Length - point == 4 ? $"{number}0" : number;

    /// <summary>Formats a time of day or a duration as pandas does: 13:45:00, 2 days 01:00:00, -1 days +23:00:00.</summary>
    private static string OfTime(TimeSpan time)
    {
        int days = (int)Math.Floor(time.TotalDays);
        TimeSpan rest = time - TimeSpan.FromDays(days);
        string clock = rest.ToString(rest.Milliseconds == 0 ? @"hh\:mm\:ss" : @"hh\:mm\:ss\.fff", DateTimeFormatInfo.InvariantInfo);
        return days == 0 ? clock : $"{days} days {(days < 0 ? "+" : "")}{clock}";
    }

    private static string OfNumber(double number, string text) => double.IsFinite(number) ? Unambiguous(text) : "";
}
