namespace FedActors.Computations.Disclosure;

/// <summary>
/// The dominance rule of statistical disclosure control. If a few extreme values account for most of a column's variance, the
/// largest could be inferred from the mean and standard deviation, so the extreme values are excluded from both statistics.
/// </summary>
internal static class Dominance
{
    private const double ShareMin = 0.8, DeviationsMin = 10;

    /// <summary>
    /// Returns the column's statistics without the influence of dominant values. The returned profile has no sample of values,
    /// so applying this method to the result has no effect.
    /// </summary>
    public static ColumnProfile Remove(ColumnProfile column, int cellMin)
    {
        // For a binary column, the seed node applies the disclosure threshold to the number of ones instead.
        if (column.Sample.Count <= cellMin || NumberDisclosure.IsBinary(column))
        {
            return column with { Sample = [] };
        }

        double[] sorted = [column.Quantiles[0], .. column.Sample.Skip(1).SkipLast(1).Select(value => (double)value), column.Quantiles[^1]];
        ReadOnlySpan<double> rest = sorted;
        (double mean, double squares) = (column.Mean, column.Squares);
        while (WithoutFew(rest, mean, squares, column.Present, cellMin) is { IsEmpty: false } fewer)
        {
            rest = fewer;
            (mean, squares) = Moments(rest, column.Present);
        }

        (double least, double greatest) = (rest[0], rest[^1]);
        return column with
        {
            Mean = mean, Squares = squares, Quantiles = [.. column.Quantiles.Select(value => Math.Clamp(value, least, greatest))], Sample = [],
        };
    }

    /// <summary>
    /// Removes the smallest set of extreme values that dominates the rest. Returns an empty span if there is no such set.
    /// </summary>
    private static ReadOnlySpan<double> WithoutFew(ReadOnlySpan<double> sorted, double mean, double squares, long present, int cellMin)
    {
        // For a column with many rows, the sample may miss some extreme values, but no value is farther from the mean than the
        // minimum or maximum.
        double farthest = Math.Max(mean - sorted[0], sorted[^1] - mean), few = cellMin * farthest * farthest;
        double median = sorted[sorted.Length / 2];
        for (int removed = 1; removed < cellMin && sorted.Length > cellMin && few >= ShareMin * squares; removed++)
        {
            bool isLow = median - sorted[0] > sorted[^1] - median;
            double extreme = isLow ? sorted[0] : sorted[^1];
            sorted = isLow ? sorted[1..] : sorted[..^1];
            (double restMean, double restSquares) = Moments(sorted, present);
            if (restSquares <= (1 - ShareMin) * squares && Math.Abs(extreme - restMean) > DeviationsMin * Math.Sqrt(restSquares / present))
            {
                return sorted;
            }
        }

        return [];
    }

    /// <summary>Returns the mean of the sample, and its sum of squares scaled to <paramref name="present"/> values.</summary>
    private static (double Mean, double Squares) Moments(ReadOnlySpan<double> values, long present)
    {
        var spread = default(RunningMoments);
        foreach (double value in values)
        {
            spread.Add(value);
        }

        (double mean, double squares) = spread.Moments();
        return (mean, squares * present / values.Length);
    }
}
