using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Contests.States;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// How the times of the sites' series are spaced. Lengths are in seconds for dates, and are means over the sites.
/// </summary>
/// <param name="Step">The median distance between a series' times; 0 if no series has two.</param>
/// <param name="StepSpread">The standard deviation of that distance among the sites.</param>
/// <param name="Period">The length of a typical series.</param>
internal sealed record SeriesSurvey(double Step, double StepSpread, double Period)
{
    public const int Length = 8;

    /// <summary>Whether the sites' steps are alike enough for one forecast.</summary>
    public bool HasOneSpacing => StepSpread <= Step / 5;

    /// <inheritdoc cref="SiteSurvey.RepeatsTimes"/>
    public bool RepeatsTimes { get; init; }

    /// <inheritdoc cref="SiteSurvey.HasEvents"/>
    public bool HasEvents { get; init; }

    /// <summary>Whether a site has several series.</summary>
    public bool HasSeveral { get; init; }

    /// <summary>Whether a site has rows without a time.</summary>
    public bool LacksTimes { get; init; }

    /// <summary>Returns the length of the period that evenly spread values would cover, which hides the first and last.</summary>
    public static double MeasurePeriod(double[] values)
    {
        double mean = values.Average(), period = Math.Sqrt(12 * values.Average(value => (value - mean) * (value - mean)));
        return Math.Round(period * 16 / Math.ScaleB(1, Math.ILogB(period + 1e-9))) * Math.ScaleB(
            1, Math.ILogB(period + 1e-9)) / 16;
    }

    public static void Write(ISiteData data, StudyColumn time, string label, Span<double> sums)
    {
        double[] keys = data.ArrayOf(Study.SeriesColumn), labels = data.ArrayOf(label);
        double[] times =
            Array.ConvertAll(data.ArrayOf(time.Name), cell => time.IsDate ? Math.Round(cell * SeriesPlan.SecondsPerDay) : cell);
        int[] timed = [.. Enumerable.Range(0, data.Rows).Where(row => double.IsFinite(times[row]))];
        double[][] series =
            [.. timed.GroupBy(row => keys[row], row => times[row]).Select(each => each.Distinct().Order().ToArray())];
        double[] steps = SeriesSpacing.ListGaps(series);
        if (steps.Length >= data.CellMin)
        {
            double step = time switch
            {
                { Calendar: not null } => SeriesSpacing.FindStep(series, steps),
                { IsDate: true } => steps[steps.Length / 2],

                // Decimal steps such as 0.1 differ in their last digits.
                _ => double.Parse($"{steps[steps.Length / 2]:G6}", CultureInfo.InvariantCulture),
            };
            double period = series.Sum(each => each.Length * MeasurePeriod(each)) / series.Sum(each => each.Length);
            (sums[0], sums[1], sums[2], sums[3]) = (1, step, step * step, period);
        }

        // Offsets tell apart the two hours that have the same local time when summer time ends.
        int different = time.Calendar == TimeKind.Offset && data.Times is { } instants
            ? timed.DistinctBy(row => (keys[row], instants[row])).Count()
            : series.Sum(each => each.Length);
        sums[4] = different < timed.Length ? 1 : 0;
        sums[5] = sums[4] > 0 && Repeats.AreUsual(timed.Select(row => (keys[row], times[row], labels[row]))) ? 1 : 0;
        sums[6] = series.Length > 1 ? 1 : 0;
        sums[7] = timed.Length < data.Rows ? 1 : 0;
    }

    public static SeriesSurvey Read(double[] sums)
    {
        double sites = Math.Max(1, sums[0]), step = sums[1] / sites;
        return new SeriesSurvey(step, Math.Sqrt(Math.Max(0, (sums[2] / sites) - (step * step))), sums[3] / sites)
        {
            RepeatsTimes = sums[4] > 0, HasEvents = sums[5] > 0, HasSeveral = sums[6] > 0, LacksTimes = sums[7] > 0,
        };
    }
}
