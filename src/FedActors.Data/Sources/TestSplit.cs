namespace FedActors.Data.Sources;

/// <summary>How examples are set apart for testing.</summary>
internal enum SplitKind
{
    /// <summary>An example keeps its side when others are added.</summary>
    Stable,

    /// <summary>One shuffle of all examples, as in runs of earlier releases.</summary>
    Shuffled,
}

/// <summary>Decides for each example by itself whether it is a test example, so that adding others changes nothing.</summary>
internal static class TestSplit
{
    // A stream of its own, apart from those of the partitioners.
    private const int Stream = (1 << 20) + 1;

    // 3 / 0.1 is a little more than 30.
    private const double Rounding = 1e-6;

    /// <summary>Draws one test example from each stratum of 1 / share positions, so that the share is met to within one example.</summary>
    public static bool[] ByPosition(int count, double share, ulong seed)
    {
        var isTest = new bool[count];
        double StartOf(int stratum) => Math.Ceiling((stratum / share) - Rounding);
        for (int stratum = 0; share > 0 && StartOf(stratum) < count; stratum++)
        {
            // The first stratum gives its last position, so that a site with very few rows trains on all of them.
            double start = StartOf(stratum), end = Math.Max(2, StartOf(stratum + 1));
            double drawn = stratum == 0 ? end - 1 : start + Math.Floor(SeededRandom.FirstDouble(seed, Stream, stratum, RandomPurpose.Partition) * (end - start));
            if (drawn < count)
            {
                isTest[(int)drawn] = true;
            }
        }

        return isTest;
    }

    /// <summary>For examples without a lasting order. The share is met on average.</summary>
    public static bool ByContent(ulong fingerprint, double share, ulong seed) =>
        SeededRandom.FirstDouble(RowFingerprints.Mix(seed) ^ fingerprint, Stream, 0, RandomPurpose.Partition) < share;

    /// <summary>The same for pictures, among whose files a new one may take any place.</summary>
    public static bool[] ByContent(ExampleSet examples, double share, ulong seed) =>
        share == 0 ? new bool[examples.Count] : [.. RowFingerprints.Of(examples).Select(fingerprint => ByContent(fingerprint, share, seed))];

    /// <summary>The indices of both sides. If no example is left for training, all are trained on.</summary>
    public static (int[] Test, int[] Train) Sides(bool[] isTest)
    {
        bool isSplit = isTest.Contains(false);
        ILookup<bool, int> sides = Enumerable.Range(0, isTest.Length).ToLookup(example => isSplit && isTest[example]);
        return ([.. sides[true]], [.. sides[false]]);
    }
}
