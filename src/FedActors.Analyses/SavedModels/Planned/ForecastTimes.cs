using System.Text.RegularExpressions;
using FedActors.Analyses.Features;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>A time after the last row of a series.</summary>
/// <param name="Text">The time as the table would write it.</param>
internal sealed record FutureTime(string Key, double Cell, string Text);

/// <summary>Checks the times of a table against a forecast's clock, and continues them.</summary>
internal sealed partial class ForecastTimes(PlanFeatures features, SeriesPlan series, string source)
{
    private bool _hasOffsets;

    /// <summary>Returns the times that continue each series.</summary>
    /// <param name="written">Each row's time as the table writes it.</param>
    /// <exception cref="MalformedInputException">The rows are not spaced as the training rows were.</exception>
    public FutureTime[] Review(InputBlock block, string[] written)
    {
        (double[] times, double[] keys) = (features.ReadTimes(block), features.NumberSeries(block));
        int[][] allSeries = [.. Enumerable.Range(0, block.Count).Where(row => double.IsFinite(times[row]))
            .GroupBy(row => keys[row], (_, rows) => rows.ToArray())];
        RequireSpacing(allSeries, times);

        _hasOffsets = Offset().IsMatch(written[^1]);
        string? format = _hasOffsets ? "yyyy-MM-ddTHH:mm:ss'Z'" : series.FindFormat(times[^1], written[^1]);
        return [.. allSeries.SelectMany(rows => ListFuture(block, rows, times).Select(
            time => new FutureTime(series.Key is null ? "" : block.Written[rows[0]][^1], time, series.FormatTime(time, format))))];
    }

    public IEnumerable<string> Describe()
    {
        if (_hasOffsets)
        {
            yield return $"warning: the offsets in {series.Time} convert it to UTC. If the training tables had "
                + "local times without offsets, the forecast is wrong; remove them here too";
        }
    }

    [GeneratedRegex(@":\d\d(\.\d+)? ?[+-]\d\d(:?\d\d)?$")]
    private static partial Regex Offset();

    private void RequireSpacing(int[][] allSeries, double[] times)
    {
        double[] gaps =
        [
            .. allSeries.Select(rows => rows.Select(row => series.ToSteps(times[row])).Distinct().Order().ToArray())
                .SelectMany(steps => steps.Zip(steps.Skip(1), (before, after) => after - before)).Order(),
        ];
        if (gaps is not [] && gaps[gaps.Length / 2] is (< 0.5 or > 1.9) and var spacing && times.Length > series.Window / 4)
        {
            throw new MalformedInputException(source, $"its rows are {series.Describe(spacing)} apart, but the model has "
                + $"learnt from rows that are {series.Describe(1)} apart. Give it such rows.");
        }
    }

    /// <summary>Returns the times after the last row of a series, until one horizon after its last label.</summary>
    private IEnumerable<double> ListFuture(InputBlock block, int[] rows, double[] times)
    {
        if (rows.Where(row => !double.IsNaN(block.Truths[row])).Max(row => (double?)times[row]) is not { } known)
        {
            return [];
        }

        double end = series.ToSteps(rows.Max(row => times[row]));
        return Enumerable.Range(1, series.Horizon).Select(step => series.Advance(known, step))
            .Where(time => series.ToSteps(time) > end + 0.5);
    }
}
