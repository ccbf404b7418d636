using System.Text.RegularExpressions;
using static FedActors.Data.Values.TimePart;

namespace FedActors.Data.Values;

/// <summary>Reads a time from its parts. The text is a row's cells, joined by <see cref="Separator"/>.</summary>
internal sealed partial class TimeFormat
{
    /// <summary>It counts as a space in a stated format.</summary>
    public const char Separator = '\f';

    private const int LengthMax = 100;
    private const double SecondsPerDay = 86_400;
    private const string Digits = "[0-9]{1,2}", Word = @"\p{L}+";

    // pandas writes 5.0 for 5 if the column has a missing value.
    private const string EndOfCell = @"(?:\.0)?";

    private static readonly (char Code, TimePart Part, string Pattern)[] Codes =
    [
        ('Y', Year, "[0-9]{4}"), ('G', Year, "[0-9]{4}"), ('y', ShortYear, "[0-9]{2}"), ('q', Quarter, "[0-9]"),
        ('m', Month, Digits), ('b', Month, Word), ('B', Month, Word), ('V', IsoWeek, Digits), ('E', AmericanWeek, Digits),
        ('U', SundayWeek, Digits), ('W', MondayWeek, Digits), ('j', DayOfYear, "[0-9]{1,3}"), ('d', Day, Digits),
        ('H', Hour, Digits), ('I', HalfDayHour, Digits), ('p', HalfDay, "[AaPp][Mm]"), ('M', Minute, Digits),
        ('S', Second, Digits), ('a', Weekday, Word), ('A', Weekday, Word), ('f', Skipped, "[0-9]{1,9}"),
        ('z', Skipped, "Z|[-+][0-9:]{2,5}"),
    ];

    // Null if each cell is one part.
    private readonly Regex? _pattern;
    private readonly DateOrder _order;
    private readonly WeekNumbering? _weeks;

    /// <summary>Creates the format of a time with one part in each column.</summary>
    public TimeFormat(TimePart[] parts, DateOrder order) =>
        (Parts, _order, _weeks) = (parts, order, parts.Select(WeekNumbering.Find).OfType<WeekNumbering>().FirstOrDefault());

    private TimeFormat(TimePart[] parts, Regex pattern)
        : this(parts, order: default) => _pattern = pattern;

    public TimePart[] Parts { get; }

    /// <summary>The period that a time names; null for dates and finer times.</summary>
    public TimeKind? Unit => Parts.Where(part => part < Weekday).Max() switch
    {
        Year or ShortYear => TimeKind.Year,
        Quarter => TimeKind.Quarter,
        Month => TimeKind.Month,
        <= MondayWeek => TimeKind.Week,
        _ => null,
    };

    /// <summary>Returns why a text is no value of <c>data.time-format</c>, or null.</summary>
    public static string? Validate(string format)
    {
        string[] codes = [.. ListTokens(format).Where(token => token is ['%', ..] and not "%%")];
        if (format.Length > LengthMax || codes is [] || codes.Any(code => FindCode(code) is null))
        {
            return $"found \"{Quote.Shorten(format)}\"; expected codes as in \"%d-%m-%Y %H.%M\". "
                + "See docs/reference/forecasts.md.";
        }

        return FindLack([.. codes.Select(code => FindCode(code)!.Value.Part)]) is { } lack
            ? $"found \"{format}\", which {lack}. Note that %m is the month, and %M the minute."
            : null;
    }

    /// <param name="format">It must pass <see cref="Validate"/>.</param>
    public static TimeFormat Parse(string format)
    {
        List<TimePart> parts = [];
        (string pattern, string before) = ("", "");
        string[] tokens = [.. ListTokens(format)];
        foreach ((int at, string token) in tokens.Index())
        {
            // A clock that is stored as a number has 30 for half past midnight.
            if (before == "" && tokens[at..] is ["%H", "%M"])
            {
                pattern += $"([0-9]{{0,2}}?)({Digits})";
                parts.AddRange([Hour, Minute]);
                break;
            }

            if (FindCode(token) is not var (part, own))
            {
                pattern += string.IsNullOrWhiteSpace(token) ? $@"{EndOfCell}\s+" : Regex.Escape(token[^1..]);
                before = "";
                continue;
            }

            // Of two numbers without a separator only the first may lack its zero, so that 130 is 1:30.
            bool isPadded = own == Digits && before == Digits;
            pattern += isPadded ? "([0-9]{2})" : $"({own})";
            before = own;
            parts.Add(part);
        }

        return new([.. parts], new Regex($"^{pattern}{EndOfCell}$", RegexOptions.CultureInvariant));
    }

    /// <summary>Returns the stated format that reads these parts from a column each, or null if there is none.</summary>
    public string? WriteCodes() => Parts.Intersect([Date, Clock]).Any()
        ? null
        : string.Join(' ', Parts.Select(part => $"%{Codes.First(code => code.Part == part).Code}"));

    /// <summary>Returns where each of the <see cref="Parts"/> is in a text, or null if the text has another shape.</summary>
    public Range[]? Split(string text)
    {
        if (_pattern is null)
        {
            var cells = new Range[Parts.Length + 1];
            return text.AsSpan().Split(cells, Separator) == Parts.Length ? cells[..^1] : null;
        }

        return _pattern.Match(text) is { Success: true } match
            ? [.. match.Groups.Values.Skip(1).Select(group => group.Index..(group.Index + group.Length))]
            : null;
    }

    /// <summary>Returns null if the text is no valid time.</summary>
    public DateTime? Read(string text)
    {
        if (Split(text) is not { } places)
        {
            return null;
        }

        Dictionary<TimePart, double> values = [];
        foreach ((TimePart part, Range place) in Parts.Zip(places))
        {
            if (TimePartText.Read(text[place], part, _order) is not { } value)
            {
                return null;
            }

            values[part == ShortYear ? Year : part] = value;
        }

        double Get(TimePart part) => values.GetValueOrDefault(part);
        double hours = Get(Hour) + Get(HalfDayHour) + (12 * Get(HalfDay));
        double seconds = (3600 * hours) + (60 * Get(Minute)) + Get(Second) + Math.Round(SecondsPerDay * Get(Clock));
        return ReadDay(values) is { Year: < 9999 } day && seconds <= SecondsPerDay ? day.AddSeconds(seconds) : null;
    }

    /// <summary>Returns the number that a part has at a time. A date, a clock and a skipped part have none.</summary>
    public int? Number(TimePart part, DateTime time) => part switch
    {
        Year => _weeks?.Number(time).Year ?? time.Year,
        ShortYear => Number(Year, time) % 100,
        Quarter => (time.Month + 2) / 3,
        Month => time.Month,
        <= MondayWeek => _weeks?.Number(time).Week,
        DayOfYear => time.DayOfYear,
        Day => time.Day,
        Hour => time.Hour,
        HalfDayHour => ((time.Hour + 11) % 12) + 1,
        HalfDay => time.Hour / 12,
        Minute => time.Minute,
        Second => time.Second,
        Weekday => (int)time.DayOfWeek,
        _ => null,
    };

    [GeneratedRegex(@"%.?|\s+|.")]
    private static partial Regex Token();

    private static IEnumerable<string> ListTokens(string format) =>
        Token().Matches(FullWidth.Plain(format).Trim()).SelectMany(token => token.Value switch
        {
            "%F" => ListTokens("%Y-%m-%d"),
            "%T" => ListTokens("%H:%M:%S"),
            var other => [other],
        });

    private static (TimePart Part, string Pattern)? FindCode(string token) =>
        Array.Find(Codes, each => token == $"%{each.Code}") is { Pattern: not null } found ? (found.Part, found.Pattern) : null;

    private static string? FindLack(TimePart[] parts)
    {
        int Count(params TimePart[] any) => parts.Count(any.Contains);
        int[] counts =
        [
            Count(Year, ShortYear), Count(Quarter, Month, IsoWeek, AmericanWeek, SundayWeek, MondayWeek, DayOfYear), Count(Day),
            Count(Hour, HalfDayHour), Count(HalfDay), Count(Minute), Count(Second),
        ];
        (bool Applies, string Lack)[] rules =
        [
            (counts.Max() > 1, "states a part of the time twice"),
            (Count(Year, ShortYear) == 0, "has no year"),
            (Count(Day) > Count(Month), "has a day but no month"),
            (Count(Hour, HalfDayHour) > Count(Day, DayOfYear), "has an hour but no day"),
            (Count(Minute) > Count(Hour, HalfDayHour), "has a minute but no hour"),
            (Count(Second) > Count(Minute), "has a second but no minute"),
            (Count(HalfDayHour) != Count(HalfDay), "needs %I and %p together"),
        ];
        return Array.Find(rules, rule => rule.Applies).Lack;
    }

    private DateTime? ReadDay(Dictionary<TimePart, double> values)
    {
        if (values.TryGetValue(Date, out double days))
        {
            bool isUsable = days is > -700_000 and < 2_900_000 && (Parts.Length == 1 || double.IsInteger(days));
            return isUsable ? DateTime.UnixEpoch.AddSeconds(Math.Round(days * SecondsPerDay)) : null;
        }

        int Get(TimePart part) => (int)values.GetValueOrDefault(part, 1);
        if (_weeks is not null)
        {
            // "%Y %V" gives the first days of January their own year, although they can end the last week of the year before.
            int week = Get(Parts.First(part => part is >= IsoWeek and <= MondayWeek));
            bool mayBeJanuary = week == 53 && _pattern is not null && Parts.Contains(IsoWeek);
            return _weeks.ToDate(Get(Year), week) ?? (mayBeJanuary ? _weeks.ToDate(Get(Year) - 1, week) : null);
        }

        var month = new DateTime(Get(Year), Get(Month) + (3 * (Get(Quarter) - 1)), 1);
        DateTime day = month.AddDays(Get(Day) + Get(DayOfYear) - 2);
        return day.Year == month.Year && (day.Month == month.Month || values.ContainsKey(DayOfYear)) ? day : null;
    }
}
