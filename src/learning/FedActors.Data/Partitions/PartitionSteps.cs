namespace FedActors.Data.Partitions;

/// <summary>Helpers that the partitioners share: shuffling, splitting and validation.</summary>
internal static class PartitionSteps
{
    /// <summary>
    /// Returns a random stream for partitioning. <paramref name="part"/> distinguishes the streams of one partition.
    /// </summary>
    public static SeededRandom Stream(ulong seed, int part = 0) => new(seed, 0, part, RandomPurpose.Partition);

    /// <summary>Returns the indices 0 to count - 1 in random order.</summary>
    public static int[] ShuffledIndices(int count, SeededRandom random)
    {
        int[] indices = [.. Enumerable.Range(0, count)];
        random.Shuffle<int>(indices);
        return indices;
    }

    /// <summary>
    /// Splits the indices into parts of the given sizes and sorts each part. The sizes must add up to the number of indices.
    /// </summary>
    public static int[][] Cut(ReadOnlySpan<int> deck, ReadOnlySpan<int> sizes)
    {
        var hands = new int[sizes.Length][];
        int start = 0;
        for (int i = 0; i < sizes.Length; i++)
        {
            hands[i] = deck.Slice(start, sizes[i]).ToArray();
            Array.Sort(hands[i]);
            start += sizes[i];
        }

        Invariant.Require(start == deck.Length);
        return hands;
    }

    /// <summary>
    /// Returns sizes that differ by at most one and add up to <paramref name="total"/>, with the larger sizes first.
    /// </summary>
    public static int[] EvenSizes(int total, int parts)
    {
        var sizes = new int[parts];
        for (int i = 0; i < parts; i++)
        {
            sizes[i] = (total / parts) + (i < total % parts ? 1 : 0);
        }

        return sizes;
    }

    /// <summary>
    /// Checks that there is at least one site, and that there are enough examples for every site to get the minimum number.
    /// </summary>
    public static void RequireEnough(PartitionInput input, int centres, int examplesMin)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(centres);
        long needed = (long)centres * examplesMin;
        if (needed > input.Examples)
        {
            throw Refusal(
                $"{centres} sites with at least {examplesMin} examples each need {needed} examples; the data set has "
                + $"{input.Examples}. Use at most {input.Examples / examplesMin} sites, or a larger data set.");
        }
    }

    public static IReadOnlyList<int> RequireLabels(PartitionInput input, string partitioner) => input.Labels ?? throw Refusal(
        $"{partitioner} needs class labels, but this data set has none (regression). Use the iid, quantity, natural-key or "
        + "continuous partition.");

    public static MalformedInputException Refusal(string message) => new("partition", message);
}
