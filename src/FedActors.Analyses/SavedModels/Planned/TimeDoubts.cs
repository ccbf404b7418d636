using FedActors.Analyses.Features;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>Names the times in a series that could spoil its forecast.</summary>
/// <param name="known">The series' rows with a label, in time order; at least one.</param>
internal sealed class TimeDoubts(KnownValue[] known, SeriesPlan series)
{
    // The last gap is doubtful if it is this many times as long as any other.
    private const double GapFactor = 2;

    private const double AbsentShareMax = 0.25;
    private const int RowsMin = 10;

    public string? DescribeRepeat()
    {
        // An hour repeats when summer time ends.
        if (series is { Clock: SeriesClock.Seconds, Step: < SeriesPlan.SecondsPerDay })
        {
            return null;
        }

        return known.Zip(known.Skip(1))
            .Where(pair => pair.First.Time == pair.Second.Time && pair.First.Value != pair.Second.Value)
            .Select(pair => $"lines {pair.First.Line} and {pair.Second.Line} have the same {series.Time}, so the forecast reads "
                + "the mean of their values. Correct the time, or add the rows up")
            .LastOrDefault();
    }

    public string? DescribeLastGap()
    {
        double[] gaps = [.. known.Zip(known.Skip(1), (before, after) => after.Time - before.Time)];
        if (known.Length < RowsMin || gaps[^1] <= Math.Max(series.Window, GapFactor * gaps[..^1].Max()))
        {
            return null;
        }

        return $"{series.Time} in line {known[^1].Line} is {series.Describe(gaps[^1])} after all other rows of its series, and "
            + "the forecast starts there. Correct it if it is mistyped";
    }

    /// <summary>Exports of sales often omit the times without any. Closed times do not count as absent.</summary>
    public string? DescribeAbsentRows()
    {
        double share = new OpeningTimes(series, Array.ConvertAll(known, row => row.Cell)).GapShare;
        if (known.Length < RowsMin || share <= AbsentShareMax || known.Any(row => row.Value == 0))
        {
            return null;
        }

        return $"the series that ends in line {known[^1].Line} has many gaps, which count as unknown. If they mean zero, the "
            + "forecast is too high: add those rows with a 0";
    }
}
