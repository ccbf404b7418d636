namespace FedActors.Computations.Disclosure;

/// <summary>
/// Suppresses counts below a disclosure threshold. Sites apply this suppression to unmasked counts, and seed nodes apply it to
/// the totals that they publish.
/// </summary>
internal static class SmallCells
{
    /// <summary>
    /// Sets small counts to 0. The remainder (the total minus the counts) must not be small either, so the largest count is
    /// reduced if necessary. No count ever exceeds its true value.
    /// </summary>
    /// <param name="rows">The total that is published with the counts.</param>
    public static void Suppress(Span<long> counts, long rows, int cellMin)
    {
        int largest = 0;
        long rest = rows;
        for (int i = 0; i < counts.Length; i++)
        {
            counts[i] = Threshold.IsFew(counts[i], cellMin) ? 0 : counts[i];
            largest = counts[i] > counts[largest] ? i : largest;
            rest -= counts[i];
        }

        if (Threshold.IsFew(rest, cellMin) && !counts.IsEmpty)
        {
            long left = counts[largest] - (cellMin - rest);
            counts[largest] = left >= cellMin ? left : 0;
        }
    }

    /// <summary>Moves the rows of sparse bins towards the median until each bin is empty or holds enough rows.</summary>
    /// <param name="bins">The number of rows in each bin; estimates may be fractional.</param>
    public static void Merge(Span<double> bins, int cellMin)
    {
        // Allow for rounding error: sums are sent as float32, so a count of 5 may arrive as 4.9999.
        double least = cellMin - 0.01, total = 0;
        foreach (ref double bin in bins)
        {
            total += bin = Math.Max(0, bin);
        }

        int middle = 0;
        for (double below = bins[0]; below < total / 2 && middle < bins.Length - 1; below += bins[middle])
        {
            middle++;
        }

        int lower = Carry(bins, 0, middle, least), upper = Carry(bins, bins.Length - 1, middle, least);
        if (bins[middle] < least)
        {
            int nearest = lower >= 0 && (upper < 0 || middle - lower <= upper - middle) ? lower : upper;
            if (nearest >= 0)
            {
                bins[nearest] += bins[middle];
            }

            bins[middle] = 0;
        }
    }

    /// <returns>The non-empty bin nearest to the middle, or -1 if there is none.</returns>
    private static int Carry(Span<double> bins, int from, int middle, double least)
    {
        int kept = -1;
        for (int step = Math.Sign(middle - from), i = from; i != middle; i += step)
        {
            if (bins[i] < least)
            {
                (bins[i + step], bins[i]) = (bins[i + step] + bins[i], 0);
            }
            else
            {
                kept = i;
            }
        }

        return kept;
    }
}
