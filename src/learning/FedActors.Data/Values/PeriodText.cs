using System.Text.RegularExpressions;

namespace FedActors.Data.Values;

/// <summary>Parses the name of a period, such as 2024-W05, 202212, Q1 2005 or 2005.25, as its first day.</summary>
internal static partial class PeriodText
{
    private const string Year = "(?<year>(1[6-9]|2[0-2])[0-9]{2})", Part = "(?<part>[0-9]{1,2})", Gap = "(?<gap>[-/ ._:])";
    private const int YearMin = 1600, YearMax = 2299, FirstShortYear = 1940;

    // Two decimals, as in 2005.08, miss a month by up to 0.04 of its length.
    private const double MonthTolerance = 0.05;

    public static IReadOnlyList<TimeKind> Units { get; } =
        [TimeKind.Day, TimeKind.Week, TimeKind.Month, TimeKind.Quarter, TimeKind.Year];

    /// <summary>Returns null if the text names no period of this unit.</summary>
    public static DateTime? Read(string text, TimeKind unit)
    {
        text = EastAsianTimes.TranslatePeriod(FullWidth.IsIn(text) ? FullWidth.Plain(text) : text);

        // pandas writes whole numbers so if one of them is missing.
        text = text.EndsWith(".0", StringComparison.Ordinal) ? text[..^2] : text;
        return unit switch
        {
            TimeKind.Day => ReadDay(text),
            TimeKind.Year => ReadYear(text),
            _ => PartOfYear().Match(text) is { Success: true } match ? ReadPart(match, unit) : null,
        };
    }

    /// <summary>Whether the text is like Dec-22, which could also be a day.</summary>
    public static bool HasShortYear(string text) => PartOfYear().Match(text).Groups["short"].Success;

    [GeneratedRegex($@"^({Year}{Gap}?(?<mark>\p{{L}}+)?[ .]?{Part}?|((?<mark>\p{{L}}+)\.? ?)?{Part}?{Gap}{Year}"
        + $@"|{Part}?(?<mark>\p{{L}}+) ?{Year}|(?<mark>\p{{L}}+)[- ](?<short>[0-9]{{2}}))$", RegexOptions.ExplicitCapture)]
    private static partial Regex PartOfYear();

    [GeneratedRegex($"^(FY ?)?{Year}([-/\u2013](?<next>[0-9]{{2}}|[0-9]{{4}}))?$", RegexOptions.ExplicitCapture)]
    private static partial Regex WholeYear();

    private static int? ReadNumber(Match match, string name) =>
        match.Groups[name] is { Success: true } group ? int.Parse(group.ValueSpan, CultureInfo.InvariantCulture) : null;

    private static DateTime? ReadDay(string text) =>
        DateTime.TryParseExact(text, "yyyyMMdd", CultureInfo.InvariantCulture, DateTimeStyles.None, out DateTime day)
            && day.Year is >= YearMin and <= YearMax ? day : null;

    private static DateTime? ReadYear(string text)
    {
        if (WholeYear().Match(text) is { Success: true } match)
        {
            (int year, int? next) = (ReadNumber(match, "year")!.Value, ReadNumber(match, "next"));
            return next is null || next == year + 1 || next == (year + 1) % 100 ? new DateTime(year, 1, 1) : null;
        }

        bool isYear = double.TryParse(text.Replace(',', '.'), NumberStyles.Float, CultureInfo.InvariantCulture, out double years)
            && years is >= YearMin and <= YearMax;
        int months = (int)Math.Round(12 * years);
        return isYear && Math.Abs((12 * years) - months) < MonthTolerance
            ? new DateTime(months / 12, 1 + (months % 12), 1)
            : null;
    }

    private static DateTime? ReadPart(Match match, TimeKind unit)
    {
        int year = ReadNumber(match, "year")
            ?? FirstShortYear + ((2000 + ReadNumber(match, "short")!.Value - FirstShortYear) % 100);
        return (unit, NumberPart(match, unit)) switch
        {
            (TimeKind.Week, > 0 and var week) when week <= ISOWeek.GetWeeksInYear(year) =>
                ISOWeek.ToDateTime(year, week, DayOfWeek.Monday),
            (TimeKind.Month, > 0 and <= 12 and var month) => new DateTime(year, month, 1),
            (TimeKind.Quarter, > 0 and <= 4 and var quarter) => new DateTime(year, (3 * quarter) - 2, 1),
            _ => null,
        };
    }

    /// <summary>Returns the period's number within its year, or 0 if the spelling does not suit the unit.</summary>
    private static int NumberPart(Match match, TimeKind unit)
    {
        string mark = match.Groups["mark"].Value;
        if (ReadNumber(match, "part") is not { } part)
        {
            return unit == TimeKind.Month ? MonthNames.Find(mark) : 0;
        }

        bool suits = (mark.ToUpperInvariant(), match.Groups["gap"].Value, match.Groups["part"].Length) switch
        {
            ("W" or "WK" or "WEEK" or "CW" or "KW", _, _) => unit == TimeKind.Week,
            ("M", _, _) => unit == TimeKind.Month,
            ("Q" or "QTR", _, _) => unit == TimeKind.Quarter,

            // As a month, 2022.1 could be January or October.
            ("", "." or "", 1) => unit == TimeKind.Quarter,
            ("", ".", _) => unit == TimeKind.Month,
            _ => mark is "",
        };
        return suits ? part : 0;
    }
}
