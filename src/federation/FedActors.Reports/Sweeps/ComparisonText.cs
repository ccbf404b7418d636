namespace FedActors.Reports.Sweeps;

/// <summary>The cells, files and warnings that the comparisons of policies and of faults share.</summary>
internal static class ComparisonText
{
    public static double? Finite(double value) => double.IsFinite(value) ? value : null;

    public static string DescribeMedians(int seeds) => $"Medians of {Figures.Count(seeds, "random seed")}, with their range.";

    public static string ShowRange((double Median, double Min, double Max) over, Func<double, string> show) =>
        show(over.Median) + (over.Min == over.Max ? "" : $" ({show(over.Min)} to {show(over.Max)})");

    /// <summary>Shows a difference in accuracy or loss, with its confidence interval.</summary>
    public static string ShowDifference(PairedDifference difference, ModelMeasure by) => by == ModelMeasure.Accuracy
        ? ShowDifference(difference, size => $"{100 * size:0.0}", " points")
        : ShowDifference(difference, size => Figures.Loss(size));

    public static string ShowDifference(PairedDifference difference, Func<double, string> showSize, string unit = "")
    {
        string Signed(double value) => (value < 0 ? "-" : "+") + showSize(Math.Abs(value));
        (double mean, double margin) = (difference.Mean, difference.Margin);
        return Signed(mean) + unit + (double.IsFinite(margin) ? $" ({Signed(mean - margin)} to {Signed(mean + margin)})" : "");
    }

    public static string WriteRow(params IEnumerable<object?> cells) => string.Join(',', cells.Select(
        cell => cell is string text ? ReportTables.Quote(text) : Convert.ToString(cell, CultureInfo.InvariantCulture))) + "\n";

    /// <param name="head">The name of the first column.</param>
    public static string WriteCurves(string head, IReadOnlyList<PolicyResult> results, Func<PolicyResult, CurvePoint[]> sample) =>
        $"{head},seconds,median,min,max{string.Concat(results[0].Runs.Select(run => $",seed_{run.Seed}"))}\n"
        + string.Concat(results.SelectMany(sample, (result, point) => WriteRow(
        [
            result.Name, point.Seconds, point.Median, point.Min, point.Max,
            .. result.Runs.Select(run => run.ScoreAt(point.Seconds)),
        ])));

    /// <summary>Returns null if no run has failed.</summary>
    public static string? DescribeFailure(PolicyResult result) =>
        result.Runs.FirstOrDefault(run => run.Failure is not null) is { } failed
            ? $"{result.Name} failed with random seed {failed.Seed}: {failed.Failure}"
            : null;

    /// <summary>Describes the run that has missed the most faults. Returns null if every run has met them all.</summary>
    /// <param name="equalSeconds">The time after which no round counts; null for none.</param>
    public static string? DescribeMissedFaults(IEnumerable<PolicyResult> results, double? equalSeconds)
    {
        double FindEnd(PolicyRun run) => Math.Min(run.Seconds, equalSeconds ?? run.Seconds);
        int CountMissed(PolicyRun run) => run.Events.Count(each => each.Seconds >= FindEnd(run));
        PolicyRun? shortest = results.SelectMany(result => result.Runs).Where(run => run.Failure is null).MaxBy(CountMissed);
        if (shortest is null || CountMissed(shortest) == 0)
        {
            return null;
        }

        double? latest = Finite(shortest.Events.Max(each => each.Seconds));
        string last = latest is { } at ? $" The last one begins at {Figures.Seconds(at)}." : "";
        return $"a run ended after {Figures.Seconds(FindEnd(shortest))}, before {CountMissed(shortest)} of the "
            + $"{Figures.Count(shortest.Events.Count, "fault")} (joins, outages, slowdowns and others), which this "
            + $"comparison therefore does not cover.{last} Raise run.time-budget or run.rounds, or move the faults earlier.";
    }
}
