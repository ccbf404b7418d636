namespace FedActors.Data.Partitions;

/// <summary>Selects the test examples by shuffling all examples once; see <see cref="SplitKind.Shuffled"/>.</summary>
internal static class TestDraw
{
    // The number of the random stream for the test split. It differs from the streams that the partitioners use.
    private const int Stream = 1 << 20;

    public static (int[] Test, int[] Train) Of(int count, double testShare, ulong seed)
    {
        int[] order = [.. Enumerable.Range(0, count)];
        new SeededRandom(seed, Stream, 0, RandomPurpose.Partition).Shuffle<int>(order);
        int testCount = (int)(testShare * order.Length);
        return ([.. order.Take(testCount).Order()], [.. order.Skip(testCount).Order()]);
    }
}
