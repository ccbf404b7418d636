using FedActors.Analyses.Suppression;

namespace FedActors.Analyses.Describe;

/// <summary>One column's figures, of a site or of all sites. Null is withheld, or does not exist.</summary>
/// <param name="Counts">
/// By level and group. The levels are followed by the missing values and the total. A column of zeros and ones has two
/// levels, and any other numeric column has one.
/// </param>
/// <param name="Values">By group: mean, standard deviation and the three quartiles. Empty for a column with levels.</param>
internal sealed record ColumnFigures(long?[][] Counts, double?[][] Values)
{
    public const int Mean = 0, Deviation = 1, FirstQuartile = 2, ValueCount = 5;

    /// <summary>Whether few rows carry the variance, so that mean and deviation would give their values away.</summary>
    /// <param name="far">How many values lie more than half a standard deviation from the mean.</param>
    public static bool IsDominated(long far, long present, int cellMin) =>
        CellSuppression.IsFew(far, cellMin) && 4 * far <= present;

    /// <summary>A copy without what the threshold withholds, and without what would restore that by subtraction.</summary>
    /// <param name="sizes">The groups' rows, after suppression.</param>
    public ColumnFigures Protect(long?[] sizes, int cellMin)
    {
        long?[][] counts = [.. Counts.Select(row => row.Select((count, group) => sizes[group] is null ? null : count).ToArray())];
        CellSuppression.Apply(counts, cellMin);
        double?[][] values = [.. Values.Select((own, group) => sizes[group] is null ? new double?[ValueCount] : [.. own])];
        if (values.Length > 1)
        {
            // Means and deviations add up over the groups as counts do. The size stands in for an unknown number of values.
            long?[] present = [.. values.Select((own, group) => Counts[0][group] == 0 ? 0
                : own[Mean] is null ? null : Counts[0][group] ?? sizes[group])];
            present[^1] = present.Contains(null) && present[^1] is { } all ? Math.Max(all, present[..^1].Sum()!.Value + 1)
                : present[^1];
            foreach ((int group, _) in CellSuppression.OfLine(present, cellMin).Index().Where(each => each.Item is null))
            {
                values[group][Mean] = values[group][Deviation] = null;
            }
        }

        return new ColumnFigures(counts, values);
    }
}
