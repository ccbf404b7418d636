namespace FedActors.Computations.Statistics;

/// <summary>
/// Estimates quantiles from the summed histogram of a column. Each estimate lies within the range of the data, although no site
/// discloses its extremes.
/// </summary>
internal static class HistogramQuantiles
{
    private static readonly double[] Shares = [0.05, 0.25, 0.5, 0.75, 0.95];

    /// <param name="bins">The number of rows in each bin. Sparse bins are merged in place.</param>
    /// <param name="frame">The centre and scale that convert <see cref="ColumnLayout.Edges"/> to the column's units.</param>
    public static double[] Of(Span<double> bins, (double Centre, double Unit) frame, double mean, int cellMin)
    {
        SmallCells.Merge(bins, cellMin);
        int first = bins.IndexOfAnyExcept(0), last = bins.LastIndexOfAnyExcept(0);
        if (first == last)
        {
            return Constant(mean);
        }

        double total = 0;
        foreach (double bin in bins)
        {
            total += bin;
        }

        double[] found = new double[Shares.Length];
        for (int i = 0; i < found.Length; i++)
        {
            double left = Shares[i] * total;
            int bin = first;
            for (; bin < last && left > bins[bin]; bin++)
            {
                left -= bins[bin];
            }

            // The outermost bins are unbounded, so use their inner edges, which always lie within the range of the data.
            double[] edges = ColumnLayout.Edges;
            double place = bin == first ? edges[first] : bin == last ? edges[last - 1]
                : edges[bin - 1] + (left / bins[bin] * (edges[bin] - edges[bin - 1]));
            found[i] = frame.Centre + (frame.Unit * place);
        }

        return found;
    }

    public static double[] Constant(double value) => [.. Shares.Select(_ => value)];

    public static double[] OfZerosAndOnes(double mean) => [.. Shares.Select(share => share > 1 - mean ? 1.0 : 0.0)];

    /// <summary>
    /// Whether a column holds only 0 and 1. The mean square of such a column equals its mean, and its rows lie in the bins of
    /// those two values.
    /// </summary>
    public static bool AreZerosAndOnes(ReadOnlySpan<double> bins, (double Centre, double Unit) frame, double mean, double deviation)
    {
        if (mean is <= 0 or >= 1 || Math.Abs((deviation * deviation / (mean * (1 - mean))) - 1) > 0.002)
        {
            return false;
        }

        int BinOf(double value) => ColumnLayout.Edges.Count(edge => frame.Centre + (edge * frame.Unit) <= value);
        double total = 0, outside = 0;
        for (int bin = 0; bin < bins.Length; bin++)
        {
            total += bins[bin];
            outside += Math.Abs(bin - BinOf(0)) <= 1 || Math.Abs(bin - BinOf(1)) <= 1 ? 0 : bins[bin];
        }

        // Allow some rows outside the bins of 0 and 1, because each site's interpolation places about one row between those
        // values.
        return outside <= 0.25 * total;
    }
}
