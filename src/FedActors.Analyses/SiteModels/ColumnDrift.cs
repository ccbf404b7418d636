namespace FedActors.Analyses.SiteModels;

/// <summary>A column's distribution when a model was trained, with which later rows are compared.</summary>
/// <param name="Edges">The upper ends of the bins: a number's deciles, or the indices of a category's levels.</param>
/// <param name="Counts">The rows in each bin, then those above the last edge, then those without a known value.</param>
internal sealed record ColumnDrift(double[] Edges, int[] Counts, double Mean)
{
    private const int Bins = 10;

    // By convention, a population stability index below 0.1 is no change worth acting on.
    private const double IndexMin = 0.1;

    // The normal quantile for one false alarm in 10,000 columns.
    private const double Deviations = 3.72;

    public static ColumnDrift Measure(SchemaColumn column, double[] values)
    {
        double[] sorted = column.HasCategories ? [] : Array.FindAll(values, double.IsFinite);
        Array.Sort(sorted);
        IEnumerable<double> deciles =
            Enumerable.Range(1, sorted is [] ? 0 : Bins - 1).Select(at => sorted[sorted.Length * (long)at / Bins]);
        return Count(column.HasCategories ? [.. Enumerable.Range(0, column.Categories.Count)] : [.. deciles.Distinct()], values);
    }

    /// <summary>Describes how later values differ, or returns null if the change is small or may be chance.</summary>
    /// <param name="rowsPerPerson">A person's rows count as one draw.</param>
    public string? FindChange(SchemaColumn column, double[] values, int rowsPerPerson)
    {
        ColumnDrift later = Count(Edges, values);
        (double rows, double laterRows) = (Counts.Sum(), values.Length);
        (double Before, double After)[] shares =
            [.. Counts.Zip(later.Counts, (before, after) => (before / rows, after / laterRows))];

        // This distance equals the stability index for small changes, and is finite for empty bins (Freeman and Tukey, 1950).
        double index = 4 * shares.Sum(bin => Math.Pow(Math.Sqrt(bin.Before) - Math.Sqrt(bin.After), 2));
        double freedom = Math.Max(1, shares.Count(bin => bin != (0, 0)) - 1), spread = 2 / (9 * freedom);
        double chiSquared = freedom * Math.Pow(1 - spread + (Deviations * Math.Sqrt(spread)), 3);
        double pearson = shares.Where(bin => bin != (0, 0))
            .Sum(bin => Math.Pow(bin.Before - bin.After, 2) * rows * laterRows / ((rows * bin.Before) + (laterRows * bin.After)));
        double tukey = index * rows * laterRows / (rows + laterRows);

        // With sparse bins, each of the two tests has false alarms that the other avoids.
        if (!(index >= IndexMin && Math.Min(pearson, tukey) > chiSquared * rowsPerPerson))
        {
            return null;
        }

        (int most, (double was, double now)) = shares.Index().MaxBy(bin => bin.Item.After - bin.Item.Before);
        string change = $"rose from {100 * was:0} % to {100 * now:0} %";
        if (most == shares.Length - 1)
        {
            return $"missing or unknown values {change}";
        }

        return column.HasCategories
            ? $"\"{column.Categories[most]}\" {change}"
            : $"its mean was {TrainedRange.Format(Mean)} and is {TrainedRange.Format(later.Mean)}";
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static ColumnDrift Count(double[] edges, double[] values)
    {
        var counts = new int[edges.Length + 2];
        double sum = 0;
        foreach (double value in values)
        {
            int found = double.IsFinite(value) ? edges.AsSpan().BinarySearch(value) : edges.Length + 1;
            sum += double.IsFinite(value) ? value : 0;
            counts[found < 0 ? ~found : found]++;
        }

        return new(edges, counts, sum / Math.Max(1, values.Length - counts[^1]));
    }
}
