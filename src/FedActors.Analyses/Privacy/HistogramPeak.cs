namespace FedActors.Analyses.Privacy;

/// <summary>A few neighbouring cells of a noisy histogram.</summary>
/// <param name="Signal">Their total, scaled so that it has the noise of one cell.</param>
internal sealed record HistogramPeak(int First, int Last, double Signal)
{
    // In standard deviations of the noise. A peak must stand out among all cells.
    private const double SignalMin = 4.5;
    private const int WidthMax = 3;

    /// <summary>Returns the clearest peak, or null if the noise or a few outliers can explain it.</summary>
    public static HistogramPeak? Find(double[] counts, double noise, double outliers) => (
        from width in Enumerable.Range(1, Math.Min(WidthMax, counts.Length))
        from start in Enumerable.Range(0, counts.Length - width + 1)
        let signal = counts[start..(start + width)].Sum() / Math.Sqrt(width)
        where signal >= Math.Max(SignalMin * noise, outliers)
        select new HistogramPeak(start, start + width - 1, signal)).MaxBy(peak => peak.Signal);
}
