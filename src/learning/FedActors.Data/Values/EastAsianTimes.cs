using System.Text.RegularExpressions;

namespace FedActors.Data.Values;

/// <summary>Translates Chinese, Japanese and Korean times to the spellings that the other parsers read.</summary>
internal static partial class EastAsianTimes
{
    private const string Numerals = "〇一二三四五六七八九", Digit = $"[0-9{Numerals}零十]", Small = $"{Digit}{{1,3}}";

    // Taiwan often omits its era from a year of three digits.
    private const string Year =
        $"((?<era>令和|平成|昭和|民國|民国) ?(?<year>{Small}|元)|(?<year>{Digit}{{4}})|(?<year>1[0-9]{{2}})(?=年))";

    private const string Date = $"({Year} ?[年년] ?(?<month>{Small}) ?[月월]份?( ?(?<day>{Small}) ?[日号號일])?"
        + @"|(?<date>[0-9]{4}[-/.] ?[0-9]{1,2}[-/.] ?[0-9]{1,2})\.?)";

    private const string Weekday = @"\(?((星期|[周週])[一二三四五六日天]|[月火水木金土日](曜日?)?|[월화수목금토일](요일)?)\)?";

    private const string Clock = "((?<am>上午|午前|오전)|(?<pm>下午|午後|오후))? ?((?<clock>[0-9]{1,2}:[0-9:.]{2,})"
        + $"|(?<hour>{Small}) ?[时時点點시]( ?(?<minute>{Small}) ?[分분]( ?(?<second>{Small}) ?[秒초])?)?)";

    /// <summary>
    /// Returns 2021-05 for 2021年5月, and 2021-05-03 1:30 PM for 2021年5月3日 下午1点30分. Returns null for other text.
    /// </summary>
    public static string? TranslateDate(ReadOnlySpan<char> text)
    {
        if (!HasCharacters(text) || DateAndClock().Match(text.ToString()) is not { Success: true } match)
        {
            return null;
        }

        // Without a date or minutes, 13点 is as likely to be a score.
        (string? date, string? clock) = (WriteDate(match), WriteClock(match));
        bool isTime = date is not null || match.Groups["minute"].Success || match.Groups["clock"].Success;
        return isTime ? $"{date} {clock}".Trim() : null;
    }

    /// <summary>Returns 2021-Q1 for 2021年第一季度, and likewise for years, months and weeks. Other text stays.</summary>
    public static string TranslatePeriod(string text)
    {
        if (!HasCharacters(text) || Period().Match(text) is not { Success: true } match)
        {
            return text;
        }

        string? mark = Array.Find(["Q", "M", "W"], name => match.Groups[name].Success);
        return mark is null ? $"{ReadYear(match)}" : $"{ReadYear(match)}-{mark}{ReadNumber(match, mark)}";
    }

    [GeneratedRegex($@"^({Date}\s*({Weekday})?)?\s*({Clock})?$", RegexOptions.ExplicitCapture)]
    private static partial Regex DateAndClock();

    // A financial year, 年度, does not begin in January, so its months have no known order.
    [GeneratedRegex($"^{Year} ?([年년]度?|([年년]度?)?[- ]?(Q(?<Q>[1-4])|[第제]?(?<Q>{Digit})(/4)? ?(季度?|四半期|분기))"
        + $"|[年년]?[- ]?((?<M>{Small}) ?[月월]份?|[第제]?(?<W>{Small}) ?([周週]|주차?)))$", RegexOptions.ExplicitCapture)]
    private static partial Regex Period();

    private static bool HasCharacters(ReadOnlySpan<char> text) => text.ContainsAnyInRange('\u3007', '\uD7A3');

    private static string? WriteDate(Match match)
    {
        if (!match.Groups["year"].Success)
        {
            return match.Groups["date"] is { Success: true } date ? date.Value : null;
        }

        string month = $"{ReadYear(match)}-{ReadNumber(match, "month"):00}";
        return match.Groups["day"].Success ? $"{month}-{ReadNumber(match, "day"):00}" : month;
    }

    private static string? WriteClock(Match match)
    {
        string? clock = match.Groups["clock"] is { Success: true } written ? written.Value : null;
        if (match.Groups["hour"].Success)
        {
            clock = $"{ReadNumber(match, "hour")}:{ReadNumber(match, "minute"):00}:{ReadNumber(match, "second"):00}";
        }

        return Array.Find(["am", "pm"], half => match.Groups[half].Success) is { } found ? $"{clock} {found}" : clock;
    }

    private static int ReadYear(Match match) => ReadNumber(match, "year") + match.Groups["era"].Value switch
    {
        "" when match.Groups["year"].Length == 4 => 0,
        "令和" => 2018,
        "平成" => 1988,
        "昭和" => 1925,
        _ => 1911,
    };

    /// <summary>Reads 2021, 二〇二一 or 二十一. An absent group is 0.</summary>
    private static int ReadNumber(Match match, string name)
    {
        static int ReadDigit(char digit) => char.IsAsciiDigit(digit) ? digit - '0' : Math.Max(0, Numerals.IndexOf(digit));
        static int ReadDigits(string digits) => digits.Aggregate(0, (number, digit) => (10 * number) + ReadDigit(digit));
        return match.Groups[name].Value.Split('十') switch
        {
            ["元"] => 1,
            [var digits] => ReadDigits(digits),
            var parts => (10 * Math.Max(1, ReadDigits(parts[0]))) + ReadDigits(parts[^1]),
        };
    }
}
