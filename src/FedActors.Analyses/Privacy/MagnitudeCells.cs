namespace FedActors.Analyses.Privacy;

/// <summary>
/// A histogram of any numbers: a cell for zero, then one for each power of 4, first positive and then negative.
/// </summary>
internal static class MagnitudeCells
{
    public const int Count = 1 + (2 * Powers);

    private const int PowerMin = -12, Powers = 36;

    // In standard deviations of the noise. A peak's neighbours need less evidence than the peak.
    private const double NeighbourMin = 1.5, ZerosMin = 3;

    /// <summary>Returns null for a missing value.</summary>
    public static int? Find(double value)
    {
        if (double.IsNaN(value))
        {
            return null;
        }

        if (value == 0)
        {
            return 0;
        }

        int power = Math.Clamp((Math.ILogB(value) >> 1) - PowerMin, 0, Powers - 1);
        return 1 + power + (value < 0 ? Powers : 0);
    }

    public static bool HasZeros(double[] counts, double noise) => counts[0] > ZerosMin * noise;

    /// <summary>Returns bounds around the values, or null if the noise hides all but zeros.</summary>
    public static double[]? FindBounds(double[] counts, double noise, double people, int peaksMax)
    {
        double rare = EqualCells.OutlierShare * people;
        IEnumerable<double> ListEnds(double[] side) => FindRanges(side, noise, rare).Take(peaksMax).SelectMany(range => range);
        double[] ends = [.. ListEnds(counts[1..(1 + Powers)]), .. ListEnds(counts[^Powers..]).Select(end => -end)];
        if (ends is [])
        {
            return null;
        }

        ends = HasZeros(counts, noise) ? [0, .. ends] : ends;
        return [ends.Min(), ends.Max()];
    }

    /// <summary>Returns the lowest and highest magnitude around each peak, the clearest first, and clears its counts.</summary>
    private static IEnumerable<double[]> FindRanges(double[] counts, double noise, double rare)
    {
        double least = Math.Max(NeighbourMin * noise, rare);
        while (HistogramPeak.Find(counts, noise, rare) is var (first, last, _))
        {
            while (first > 0 && counts[first - 1] > least)
            {
                first--;
            }

            while (last < Powers - 1 && counts[last + 1] > least)
            {
                last++;
            }

            Array.Clear(counts, first, last + 1 - first);
            yield return [Math.Pow(4, PowerMin + first), Math.Pow(4, PowerMin + last + 1)];
        }
    }
}
