using FedActors.Analyses.Pooling;

namespace FedActors.Computations.Disclosure;

/// <summary>
/// Limits what a site discloses about a numeric column. The resulting statistics are mutually consistent, so comparing them
/// reveals nothing more.
/// </summary>
internal static class NumberDisclosure
{
    /// <param name="rows">The row count that is disclosed with the statistics.</param>
    /// <param name="isMasked">
    /// Whether the statistics are sent masked, in which case the seed node applies the disclosure threshold to counts.
    /// </param>
    public static ColumnProfile Limit(ColumnProfile column, long rows, int cellMin, bool isMasked)
    {
        if (column.Present < Math.Max(1, cellMin) || column.Quantiles.Count == 0)
        {
            return column with { Present = 0, Mean = 0, Squares = 0, Quantiles = [] };
        }

        column = Dominance.Remove(column, cellMin);
        if (!(isMasked && Dominance.IsBinary(column)) && DominantValue(column, cellMin) is { } value)
        {
            column = column with { Mean = value, Squares = 0, Quantiles = [value] };
        }

        long present = Math.Min(column.Present, rows);
        if (!isMasked && Threshold.IsFew(rows - present, cellMin))
        {
            present = rows - cellMin >= cellMin ? rows - cellMin : rows;
        }

        // The minimum and maximum each disclose one row's value. If the column has more values than quantiles, replace both
        // extremes with the 1st and 99th percentiles.
        IReadOnlyList<double> quantiles = cellMin > 1 && column.Present > column.Quantiles.Count && column.Quantiles is [_, var low, .., var high, _]
            ? [.. column.Quantiles.Select(each => Math.Clamp(each, low, high))] : column.Quantiles;
        return column with { Present = present, Squares = present == column.Present ? column.Squares : column.Squares * present / column.Present, Quantiles = quantiles };
    }

    /// <summary>
    /// Returns the value that all but a few rows share, or null if there is no such value. The mean and standard deviation
    /// would reveal the values of those few rows.
    /// </summary>
    private static double? DominantValue(ColumnProfile column, int cellMin)
    {
        IReadOnlyList<double> quantiles = column.Quantiles;
        (double value, int repeats) = FindLongestRun(quantiles);
        double others = quantiles.Count - repeats;
        if (others == 0)
        {
            return null;
        }

        if (column.Present > quantiles.Count)
        {
            // Take the larger of two lower bounds on the number of rows that have a different value. The first bound counts 1 %
            // of the rows for each inner quantile that differs; the second is derived from the sum of squares and the column's
            // extremes.
            double farthest = Math.Max(value - quantiles[0], quantiles[^1] - value);
            double squares = column.Squares + (column.Present * Math.Pow(column.Mean - value, 2));
            others = Math.Max((others - 2) * column.Present / (quantiles.Count - 1), squares / (farthest * farthest));
        }

        return others < cellMin - 0.01 ? value : null;
    }

    /// <summary>Returns the least of the most frequent values.</summary>
    private static (double Value, int Repeats) FindLongestRun(IReadOnlyList<double> values)
    {
        double[] sorted = [.. values];
        Array.Sort(sorted);
        (double Value, int Repeats) longest = (sorted[0], 0);
        for (int start = 0, end = 1; end <= sorted.Length; end++)
        {
            if (end == sorted.Length || sorted[end] != sorted[start])
            {
                longest = end - start > longest.Repeats ? (sorted[start], end - start) : longest;
                start = end;
            }
        }

        return longest;
    }
}
