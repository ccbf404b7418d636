namespace FedActors.Analyses.Features;

/// <summary>
/// Learns from one series at which times of the week, or in which months, it has no rows. Each such slot is a hidden Markov
/// chain that is open or closed, so a holiday changes nothing, and a new schedule takes over after two or three weeks.
/// Shorter steps than months also close during a long break that recurs each year.
/// </summary>
internal sealed class OpeningTimes
{
    private const int CyclesMax = 26, CyclesAfter = 2;

    // The chances that a slot changes its state in a cycle, that a closed one has a row, and that an open one has none.
    private const double Change = 0.005, Exception = 0.03, GapMin = 0.1;

    // The chance that a slot is closed, before its rows are seen. One empty weekend suffices, but one other day does not.
    private const double Prior = 0.05, WeekendPrior = 0.25;

    // A long break lasts over a week and this many usual distances. It is a closure if this many years have had it.
    private const int BreakDistances = 8, YearsMin = 2;

    private readonly SeriesPlan _series;
    private readonly double _last, _gap, _breakMin;

    // In steps after the last row, in ascending order.
    private readonly long[] _known;
    private readonly HashSet<DayOfWeek?> _weekdays;
    private readonly int[] _cycles;

    /// <param name="cells">The times of the series' rows with a label; at least one.</param>
    public OpeningTimes(SeriesPlan series, double[] cells)
    {
        (_series, _last) = (series, series.ToSteps(cells.Max()));
        _known = [.. cells.Select(Place).Distinct().Order()];
        _weekdays = [.. cells.Select(cell => SeriesPlan.ToDate(cell)?.DayOfWeek)];
        _cycles = [.. ListCycles().Select(seconds => seconds / series.Step)
            .Where(steps => steps >= 2 && double.IsInteger(steps)).Select(steps => (int)steps)];

        long[] distances = [.. _known.Zip(_known.Skip(1), (before, after) => after - before).Order().DefaultIfEmpty(1)];
        _breakMin = Math.Max((7 * SeriesPlan.SecondsPerDay / series.Step) + 1, BreakDistances * distances[distances.Length / 2]);
        GapShare = _cycles is [var cycle, ..] ? MeasureGaps(cycle) : distances.Average(distance => Math.Sign(distance - 1));

        // The root overstates the share of gaps, because a lost forecast is worse than a needless one.
        _gap = Math.Clamp(Math.Sqrt(GapShare), GapMin, 1 - GapMin);
    }

    /// <summary>The share of the open times that have no row.</summary>
    public double GapShare { get; }

    public bool IsClosed(double cell)
    {
        DayOfWeek? day = _series.Clock == SeriesClock.Seconds ? SeriesPlan.ToDate(cell)?.DayOfWeek : null;
        double prior = day is DayOfWeek.Saturday or DayOfWeek.Sunday && !_weekdays.Contains(day) ? WeekendPrior : Prior;
        return _cycles.Any(cycle => EstimateClosure(Place(cell), cycle, prior) > 0.5) || IsInYearlyBreak(Place(cell));
    }

    private bool IsInYearlyBreak(long place)
    {
        if (_series is not { Calendar: not null, Clock: SeriesClock.Seconds })
        {
            return false;
        }

        double year = 12 * SeriesPlan.SecondsPerMonth / _series.Step, latest = Math.Max(1, Math.Ceiling(place / year));
        return Enumerable.Range(0, YearsMin).Select(back => MeasureBreak(place - (long)Math.Round((latest + back) * year)))
            .All(length => length >= _breakMin && length < year);
    }

    /// <summary>Returns the distance between the rows around a place; 0 at a row, and outside the series.</summary>
    private long MeasureBreak(long place) =>
        ~Array.BinarySearch(_known, place) is > 0 and var next && next < _known.Length ? _known[next] - _known[next - 1] : 0;

    private long Place(double cell) => (long)Math.Round(_series.ToSteps(cell) - _last);

    /// <summary>A series of less than two weeks learns its hours from its days, too.</summary>
    private double[] ListCycles()
    {
        const double Day = SeriesPlan.SecondsPerDay, Week = 7 * Day;
        return _series switch
        {
            { Calendar: null } => [],
            { Clock: SeriesClock.Months } => [12 * SeriesPlan.SecondsPerMonth],
            _ when -_known[0] * _series.Step < 2 * Week => [Day, Week],
            _ => [Week],
        };
    }

    /// <summary>Returns null outside the series and in a break of over a cycle, which say nothing about the schedule.</summary>
    private bool? HasRow(long place, int cycle)
    {
        int found = Array.BinarySearch(_known, place), next = ~found;
        if (found >= 0)
        {
            return true;
        }

        return next == 0 || next == _known.Length || _known[next] - _known[next - 1] > cycle ? null : false;
    }

    /// <summary>Returns the share of the recent rows that have no row one cycle later.</summary>
    private double MeasureGaps(int cycle) => _known.Where(place => place > (long)-CyclesMax * cycle)
        .Select(place => HasRow(place + cycle, cycle)).OfType<bool>().DefaultIfEmpty(true).Average(has => has ? 0 : 1);

    private double EstimateClosure(long place, int cycle, double closed)
    {
        // A past time is judged by the cycles on both sides of it, because an early one has none before it.
        long ahead = (long)Math.Ceiling((double)place / cycle), latest = place - (cycle * Math.Max(-CyclesAfter, ahead));
        for (long back = CyclesMax - 1; back >= 0; back--)
        {
            if (HasRow(latest - (back * cycle), cycle) is { } hasRow)
            {
                closed += Change * (1 - (2 * closed));
                double ratio = hasRow ? Exception / (1 - _gap) : (1 - Exception) / _gap;
                closed = closed * ratio / ((closed * ratio) + 1 - closed);
            }
        }

        return closed;
    }
}
