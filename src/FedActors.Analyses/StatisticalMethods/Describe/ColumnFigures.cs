using FedActors.Analyses.StatisticalMethods.Suppression;

namespace FedActors.Analyses.StatisticalMethods.Describe;

/// <summary>One column's statistics for a site or for all sites. A null value is withheld or undefined.</summary>
/// <param name="Counts">
/// The counts by level and group. The counts of the levels are followed by the missing-value count and the total. A 0/1 column
/// has two levels, and any other numeric column has one.
/// </param>
/// <param name="Values">The mean, standard deviation and three quartiles of each group. Empty for a column with levels.</param>
internal sealed record ColumnFigures(long?[][] Counts, double?[][] Values)
{
    public const int Mean = 0, Deviation = 1, FirstQuartile = 2, ValueCount = 5;

    /// <summary>The people behind each count; null if each row is a person.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long?[][]? People { get; init; }

    /// <summary>Returns the number of people in a group who have a value in a numeric column.</summary>
    public long? PeopleWithValue(int group) => (People ?? Counts)[0][group];

    /// <summary>Returns how many of a group's rows repeat a person, or <c>int.MaxValue</c> if that is withheld.</summary>
    public long Repeats(int group) => People is null ? 0 : (Counts[^1][group] - People[^1][group]) ?? int.MaxValue;

    /// <summary>
    /// Whether a few rows dominate the variance, so that the mean and standard deviation would disclose their values.
    /// </summary>
    /// <param name="far">The number of people with a value more than half a standard deviation from the mean.</param>
    public static bool IsDominated(long far, long present, int cellMin) =>
        Threshold.IsFew(far, cellMin) && 4 * far <= present;

    /// <summary>
    /// Returns a copy without the values that the disclosure threshold withholds, and without any values that would reveal them
    /// by subtraction.
    /// </summary>
    /// <param name="sizes">The number of rows in each group, after suppression.</param>
    public ColumnFigures Protect(long?[] sizes, int cellMin)
    {
        long?[][] counts = [.. Counts.Select(row => row.Select((count, group) => sizes[group] is null ? null : count).ToArray())];
        CellSuppression.Apply(counts, cellMin, People);
        double?[][] values = [.. Values.Select((own, group) => sizes[group] is null ? new double?[ValueCount] : [.. own])];
        if (values.Length > 1)
        {
            // Like counts, withheld means and standard deviations can be recovered by subtraction. If a group's number of
            // non-missing values is unknown, use the group size instead.
            long?[] present = [.. values.Select((own, group) => Counts[0][group] == 0 ? 0
                : own[Mean] is null ? null : Counts[0][group] ?? sizes[group])];
            present[^1] = present.Contains(null) && present[^1] is { } all ? Math.Max(all, present[..^1].Sum()!.Value + 1)
                : present[^1];
            IEnumerable<long?>? people =
                People?[0].Select((count, group) => present[group] is null ? null : count ?? People[^1][group]);
            foreach ((int group, _) in CellSuppression.OfLine(present, cellMin, people).Index().Where(each => each.Item is null))
            {
                values[group][Mean] = values[group][Deviation] = null;
            }
        }

        return this with { Counts = counts, Values = values };
    }
}
