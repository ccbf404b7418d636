namespace FedActors.Data.Partitions;

/// <summary>
/// Keeps all examples with the same natural key, such as a hospital or user, at one site. Each site gets one or more keys.
/// </summary>
/// <remarks>
/// With as many sites as keys, site i holds the i-th key in ordinal order. With fewer sites, the keys are assigned from largest
/// to smallest, each to the site that has the fewest examples so far (R. Graham, "Bounds on multiprocessing timing anomalies",
/// SIAM J. Appl. Math. 1969). The random seed is not used.
/// </remarks>
internal sealed class NaturalKeyPartitioner : IPartitioner
{
    public int[][] Partition(PartitionInput input, int centres, ulong seed)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(centres);
        IReadOnlyList<string> keys = RequireKeys(input);
        int[][] groups = [.. Enumerable.Range(0, input.Examples)
            .GroupBy(i => keys[i], StringComparer.Ordinal)
            .OrderBy(g => g.Key, StringComparer.Ordinal)
            .Select(g => g.ToArray())];
        if (centres > groups.Length)
        {
            throw PartitionSteps.Refusal(
                $"{centres} sites need at least {centres} different keys, but the key column has only "
                + $"{groups.Length}. Set data.centres to at most {groups.Length}, or use another partition.");
        }

        return centres == groups.Length ? groups : Pack(groups, centres);
    }

    private static int[][] Pack(int[][] groups, int centres)
    {
        var packed = new List<int>[centres];
        var smallest = new PriorityQueue<int, (int Size, int Centre)>();
        for (int j = 0; j < centres; j++)
        {
            packed[j] = [];
            smallest.Enqueue(j, (0, j));
        }

        foreach (int[] group in groups.OrderByDescending(g => g.Length))
        {
            int centre = smallest.Dequeue();
            packed[centre].AddRange(group);
            smallest.Enqueue(centre, (packed[centre].Count, centre));
        }

        return [.. packed.Select(p => p.Order().ToArray())];
    }

    private static IReadOnlyList<string> RequireKeys(PartitionInput input) => input.Keys ?? throw PartitionSteps.Refusal(
        "The natural-key partition needs a key for every example, but this data set has none. Set data.csv.key to a column in "
        + "the CSV file.");
}
