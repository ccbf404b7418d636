namespace FedActors.Data.Partitions;

/// <summary>Holds out a fraction of every site's examples, so that models can be evaluated per site.</summary>
internal static class LocalTests
{
    // The index of the first random stream used for the test split. These streams are separate from those that the partitioners
    // use.
    private const int FirstStream = 1 << 21;

    /// <summary>
    /// Selects each site's test examples at random. Their number is rounded down, but each site keeps at least one training
    /// example and, if possible, one test example.
    /// </summary>
    /// <param name="partition">The indices of each site's examples, in ascending order.</param>
    /// <returns>The training indices and test indices of each site, in ascending order.</returns>
    public static (int[][] Train, int[][] Test) HoldOut(IReadOnlyList<int[]> partition, double share, ulong seed)
    {
        if (share is not (>= 0 and < 1))
        {
            throw new ArgumentOutOfRangeException(nameof(share), share, "The test share must be at least 0 and below 1.");
        }

        var train = new int[partition.Count][];
        var test = new int[partition.Count][];
        for (int centre = 0; centre < train.Length; centre++)
        {
            int[] own = [.. partition[centre]];
            int count = share == 0 ? 0 : Math.Min(own.Length - 1, Math.Max(1, (int)(share * own.Length)));
            new SeededRandom(seed, FirstStream, centre, RandomPurpose.Partition).Shuffle<int>(own);
            test[centre] = [.. own.Take(count).Order()];
            train[centre] = [.. own.Skip(count).Order()];
        }

        return (train, test);
    }
}
