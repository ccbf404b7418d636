namespace FedActors.Data.Partitions;

/// <summary>Takes a share of every centre's own examples out of its training, so that models can be judged centre by centre.</summary>
internal static class LocalTests
{
    // A stream of its own, apart from those of the partitioners.
    private const int FirstStream = 1 << 21;

    /// <summary>Draws them: the share of each centre's examples, rounded down, but one at least, and one at most fewer than it has.</summary>
    /// <param name="partition">For each centre the indices of its examples, ascending.</param>
    /// <returns>For each centre what it trains on, and what it is tested on; both ascending.</returns>
    public static (int[][] Train, int[][] Test) HoldOut(IReadOnlyList<int[]> partition, double share, ulong seed)
    {
        if (share is not (>= 0 and < 1))
        {
            throw new ArgumentOutOfRangeException(nameof(share), share, "The share that is kept for testing is 0 or more and below 1.");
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
