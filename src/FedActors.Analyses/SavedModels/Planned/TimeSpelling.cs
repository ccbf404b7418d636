using System.Text.RegularExpressions;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>Writes times as some examples are written. Each of their numbers and words is a part of the time, or stays.</summary>
internal sealed partial class TimeSpelling
{
    private readonly (DateTime Time, string[] Tokens)[] _examples;
    private readonly Func<DateTime, string>[] _writers;

    /// <param name="examples">Times without offsets, the latest first.</param>
    /// <param name="unit">Null unless the examples name periods.</param>
    public TimeSpelling((DateTime Time, string Text)[] examples, TimeKind? unit)
    {
        // Some programs omit the time at midnight, and the fraction of a whole year.
        _examples = [.. examples
            .Select(each => (each.Time, Tokens: Token().Matches(each.Text).Select(token => token.Value).ToArray()))
            .GroupBy(each => each.Tokens.Length).MaxBy(same => same.Key)!];
        if (unit == TimeKind.Year && _examples[0].Tokens is [_, "." or ",", _])
        {
            _writers = [LearnDecimalYears(examples)];
            return;
        }

        List<Func<DateTime, string>[]> unused = ListParts(unit);
        _writers = [.. _examples[0].Tokens.Select((_, place) => Learn(place, unused, unit))];
    }

    public string Write(DateTime time) => string.Concat(_writers.Select(write => write(time)));

    [GeneratedRegex(@"[0-9]+|\p{L}+|[^0-9\p{L}]+")]
    private static partial Regex Token();

    private static string Format(DateTime time, string format) => time.ToString(format, CultureInfo.InvariantCulture);

    private static Func<DateTime, string>[] ListFormats(params string[] formats) =>
        [.. formats.Select<string, Func<DateTime, string>>(format => time => Format(time, format))];

    private static List<Func<DateTime, string>[]> ListNumbered(Func<DateTime, int> year, Func<DateTime, int> part) =>
    [
        [time => $"{year(time)}", time => $"{year(time)}{part(time):00}", time => $"{year(time)}{part(time)}"],
        [time => $"{part(time):00}", time => $"{part(time)}"],
    ];

    /// <summary>Returns the ways to write each part of a time.</summary>
    private static List<Func<DateTime, string>[]> ListParts(TimeKind? unit) => unit switch
    {
        TimeKind.Week => ListNumbered(ISOWeek.GetYear, ISOWeek.GetWeekOfYear),
        TimeKind.Quarter => ListNumbered(time => time.Year, time => (time.Month + 2) / 3),
        TimeKind.Year => [ListFormats("yyyy"), [time => $"{time.Year + 1}", time => $"{(time.Year + 1) % 100:00}"]],
        _ =>
        [
            [.. ListFormats("MM", "%M", "MMM", "MMMM"), time => Format(time, "MMM").ToUpperInvariant()],
            ListFormats("dd", "%d"), ListFormats("yyyy", "yy", "yyyyMM", "yyyyMMdd", "yyyyMMddHHmmss"),
            ListFormats("HH", "%H", "hh", "%h", "HHmmss"), ListFormats("mm"), ListFormats("ss"), ListFormats("tt"),
            ListFormats("ddd", "dddd"),
        ],
    };

    private Func<DateTime, string> Learn(int place, List<Func<DateTime, string>[]> unused, TimeKind? unit)
    {
        if (unused.SelectMany(ways => ways).FirstOrDefault(way => _examples.All(each => way(each.Time) == each.Tokens[place]))
            is { } found)
        {
            unused.RemoveAll(ways => ways.Contains(found));
            return found;
        }

        // The names of months and weekdays in other languages come from the examples.
        if (_examples.All(each => MonthNames.Find(each.Tokens[place]) == each.Time.Month))
        {
            return time => Array.Find(_examples, each => each.Time.Month == time.Month).Tokens?[place] ?? Format(time, "MMM");
        }

        // So do numerals, as in 2021年第一季度.
        int Tell(DateTime time) => unit is TimeKind.Month or TimeKind.Quarter ? time.Month : (int)time.DayOfWeek;
        return time => _examples.FirstOrDefault(each => Tell(each.Time) == Tell(time), _examples[0]).Tokens[place];
    }

    private Func<DateTime, string> LearnDecimalYears((DateTime Time, string Text)[] examples)
    {
        const int Whole = 5;
        int least = Math.Max(0, examples.Min(each => each.Text.Length) - Whole);
        int most = examples.Max(each => each.Text.Length) - Whole;
        string format = $"0.{new string('0', least).PadRight(most, '#')}";
        var marks = new NumberFormatInfo { NumberDecimalSeparator = _examples[0].Tokens[1] };

        // A month that the examples have keeps their last digits.
        return time => Array.Find(examples, each => each.Time.Month == time.Month).Text is { } known
            ? $"{time.Year}{known[(Whole - 1)..]}"
            : (time.Year + ((time.Month - 1) / 12m)).ToString(format, marks);
    }
}
