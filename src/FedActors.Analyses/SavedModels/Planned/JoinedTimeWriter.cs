using System.Text.RegularExpressions;
using FedActors.Analyses.Features;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>Writes a future time in the columns of a <see cref="JoinedTime"/>, by replacing the parts of the latest.</summary>
internal sealed partial class JoinedTimeWriter
{
    private const int DatesMax = 400;

    private readonly TimeFormat _format;
    private readonly string _latest;
    private readonly bool _endsAt24;
    private readonly TimeSpelling? _dates;

    // How the table writes each value of each part, and the fewest digits that a part has.
    private readonly Dictionary<(int Part, double Value), string> _known = [];
    private readonly int[] _widths;

    public JoinedTimeWriter(JoinedTime joined)
    {
        _format = joined.Format;
        (DateTime Time, string Text, string[] Parts)[] past = [.. joined.Times.OrderByDescending(each => each.Value)
            .Select(each => (each.Value, each.Key, Array.ConvertAll(_format.Split(each.Key)!, place => each.Key[place])))];

        // A clock without its hour, such as 5 for 00:05, does not show how the parts are written at other times.
        past = past.All(each => each.Parts.Contains("")) ? past : Array.FindAll(past, each => !each.Parts.Contains(""));
        _latest = past[0].Text;
        _endsAt24 = past.Any(each => _format.Parts.Zip(each.Parts)
            .Any(part => part is (TimePart.Hour or TimePart.Clock, ['2', '4', ..])));
        _widths = [.. _format.Parts.Select((_, at) => past.Min(each => Digits().Match(each.Parts[at]).Length))];
        foreach ((DateTime time, _, string[] parts) in past)
        {
            foreach ((int at, string text) in parts.Index())
            {
                _known.TryAdd((at, Evaluate(_format.Parts[at], time)), text);
            }
        }

        if (Array.IndexOf(_format.Parts, TimePart.Date) is >= 0 and var date)
        {
            _dates = new TimeSpelling(
                [.. past.Select(each => (FindDay(each.Time), each.Parts[date])).Distinct().Take(DatesMax)], unit: null);
        }
    }

    /// <summary>Returns a cell for each column. A date is in ISO 8601 unless the table's spelling reads back.</summary>
    public string[] Write(DateTime time)
    {
        string text = Spell(time, _dates);
        return (_format.Read(text) == time ? text : Spell(time, dates: null)).Split(TimeFormat.Separator);
    }

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Digits();

    /// <summary>Returns the value of a date's own column. Midnight can be hour 24 of the day before.</summary>
    private DateTime FindDay(DateTime time)
    {
        DateTime day = _endsAt24 ? time.AddTicks(-1).Date : time.Date;
        return _format.Parts.Length == 1 ? time : day;
    }

    private double Evaluate(TimePart part, DateTime time) => part switch
    {
        TimePart.Date => SeriesPlan.ToCell(FindDay(time)),
        TimePart.Clock => time.TimeOfDay.TotalSeconds,
        _ => _format.Number(part, part is < TimePart.Date or TimePart.Weekday ? FindDay(time) : time) ?? 0,
    };

    private string Spell(DateTime time, TimeSpelling? dates)
    {
        string text = _latest;
        foreach ((int at, Range place) in _format.Split(_latest)!.Index().Reverse())
        {
            string part = _known.GetValueOrDefault((at, Evaluate(_format.Parts[at], time)))
                ?? SpellNew(at, _latest[place], time, dates);
            text = text[..place.Start] + part + text[place.End..];
        }

        return text;
    }

    /// <summary>Writes a value that the table does not have yet.</summary>
    private string SpellNew(int at, string latest, DateTime time, TimeSpelling? dates)
    {
        string number = $"{Evaluate(_format.Parts[at], time)}".PadLeft(_widths[at], '0');
        return _format.Parts[at] switch
        {
            TimePart.Date => dates?.Write(FindDay(time)) ?? TypedText.Of(FindDay(time)),
            TimePart.Clock => $"{time:HH:mm:ss}",
            TimePart.HalfDay => $"{time:tt}",
            TimePart.Weekday => $"{FindDay(time):ddd}",
            TimePart.Month when _widths[at] == 0 => $"{FindDay(time):MMM}",
            _ => _widths[at] == 0 ? number : Digits().Replace(latest, number, count: 1),
        };
    }
}
