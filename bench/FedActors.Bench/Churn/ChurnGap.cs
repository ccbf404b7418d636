using FedActors.Bench.Harness;

namespace FedActors.Bench.Churn;

/// <summary>What an event has cost in one trial, and the marks for the cells.</summary>
internal sealed record ChurnGap(string Event, double Value, double? WorstMax = null, double? MedianMax = null)
{
    private const string CellsVariable = "FEDACTORS_CHURN_CELLS";

    public string Unit { get; init; } = "points";

    /// <param name="quick">The words of the cells that the short form measures.</param>
    public static bool IsChosen(BenchReport report, string cell, string quick) =>
        (Environment.GetEnvironmentVariable(CellsVariable) ?? (report.IsQuick ? quick : ""))
        .Split(',', StringSplitOptions.TrimEntries).All(cell.Contains);

    /// <summary>Reports the median and the worst cell of each event. A run without a model leaves no figure.</summary>
    public static void Report(BenchReport report, IEnumerable<(string Cell, ChurnGap Gap)> gaps)
    {
        static double? Show(double value) => double.IsFinite(value) ? value : null;
        foreach (IGrouping<string, (string Cell, ChurnGap Gap)> same in gaps.GroupBy(each => each.Gap.Event))
        {
            (double Value, string Name)[] cells =
                [.. same.GroupBy(each => each.Cell, (name, seeds) => (seeds.Average(each => each.Gap.Value), name)).Order()];
            double median = (cells[(cells.Length - 1) / 2].Value + cells[cells.Length / 2].Value) / 2;
            ChurnGap marks = same.First().Gap;
            report.Ours(
                $"{same.Key}: median cell", Show(median), marks.Unit, atMost: marks.MedianMax, note: $"{cells.Length} cells");
            report.Ours(
                $"{same.Key}: worst cell", Show(cells[^1].Value), marks.Unit, atMost: marks.WorstMax, note: cells[^1].Name);
        }
    }
}
