using FedActors.Analyses.Features;
using MathNet.Numerics.Statistics;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// Measures how much of the label's variance within the series each planned number explains by itself. Smoothing predicts most
/// of what a copy of the label would, so shuffling such a copy understates its role.
/// </summary>
internal static class PlannedCopies
{
    private const string Explained = "explained by planned columns";

    public static SumLayout AddTo(SumLayout layout, FeaturePlan plan) =>
        ListColumns(plan) is [_, ..] columns ? layout.Exact(SumTopic.Correlations, Explained, columns.Length) : layout;

    public static void Answer(ContestRows rows, int[] test, SumWriter sum)
    {
        foreach ((int at, string column) in ListColumns(rows.Basis.Plan).Index())
        {
            double[] cells = rows.Data.ArrayOf(column);
            int[][] series = [.. test.Where(row => double.IsFinite(cells[row]))
                .GroupBy(row => rows.Series!.SeriesOf(rows.Sources[row]), (_, own) => own.ToArray())];
            double correlation = Correlation.Pearson(Centre(series, cells), Centre(series, rows.Outcomes));
            bool isKnown = double.IsFinite(correlation) && series.Sum(own => own.Length) >= rows.Data.CellMin;
            sum.Values(Explained)[at] = isKnown ? test.Length * Math.Round(correlation * correlation, 4) : 0;
        }
    }

    /// <summary>Returns the column that explains most, or null if no number is planned.</summary>
    public static ColumnShare? Read(FeaturePlan plan, SumReader total, long rows) => ListColumns(plan) is [_, ..] columns
        ? columns.Zip(total.Values(Explained), (column, sum) => new ColumnShare(column, sum / rows)).MaxBy(each => each.Share)
        : null;

    private static string[] ListColumns(FeaturePlan plan) =>
        [.. plan.Features.Where(each => each.Kind == FeatureKind.Departure).Select(each => each.Column)];

    private static IEnumerable<double> Centre(int[][] series, double[] values) =>
        from own in series let mean = own.Average(row => values[row]) from row in own select values[row] - mean;
}
