using FedActors.Analyses.Features;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>Writes the future times of a series as its table writes the past ones.</summary>
internal sealed class TimeWriter
{
    private const int ExamplesMax = 32;

    private readonly SeriesPlan _series;
    private readonly TimeKind? _unit;
    private readonly ColumnEncoder _localClock;
    private readonly StatedZone? _zone;

    public TimeWriter(SeriesPlan series, ForecastTable view)
    {
        (Table table, _zone) = (view.Table, view.Zone);
        int place = table.PlaceOf(series.Time)!.Value;
        var column = new SchemaColumn(series.Time, ColumnKind.Date) { IsLocalTime = true };
        (_series, _unit) = (series, table.Readings[place].Periods);
        _localClock = new ColumnEncoder(place, column, table.Readings[place], Cells.Usual, table.Options);
    }

    /// <summary>Uses ISO 8601 unless the table's spelling reads back as the same times.</summary>
    /// <param name="past">The series' rows, in time order.</param>
    public string[] Write(double[] future, (double Cell, string Text)[] past)
    {
        (double last, string text) = past[^1];
        if (Read(text) is not { } shown)
        {
            return Array.ConvertAll(future, cell => _series.FormatTime(cell));
        }

        // A model that has learnt from UTC reads the cells in UTC.
        double shift = SeriesPlan.ToCell(shown) - last;
        double[] local = Array.ConvertAll(future, cell => cell + shift);
        var spelling = new TimeSpelling([.. ListExamples(past)], _unit);
        string[] texts = Array.ConvertAll(local, cell => spelling.Write(SeriesPlan.ToDate(cell) ?? default));
        if (!texts.Select(Read).SequenceEqual(local.Select(SeriesPlan.ToDate)))
        {
            string? format = DateText.HasOffset(text) ? "s" : null;
            texts = Array.ConvertAll(local, cell => _series.FormatTime(cell, format));
        }

        string offset = text[DateText.RemoveOffset(text).Length..];
        return [.. texts.Zip(local, (each, cell) => each + (_zone?.FormatOffset(SeriesPlan.ToDate(cell) ?? default) ?? offset))];
    }

    private DateTime? Read(string text) => _localClock.Read(text, out double days) == 0 ? SeriesPlan.ToDate(days) : null;

    /// <summary>The latest rows show all hours or months, and earlier ones show how small numbers are padded.</summary>
    private IEnumerable<(DateTime Time, string Text)> ListExamples((double Cell, string Text)[] past)
    {
        for (int back = 1; back <= past.Length; back += back < ExamplesMax ? 1 : past.Length / ExamplesMax)
        {
            if (Read(past[^back].Text) is { } time)
            {
                yield return (time, FullWidth.Plain(DateText.RemoveOffset(past[^back].Text)));
            }
        }
    }
}
