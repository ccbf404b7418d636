namespace FedActors.Data.Partitions;

/// <summary>How examples are split into training and test sets.</summary>
internal enum SplitKind
{
    /// <summary>An example stays in the training or test set when other examples are added.</summary>
    Stable,

    /// <summary>All examples are shuffled once, as in runs of earlier releases.</summary>
    Shuffled,

    /// <summary>Every kind of model gets the same rows of a table. Images and texts are split as with Stable.</summary>
    Shared,
}

/// <summary>
/// Assigns each example to the training or test set independently, so that adding examples does not move existing ones.
/// </summary>
internal static class TestSplit
{
    // The random stream of the test split. It is separate from the partitioners' streams.
    private const int Stream = (1 << 20) + 1;

    // A tolerance for floating-point error: 3 / 0.1 can evaluate to slightly more than 30.
    private const double Rounding = 1e-6;

    /// <summary>
    /// Draws one test example from each block of (1 / share) consecutive positions, so that the test set has the requested size
    /// to within one example.
    /// </summary>
    public static bool[] ByPosition(int count, double share, ulong seed)
    {
        var isTest = new bool[count];
        double StartOf(int stratum) => Math.Ceiling((stratum / share) - Rounding);
        for (int stratum = 0; share > 0 && StartOf(stratum) < count; stratum++)
        {
            // In the first block of positions, always pick the last one as the test example, so that a site with very few rows
            // trains on all of them.
            double start = StartOf(stratum), end = Math.Max(2, StartOf(stratum + 1));
            double drawn = stratum == 0 ? end - 1 : start + Math.Floor(SeededRandom.FirstDouble(seed, Stream, stratum, RandomPurpose.Partition) * (end - start));
            if (drawn < count)
            {
                isTest[(int)drawn] = true;
            }
        }

        return isTest;
    }

    /// <summary>
    /// Returns whether an example is a test example, based on its fingerprint. Use this for examples without a stable order. It
    /// gives the requested test fraction on average.
    /// </summary>
    public static bool ByContent(ulong fingerprint, double share, ulong seed) =>
        SeededRandom.FirstDouble(ContentHash.Mix(seed) ^ fingerprint, Stream, 0, RandomPurpose.Partition) < share;

    /// <summary>
    /// Splits images into training and test sets by content instead of position, because a new file may sort anywhere among the
    /// existing ones.
    /// </summary>
    public static bool[] ByContent(ExampleSet examples, double share, ulong seed)
    {
        if (share == 0)
        {
            return new bool[examples.Count];
        }

        ulong[] fingerprints = ContentHash.Number([.. Enumerable.Range(0, examples.Count).Select(row => examples.HashRow(row))]);
        return Array.ConvertAll(fingerprints, fingerprint => ByContent(fingerprint, share, seed));
    }

    /// <summary>
    /// Returns the indices of the test and training sets. If no training example would remain, all examples are used for
    /// training.
    /// </summary>
    public static (int[] Test, int[] Train) Sides(bool[] isTest)
    {
        bool isSplit = isTest.Contains(false);
        ILookup<bool, int> sides = Enumerable.Range(0, isTest.Length).ToLookup(example => isSplit && isTest[example]);
        return ([.. sides[true]], [.. sides[false]]);
    }
}
