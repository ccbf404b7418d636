namespace FedActors.Data.Partitions;

/// <summary>The size and label counts of each site in a partition, and the partition's label skew.</summary>
internal sealed class PartitionSummary
{
    private readonly int[] _sizesAscending;

    /// <param name="partition">The indices of each site's examples; at least one site.</param>
    public PartitionSummary(PartitionInput input, IReadOnlyList<int[]> partition)
    {
        ArgumentOutOfRangeException.ThrowIfZero(partition.Count, nameof(partition));
        var sizes = new int[partition.Count];
        var counts = new int[partition.Count][];
        for (int centre = 0; centre < sizes.Length; centre++)
        {
            sizes[centre] = partition[centre].Length;
            counts[centre] = new int[input.Classes];
            if (input.Labels is { } labels)
            {
                foreach (int i in partition[centre]) { counts[centre][labels[i]]++; }
            }
        }

        Sizes = sizes;
        LabelCounts = counts;
        Classes = input.Classes;
        _sizesAscending = [.. sizes.Order()];
        MeanTotalVariation = Classes == 0 ? null : MeasureSkew(sizes, counts, Classes);
    }

    public IReadOnlyList<int> Sizes { get; }

    /// <summary>
    /// The number of examples per site and class, int32[sites][classes]. The inner lists are empty for regression.
    /// </summary>
    public IReadOnlyList<IReadOnlyList<int>> LabelCounts { get; }

    public int Classes { get; }

    public long Total => Sizes.Sum(s => (long)s);

    public int SizeMin => _sizesAscending[0];

    /// <summary>
    /// The median number of examples per site. For an even number of sites, this is the mean of the two middle values.
    /// </summary>
    public double SizeMedian => (_sizesAscending[(_sizesAscending.Length - 1) / 2] + (double)_sizesAscending[_sizesAscending.Length / 2]) / 2;

    public int SizeMax => _sizesAscending[^1];

    /// <summary>
    /// The label skew, in [0, 1): the total-variation distance between a site's label distribution and the pooled one, averaged
    /// over the non-empty sites. 0 is IID. Null for regression.
    /// </summary>
    public double? MeanTotalVariation { get; }

    private static double MeasureSkew(int[] sizes, int[][] counts, int classes)
    {
        double total = sizes.Sum(s => (double)s);
        double[] global = [.. Enumerable.Range(0, classes).Select(c => counts.Sum(row => (double)row[c]) / total)];
        double[] distances = [.. Enumerable.Range(0, sizes.Length)
            .Where(k => sizes[k] > 0)
            .Select(k => Enumerable.Range(0, classes).Sum(c => Math.Abs((counts[k][c] / (double)sizes[k]) - global[c])) / 2)];
        return distances.Length == 0 ? 0 : distances.Average();
    }
}
