namespace FedActors.Analyses.Privacy;

/// <summary>What a column's bounds must cover. Each value includes those before it.</summary>
internal enum Coverage { Bulk, Peaks, Tails }

/// <summary>A histogram with equal cells between two bounds. The outer cells also take the values beyond them.</summary>
internal static class EqualCells
{
    public const int Count = 16;

    /// <summary>The part of the values that may lie beyond each bound, however small the noise is.</summary>
    public const double OutlierShare = 0.002;

    // In standard deviations of the noise: a total that can be trusted, a tail that may be empty, and a thin tail's cell.
    private const double TotalMin = 4, EmptyMax = 2.3, ThinMin = 0.5;
    private const double TailShareMax = 0.15, MarginMin = 0.03, MarginMax = 0.5;

    /// <summary>Returns null for zero and for a missing value.</summary>
    public static int? Find(double value, double[] bounds) => double.IsNaN(value) || value == 0
        ? null
        : (int)Math.Clamp(Count * (value - bounds[0]) / (bounds[1] - bounds[0]), 0, Count - 1);

    /// <summary>
    /// Cuts off the cells at both ends that seem empty. The margin grows with what the noise could hide in them.
    /// </summary>
    public static double[] Trim(double[] bounds, double[] counts, double noise, Coverage coverage)
    {
        double total = counts.Sum(), totalNoise = noise * Math.Sqrt(Count);
        if (total < TotalMin * totalNoise)
        {
            return bounds;
        }

        bool HasPeak(double[] tail) =>
            coverage >= Coverage.Peaks && HistogramPeak.Find(tail, noise, OutlierShare * total) is not null;
        bool SeemsEmpty(double[] tail) => !HasPeak(tail) && tail.Sum()
            <= Math.Clamp(EmptyMax * noise * Math.Sqrt(tail.Length), OutlierShare * total, TailShareMax * total);
        int first = Enumerable.Range(0, Count).Last(cells => SeemsEmpty(counts[..cells]));
        int end = Count - Enumerable.Range(0, Count - first).Last(cells => SeemsEmpty(counts[^cells..]));
        if (coverage == Coverage.Tails)
        {
            // Cells that continue the kept ones away from zero need little evidence, so they may reach only as far again.
            int reach = end - first;
            int CountThin(IEnumerable<double> beyond) => Enumerable.Range(0, reach + 1)
                .MaxBy(cells => beyond.Take(cells).Sum(count => count - (ThinMin * noise)));
            first -= bounds[0] < 0 ? CountThin(counts.Take(first).Reverse()) : 0;
            end += bounds[1] > 0 ? CountThin(counts.Skip(end)) : 0;
        }

        double margin = (end - first) * Math.Clamp(5 * totalNoise / total, MarginMin, MarginMax);
        double Locate(double cell) => double.Lerp(bounds[0], bounds[1], Math.Clamp(cell / Count, 0, 1));
        double[] trimmed = [Locate(first - margin), Locate(end + margin)];
        return PersonPrivacy.AreBounds(trimmed) ? trimmed : bounds;
    }
}
