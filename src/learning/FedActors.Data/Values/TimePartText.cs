namespace FedActors.Data.Values;

/// <summary>Parses one <see cref="TimePart"/>.</summary>
internal static class TimePartText
{
    private const string Suffixes = "日号號일时時点點시h分분秒초";
    private const int FirstShortYear = 1940;

    /// <summary>Returns null if the text is no such part. Dates and clocks are in days, and AM is 0.</summary>
    public static double? Read(string text, TimePart part, DateOrder order) => part switch
    {
        TimePart.Year => PeriodText.Read(text, TimeKind.Year) is { Month: 1 } start ? start.Year : null,
        TimePart.ShortYear => FirstShortYear + ((2000 + ReadNumber(text, 0, 99) - FirstShortYear) % 100),
        TimePart.Quarter => ReadNumber(text, 1, 4) ?? ((ReadName(text, TimeKind.Quarter)?.Month + 2) / 3),
        TimePart.Month => ReadNumber(text, 1, 12) ?? ReadName(text, TimeKind.Month)?.Month,
        >= TimePart.IsoWeek and <= TimePart.MondayWeek =>
            ReadNumber(text, 0, 53) ?? (ReadName(text, TimeKind.Week) is { } week ? ISOWeek.GetWeekOfYear(week) : null),
        TimePart.DayOfYear => ReadNumber(text, 1, 366),
        TimePart.Day => ReadNumber(text, 1, 31),
        TimePart.Date => text is [_, ':', ..] or [_, _, ':', ..] ? null : ReadDays(text, order),
        TimePart.Hour => text is "" ? 0 : ReadNumber(text, 0, 24),
        TimePart.HalfDayHour => ReadNumber(text, 1, 12) % 12,
        TimePart.HalfDay => text is ['P' or 'p', ..] ? 1 : 0,
        TimePart.Minute or TimePart.Second => ReadNumber(text, 0, 59),
        TimePart.Clock => ReadClock(text),
        _ => 0,
    };

    private static int? ReadNumber(string text, int min, int max) =>
        int.TryParse(
            CategoryKey.Plain(text).AsSpan().TrimEnd(Suffixes), NumberStyles.None, CultureInfo.InvariantCulture, out int number)
            && number >= min && number <= max ? number : null;

    /// <summary>Reads Q1, May, 5月 or W05 as a period of 2020, which has 53 weeks.</summary>
    private static DateTime? ReadName(string text, TimeKind unit) =>
        text.Any(char.IsLetter) ? PeriodText.Read($"2020-{text}", unit) : null;

    private static double? ReadDays(string text, DateOrder order)
    {
        DateSigns signs = DateSigns.None;
        return DateText.TryRead(DateText.RemoveOffset(text), order, out double days, ref signs) ? days : null;
    }

    /// <summary>18.00.00 is a clock too, but 13.50 could be half past one.</summary>
    private static double? ReadClock(string text) =>
        ReadDays(text.Count('.') == 2 ? text.Replace('.', ':') : text, default) is >= 0 and <= 1 and var days ? days : null;
}
