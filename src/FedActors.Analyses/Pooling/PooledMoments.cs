using FedActors.Analyses.Pooling.Binning;

namespace FedActors.Analyses.Pooling;

/// <summary>A site's part of a pooled mean and standard deviation, which a few people must not dominate.</summary>
internal static class PooledMoments
{
    public const int Length = 3;

    /// <summary>A site with few values adds nothing, because it cannot tell which are extreme.</summary>
    public static void AddFeature(double[] column, int[] rows, ISiteData data, Span<double> sums)
    {
        var own = SiteValues.Select(column, Extremes.FindPeople(data), rows);
        int threshold = Extremes.ChooseThreshold(data.CellMin);
        if (own.People.All >= threshold)
        {
            Add(Dominance.FindRest(own, threshold)?.Clamp(own.Values) ?? own.Values, rows.Length, sums);
        }
    }

    /// <param name="labels">As the model learns them, after <see cref="Extremes.CapLabels"/>.</param>
    public static void AddLabel(double[] labels, int[] rows, ISiteData data, Span<double> sums)
    {
        var own = SiteValues.Select(labels, data.People, rows);
        if (own.People.All >= (data.IsMasked ? 1 : data.CellMin))
        {
            Add(own.Values, rows.Length, sums);
        }
    }

    /// <summary>
    /// Returns the values whose mean centres a formula's term. R centres on the exact mean, and no spread is published, so
    /// dominant values are capped only if they move the site's mean by more than the others' standard deviation.
    /// </summary>
    public static ReadOnlySpan<double> SelectForCentre(ReadOnlySpan<double> term, ISiteData data)
    {
        if (data.CellMin == 1)
        {
            return term;
        }

        // An indicator has no extreme, and the threshold applies to its counts.
        double[] values = [.. term];
        if (Dominance.FindRest(new SiteValues(values, data.People), data.CellMin) is not { } rest
            || (values.All(double.IsInteger) && values.Max() - values.Min() == 1))
        {
            return term;
        }

        double[] capped = rest.Clamp(values);
        double mean = capped.Average(), shift = values.Average() - mean;
        return shift * shift > capped.Average(value => (value - mean) * (value - mean)) ? capped : term;
    }

    /// <summary>Rounds the figures, because the last digits of a sum depend on the order of the rows.</summary>
    public static (float Mean, float Deviation) Read(double[] sums)
    {
        double mean = sums[0] > 0 ? sums[1] / sums[0] : 0, variance = (sums[2] / sums[0]) - (mean * mean);
        if (!(variance > 1e-13 * mean * mean))
        {
            return ((float)mean, 0);
        }

        double deviation = Math.Sqrt(variance), grain = Math.ScaleB(1, Math.ILogB(deviation) - 12);
        return ((float)(Math.Round(mean / grain) * grain), (float)(Math.Round(deviation / grain) * grain));
    }

    /// <summary>Estimates the figures from pooled bins, for a column that varies in too few rows of each single site.</summary>
    public static (float Mean, float Deviation) Estimate(EdgeSearch search)
    {
        (float Value, double Rows)[] bins = [.. search.ListBins().Where(bin => Math.Abs(bin.Lower) < float.MaxValue)];
        return Read([.. Enumerable.Range(0, Length).Select(power => bins.Sum(bin => bin.Rows * Math.Pow(bin.Value, power)))]);
    }

    /// <summary>A site counts with all its rows, so that its number of missing values stays hidden.</summary>
    private static void Add(double[] values, int rows, Span<double> sums)
    {
        (double sum, double squares) = (0, 0);
        foreach (double value in values)
        {
            (sum, squares) = (sum + value, squares + (value * value));
        }

        (sums[0], sums[1], sums[2]) = (rows, sum / values.Length * rows, squares / values.Length * rows);
    }
}
