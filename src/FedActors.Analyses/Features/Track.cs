using FedActors.Analyses.Smoothing;

namespace FedActors.Analyses.Features;

/// <summary>
/// The known values of one column in one series, in time order. No method reads beyond the time that it is given.
/// </summary>
internal sealed class Track
{
    // Times are quotients, so equal ones can differ in their last digits.
    private const double Slack = 1e-6;

    private readonly double[] _times, _values, _sums, _squares;

    /// <param name="points">In any order. Values at the same time count as their mean, or as the lowest level.</param>
    public Track(IEnumerable<(double Time, double Value)> points, bool hasLevels)
    {
        (double Time, double Value)[] sorted = [.. points.Where(point => double.IsFinite(point.Time + point.Value))];
        Array.Sort(sorted);
        List<double> times = [], values = [];
        for (int first = 0, end = 0; first < sorted.Length; first = end)
        {
            double sum = 0;
            for (; end < sorted.Length && sorted[end].Time == sorted[first].Time; end++)
            {
                sum += sorted[end].Value - sorted[first].Value;
            }

            times.Add(sorted[first].Time);
            values.Add(sorted[first].Value + (hasLevels ? 0 : sum / (end - first)));
        }

        (_times, _values) = ([.. times], [.. values]);
        (_sums, _squares) = (new double[_times.Length + 1], new double[_times.Length + 1]);
        for (int at = 0; at < _times.Length; at++)
        {
            // Sums of differences from the first value keep their precision when the level is far from zero.
            double difference = _values[at] - _values[0];
            (_sums[at + 1], _squares[at + 1]) = (_sums[at] + difference, _squares[at] + (difference * difference));
        }
    }

    /// <summary>The time of the first value; NaN if there is none.</summary>
    public double Start => _times is [var first, ..] ? first : double.NaN;

    /// <summary>The time of the last value; NaN if there is none.</summary>
    public double End => _times is [.., var last] ? last : double.NaN;

    /// <summary>
    /// Whether the values reach back to the start of the window that ends at this time, and fill a quarter of it.
    /// </summary>
    /// <param name="mayClose">Whether half as many values as in the window before suffice, as with short opening hours.</param>
    public bool Covers(double end, int window, bool mayClose)
    {
        int before = CountUntil(end - window), count = CountUntil(end) - before;
        bool IsUsual() => before - CountUntil(end - (2.0 * window)) is > 0 and var usual && 2 * count >= usual;
        return CountUntil(end - window + 1.5) > 0 && (count >= window / 4.0 || (mayClose && IsUsual()));
    }

    public double Latest(double end) => CountUntil(end) is > 0 and var count ? _values[count - 1] : double.NaN;

    /// <summary>Returns the value within half a step of a time, or NaN.</summary>
    public double Near(double time, double end) =>
        CountUntil(Math.Min(end, time + 0.49)) is > 0 and var count && _times[count - 1] >= time - 0.5
            ? _values[count - 1]
            : double.NaN;

    public double Mean(double end, int window)
    {
        (int first, int count) = (CountUntil(end - window), CountUntil(end));
        return count > first ? _values[0] + ((_sums[count] - _sums[first]) / (count - first)) : double.NaN;
    }

    public double Spread(double end, int window)
    {
        (int first, int count) = (CountUntil(end - window), CountUntil(end));
        double mean = (_sums[count] - _sums[first]) / (count - first);
        double variance = ((_squares[count] - _squares[first]) / (count - first)) - (mean * mean);
        return count - first > 1 ? Math.Sqrt(Math.Max(0, variance)) : double.NaN;
    }

    /// <summary>Returns the mean of the values at a time and at whole seasons before it.</summary>
    public double SeasonalMean(double time, double end, Cycle season, int seasons)
    {
        (double sum, int count) = (0, 0);
        for (int back = 0; back < seasons; back++)
        {
            double value = Near(season.Shift(time, -back), end);
            (sum, count) = double.IsNaN(value) ? (sum, count) : (sum + value, count + 1);
        }

        return sum / count;
    }

    /// <summary>Returns the value at a time's point of the latest known season, or else the latest value.</summary>
    public double RepeatSeason(double time, double end, Cycle season)
    {
        double repeated = Near(season.StepBack(time, end), end);
        return double.IsNaN(repeated) ? Latest(end) : repeated;
    }

    public double GetTime(int index) => _times[index];

    public SmoothedSeries Smooth(SmoothingRules rules, int horizon) => new(_times, _values, rules, horizon);

    /// <summary>Returns null for a short series, and for a signed one among amounts, whose season is in another unit.</summary>
    public Detrended? Detrend(double end, SmoothingRules rules)
    {
        (double[] times, double[] values) = (_times[..CountUntil(end)], _values[..CountUntil(end)]);
        if (rules.AdaptTo(values).IsAmount != rules.IsAmount)
        {
            return null;
        }

        values = rules.Bound(values);
        OutlierSearch.Replace(times, values, rules);
        return Detrended.Compute(times, values, rules);
    }

    public int CountUntil(double end)
    {
        int found = Array.BinarySearch(_times, end + Slack);
        return found >= 0 ? found + 1 : ~found;
    }
}
