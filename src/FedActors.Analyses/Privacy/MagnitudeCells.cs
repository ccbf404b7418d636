namespace FedActors.Analyses.Privacy;

/// <summary>
/// A histogram of any numbers: a cell for zero, then one for each power of 4, first positive and then negative.
/// </summary>
internal static class MagnitudeCells
{
    public const int Count = 1 + (2 * Powers);

    private const int PowerMin = -12, Powers = 36, PeakWidthMax = 3;

    // In standard deviations of the noise: a peak must stand out among all cells, but its neighbours need less evidence.
    private const double PeakMin = 4.5, NeighbourMin = 1.5, ZerosMin = 3;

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
    public static double[]? FindBounds(double[] counts, double noise, double people)
    {
        double rare = EqualCells.OutlierShare * people;
        double[] positive = FindRange(counts[1..(1 + Powers)], noise, rare), negative = FindRange(counts[^Powers..], noise, rare);
        double[] ends = [.. positive, .. negative.Select(end => -end)];
        if (ends is [])
        {
            return null;
        }

        ends = HasZeros(counts, noise) ? [0, .. ends] : ends;
        return [ends.Min(), ends.Max()];
    }

    /// <summary>Returns the lowest and highest magnitude around the clearest peak, or nothing if there is none.</summary>
    private static double[] FindRange(double[] counts, double noise, double rare)
    {
        (int first, int last, double signal) = (
            from width in Enumerable.Range(1, PeakWidthMax)
            from start in Enumerable.Range(0, Powers - width + 1)
            select (start, start + width - 1, Signal: counts[start..(start + width)].Sum() / Math.Sqrt(width)))
            .MaxBy(peak => peak.Signal);
        if (signal < Math.Max(PeakMin * noise, rare))
        {
            return [];
        }

        double least = Math.Max(NeighbourMin * noise, rare);
        while (first > 0 && counts[first - 1] > least)
        {
            first--;
        }

        while (last < Powers - 1 && counts[last + 1] > least)
        {
            last++;
        }

        return [Math.Pow(4, PowerMin + first), Math.Pow(4, PowerMin + last + 1)];
    }
}
