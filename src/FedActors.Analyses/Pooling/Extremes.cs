namespace FedActors.Analyses.Pooling;

/// <summary>How a site keeps a few people's extreme values out of the constants of a trained model.</summary>
internal static class Extremes
{
    // The default of node.policy.cell-min. It also applies without a policy, so that a rehearsal gives the cluster's model.
    private const int ThresholdMin = 5;

    // A label within this many widths of the pooled range is part of a long tail, which a model must learn.
    private const double TailWidths = 2;

    public static int ChooseThreshold(int cellMin) => Math.Max(ThresholdMin, cellMin);

    /// <summary>Without a policy, groups need not be people: there may be just two machines.</summary>
    public static People FindPeople(ISiteData data) => data.CellMin > 1 ? data.People : People.OnePerRow(data.Rows);

    /// <summary>Moves dominant values into the range of the others. Returns the same array if there are none.</summary>
    public static double[] Cap(double[] column, ISiteData data) =>
        Dominance.FindRest(SiteValues.Select(column, FindPeople(data)), ChooseThreshold(data.CellMin))?.Clamp(column) ?? column;

    /// <summary>
    /// Caps the labels that dominate at the site and also lie far outside the pooled range. Each small site may have only a
    /// few of the large amounts that matter most, so the first condition is not enough.
    /// </summary>
    public static double[] CapLabels(double[] labels, ISiteData data, NumberRange pooled)
    {
        double tail = TailWidths * (pooled.Greatest - pooled.Least);
        var limits = new NumberRange(pooled.Least - tail, pooled.Greatest + tail);
        (SiteValues own, int threshold) = (SiteValues.Select(labels, FindPeople(data)), ChooseThreshold(data.CellMin));
        if (own.People.All < threshold)
        {
            return limits.Clamp(labels);
        }

        return Dominance.FindRest(own, threshold)?.Unite(limits).Clamp(labels) ?? labels;
    }

    /// <summary>Caps the outer people's values, and replaces each value by the mean of enough neighbours.</summary>
    public static double[] Coarsen(double[] column, int[] rows, ISiteData data)
    {
        double[] means = [.. Enumerable.Repeat(double.NaN, column.Length)];
        (double[] least, double[] greatest) = SiteValues.Select(column, data.People, rows).SortExtremes();
        if (least.Length < data.CellMin)
        {
            return means;
        }

        int rank = Math.Min(data.CellMin, (least.Length + 1) / 2);
        double[] values = new NumberRange(least[rank - 1], greatest[^rank]).Clamp(column);
        int[] order = [.. rows.Where(row => double.IsFinite(values[row])).OrderBy(row => values[row])];
        long groups = order.Length / data.People.RowsMin(data.CellMin);
        for (long group = 0; group < groups; group++)
        {
            int[] members = order[(int)(group * order.Length / groups)..(int)((group + 1) * order.Length / groups)];
            double mean = members.Average(row => values[row]);
            Array.ForEach(members, row => means[row] = mean);
        }

        return means;
    }
}
