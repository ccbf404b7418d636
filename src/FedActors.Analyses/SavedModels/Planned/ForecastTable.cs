using FedActors.Analyses.Features;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>A view of a table whose time column reads as a forecast expects.</summary>
internal sealed record ForecastTable(Table Table)
{
    /// <summary>Null unless the times have got their offsets from a Parquet file's zone.</summary>
    public StatedZone? Zone { get; private init; }

    /// <summary>Null if the time is a plain column.</summary>
    public JoinedTime? Joined { get; private init; }

    /// <exception cref="DataRequestException">The times could mean two things, or a joined one is invalid.</exception>
    public static ForecastTable Open(Table table, SeriesPlan series)
    {
        TimeKind? unit = series.Calendar >= TimeKind.Week ? series.Calendar : ForecastSpan.FindUnit(series.Step);
        if (JoinedTime.Read(table, series.Time, unit) is { } joined)
        {
            return new(joined.AddTo(table)) { Joined = joined };
        }

        if (series.Calendar is null || table.PlaceOf(series.Time) is not { } place)
        {
            return new(table);
        }

        if (series is { HasLocalCalendar: true, Calendar: not TimeKind.Utc } && StatedZone.Find(table, series.Time) is { } zone)
        {
            string[] local = Array.ConvertAll(FreeText.ReadCells(table, series.Time), zone.AddOffset);
            return new(table.With(table.Options, [series.Time], (_, row) => local[row])) { Zone = zone };
        }

        if (series.Step < SeriesPlan.SecondsPerDay)
        {
            return new(table);
        }

        var finder = new PeriodFinder(table.Profile.Source, series.Time, ForecastSpan.FindUnit(series.Step));
        return new(table.WithPeriods(place, finder.Find(FreeText.ReadCells(table, series.Time))));
    }
}
