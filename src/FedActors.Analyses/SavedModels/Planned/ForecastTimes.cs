using FedActors.Analyses.Features;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>A time after the last row of a series.</summary>
/// <param name="Key">The cells that tell its series apart.</param>
/// <param name="Texts">The time as the table would write it, in one column or several.</param>
internal sealed record FutureTime(string[] Key, double Cell, string[] Texts);

/// <summary>Checks the times of a table against a forecast's clock, and continues them.</summary>
internal sealed class ForecastTimes(PlanFeatures features, SeriesPlan series, ForecastTable view)
{
    private const int RecentMonths = 24;

    private readonly TimeWriter _writer = new(series, view);
    private readonly JoinedTimeWriter? _joinedWriter = view.Joined is { } joined ? new(joined) : null;
    private int _closedTimes;

    /// <summary>Set if the table states its zone otherwise than the training tables did.</summary>
    public string? Warning { get; private set; }

    /// <summary>The table's rows at closed times, for which nobody expects a prediction.</summary>
    public int ClosedRows { get; private set; }

    /// <summary>Gives each row at a closed time its problem, and returns the open times that continue each series.</summary>
    /// <param name="written">Each row's time as the table writes it.</param>
    /// <exception cref="MalformedInputException">The rows are not spaced as the training rows were.</exception>
    public FutureTime[] Review(InputBlock block, string[] written)
    {
        (double[] times, double[] keys) = (features.ReadTimes(block), features.NumberSeries(block));
        int[][] allSeries = [.. Enumerable.Range(0, block.Count).Where(row => double.IsFinite(series.ToSteps(times[row])))
            .GroupBy(row => keys[row], (_, rows) => rows.OrderBy(row => times[row]).ToArray())];
        RequireSpacing(allSeries, times);
        string[] telling = series.Calendar is null ? written[^1..] : written;
        TimeKind zone = view.Joined is null ? CalendarColumn.FindZone(telling) : TimeKind.Clock;
        Warning = DescribeZone(zone);

        // Models of earlier releases write ISO 8601.
        string? format = zone == TimeKind.Offset ? "yyyy-MM-ddTHH:mm:ss'Z'" : series.FindFormat(times[^1], written[^1]);
        List<FutureTime> all = [];
        foreach (int[] rows in allSeries)
        {
            double[] future = ReviewSeries(block, rows, times);
            IEnumerable<string[]> texts = Write(future, Array.ConvertAll(rows, row => (times[row], written[row])), format);
            string[] key = features.ReadKey(block, rows.Min());
            all.AddRange(future.Zip(texts, (time, cells) => new FutureTime(key, time, cells)));
        }

        return [.. all];
    }

    public IEnumerable<string> Describe()
    {
        if (Warning is not null)
        {
            yield return $"warning: {Warning}";
        }

        if (_closedTimes > 0)
        {
            yield return $"there is no forecast for {ForecastSpan.Count(_closedTimes, "closed time")}, "
                + "at which a series usually has no rows";
        }
    }

    private IEnumerable<string[]> Write(double[] future, (double Cell, string Text)[] past, string? format)
    {
        if (_joinedWriter is { } writer)
        {
            return future.Select(time => writer.Write(SeriesPlan.ToDate(time) ?? DateTime.UnixEpoch));
        }

        string[] texts = series.Calendar is null || future is []
            ? Array.ConvertAll(future, time => series.FormatTime(time, format))
            : _writer.Write(future, past);
        return texts.Select(text => new[] { text });
    }

    private string? DescribeZone(TimeKind zone) => (series.Calendar, zone) switch
    {
        (null, TimeKind.Offset) => $"the offsets in {series.Time} convert it to UTC. If the training tables had "
            + "local times without offsets, the forecast is wrong; remove them here too",
        _ when series.Step >= SeriesPlan.SecondsPerDay => null,
        (TimeKind.Clock, TimeKind.Offset) => $"{series.Time} has offsets, unlike in training, and is read on its local clock. If "
            + "the training tables were in UTC, the forecast is wrong; convert these times to UTC",
        (TimeKind.Clock or TimeKind.Offset, TimeKind.Utc) => $"{series.Time} is in UTC, but the model has learnt local hours. If "
            + "they differ, the forecast is wrong; write the times with their local offset",
        _ => null,
    };

    private void RequireSpacing(int[][] allSeries, double[] times)
    {
        bool isCalendar = series.Calendar is not null;
        double Place(int row) => isCalendar ? Math.Round(times[row] * SeriesPlan.SecondsPerDay) : series.ToSteps(times[row]);
        double[][] places = [.. allSeries.Select(rows => rows.Select(Place).Distinct().ToArray())];
        double[] gaps = SeriesSpacing.ListGaps(places);
        if (gaps is [] || times.Length <= series.Window / 4)
        {
            return;
        }

        double spacing = isCalendar ? SeriesSpacing.FindStep(places, gaps) / series.Step : gaps[gaps.Length / 2];
        if (spacing is < 0.5 or > 1.9)
        {
            double shown = isCalendar && spacing > 1 && series.Clock == SeriesClock.Months ? Math.Round(spacing) : spacing;
            throw new MalformedInputException(view.Table.Profile.Source, $"its rows are {series.Describe(shown)} apart, but "
                + $"the model has learnt from rows that are {series.Describe(1)} apart. Give it such rows.");
        }
    }

    private double[] ReviewSeries(InputBlock block, int[] rows, double[] times)
    {
        double[] known = [.. rows.Where(row => !double.IsNaN(block.Truths[row])).Select(row => times[row])];
        if (known is [])
        {
            return [];
        }

        var opening = new OpeningTimes(series, known);
        foreach (int row in rows.Where(row => double.IsNaN(block.Truths[row]) && opening.IsClosed(times[row])))
        {
            block.Problems[row] ??= $"closed: the series usually has no {features.Schema.Label.Name} at such a time";
            _closedTimes++;
            ClosedRows++;
        }

        double end = series.ToSteps(times[rows[^1]]);
        ILookup<bool, double> byClosure =
            ListHorizon(known).Where(time => series.ToSteps(time) > end + 0.5).ToLookup(opening.IsClosed);
        _closedTimes += byClosure[true].Count();
        return [.. byClosure[false]];
    }

    /// <summary>Returns the times until one horizon after the last label.</summary>
    private IEnumerable<double> ListHorizon(double[] known)
    {
        IEnumerable<double> times = Enumerable.Range(1, series.Horizon).Select(step => series.Advance(known[^1], step));
        if (view.Zone is { } zone && series.Step < SeriesPlan.SecondsPerDay)
        {
            return times.Where(time => SeriesPlan.ToDate(time) is { } local && !zone.Skips(local));
        }

        if (series is not { Calendar: not null, Clock: SeriesClock.Months })
        {
            return times;
        }

        Func<DateTime, DateTime> rule =
            MonthDays.FindRule([.. known.TakeLast(RecentMonths).Select(SeriesPlan.ToDate).OfType<DateTime>()]);
        return times.Select(SeriesPlan.ToDate).OfType<DateTime>().Select(rule).Select(SeriesPlan.ToCell);
    }
}
