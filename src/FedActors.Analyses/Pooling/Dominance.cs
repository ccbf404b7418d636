namespace FedActors.Analyses.Pooling;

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
        if (column.Sample.Count <= cellMin || IsBinary(column))
        {
            return column with { Sample = [] };
        }

        double[] sorted = [column.Quantiles[0], .. column.Sample.Skip(1).SkipLast(1).Select(value => (double)value), column.Quantiles[^1]];
        ReadOnlySpan<double> rest = Trim(sorted, column.Mean, column.Squares, column.Present, cellMin);
        (double mean, double squares) = rest.Length < sorted.Length ? Moments(rest, column.Present) : (column.Mean, column.Squares);

        // The ends are exact and the sample is rounded, so equal values can seem out of order.
        (double least, double greatest) = (Math.Min(rest[0], rest[^1]), Math.Max(rest[0], rest[^1]));
        return column with
        {
            Mean = mean, Squares = squares, Quantiles = [.. column.Quantiles.Select(value => Math.Clamp(value, least, greatest))], Sample = [],
        };
    }

    public static bool IsBinary(ColumnProfile column) =>
        column.Kind == ColumnKind.Number && column.Quantiles.Count > 0 && column.Quantiles.All(value => value is 0 or 1);

    /// <summary>Returns the range of the other people's values if a few people dominate, and otherwise null.</summary>
    public static NumberRange? FindRest(SiteValues column, int cellMin)
    {
        double[] scores = column.People.Repeat ? ScorePeople(column) : column.Values;

        // At a very small site, the majority counts as ordinary.
        cellMin = Math.Min(cellMin, (scores.Length + 1) / 2);
        if (cellMin < 2)
        {
            return null;
        }

        (double mean, double squares) = Moments(scores, scores.Length);
        if (squares == 0 || !CanDominate(NumberRange.Enclose(scores), mean, squares, cellMin))
        {
            return null;
        }

        double[] sorted = [.. scores];
        Array.Sort(sorted);
        ReadOnlySpan<double> rest = Trim(sorted, mean, squares, scores.Length, cellMin);
        var ordinary = new NumberRange(rest[0], rest[^1]);
        return rest.Length == scores.Length
            ? null
            : NumberRange.Enclose([.. column.Values.Where((_, row) => ordinary.Contains(scores[column.People[row]]))]);
    }

    /// <summary>Gives each person one signed number, whose square is what all their rows add to the sum of squares.</summary>
    private static double[] ScorePeople(SiteValues column)
    {
        (double[] least, double[] greatest) = column.SortExtremes();
        double centre = (least[least.Length / 2] + greatest[least.Length / 2]) / 2;
        double[] sums = new double[least.Length], squares = new double[least.Length];
        foreach ((int row, double value) in column.Values.Index())
        {
            sums[column.People[row]] += value - centre;
            squares[column.People[row]] += (value - centre) * (value - centre);
        }

        return [.. squares.Zip(sums, (square, sum) => Math.CopySign(Math.Sqrt(square), sum))];
    }

    private static ReadOnlySpan<double> Trim(ReadOnlySpan<double> sorted, double mean, double squares, long present, int cellMin)
    {
        while (WithoutFew(sorted, mean, squares, present, cellMin) is { IsEmpty: false } fewer)
        {
            sorted = fewer;
            (mean, squares) = Moments(sorted, present);
        }

        return sorted;
    }

    private static bool CanDominate(NumberRange all, double mean, double squares, int cellMin)
    {
        double farthest = Math.Max(mean - all.Least, all.Greatest - mean);
        return cellMin * farthest * farthest >= ShareMin * squares;
    }

    /// <summary>
    /// Removes the smallest set of extreme values that dominates the rest. Returns an empty span if there is no such set.
    /// </summary>
    private static ReadOnlySpan<double> WithoutFew(ReadOnlySpan<double> sorted, double mean, double squares, long present, int cellMin)
    {
        // For a column with many rows, the sample may miss some extreme values, but no value is farther from the mean than the
        // minimum or maximum.
        bool canDominate = CanDominate(new NumberRange(sorted[0], sorted[^1]), mean, squares, cellMin);
        double median = sorted[sorted.Length / 2];
        for (int removed = 1; removed < cellMin && sorted.Length > cellMin && canDominate; removed++)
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
