using FedActors.Core.Aggregation;
using FedActors.Core.Aggregation.Robust;
using FedActors.Core.Identity;
using FedActors.Core.Robust;
using FedActors.Core.Strategies;
using FedActors.Core.Vectors;

namespace FedActors.Core.Tests.Aggregation.Robust;

public sealed class UpdateStackTests : IDisposable
{
    private const int Dimension = 20_001;

    private readonly string _directory = Directory.CreateTempSubdirectory("stack").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData(long.MaxValue)]
    [InlineData(0)]
    public void Refused_update_leaves_no_trace(long memoryBytesMax)
    {
        float[][] updates = StackedRound.Draw(4, Dimension);
        using var stack = new UpdateStack(Dimension, 4, _directory, memoryBytesMax);
        float[] broken = [.. updates[3]], large = [.. updates[3]];
        (broken[9_000], broken[20_000], large[7]) = (float.NaN, float.PositiveInfinity, -11);
        for (int slot = 0; slot < 3; slot++)
        {
            FoldOutcome notFinite = stack.Fold(StackedRound.Key(slot), new ArraySource(broken), 1, 10, new PoolRangeRunner(2));
            Assert.Equal((FoldResult.ValueNotFinite, 9_000, 2), (notFinite.Verdict, notFinite.BadIndex, notFinite.BadCount));
            Assert.Equal((FoldResult.ValueOutOfRange, 7, -11f), (stack.Fold(StackedRound.Key(slot), new UpdateVector(large), 1, 10) is var outside ? (outside.Verdict, outside.BadIndex, outside.BadValue) : default));
            Assert.Equal(FoldResult.WrongLength, stack.Fold(StackedRound.Key(slot), new ArraySource([1]), 1, 10).Verdict);
            Assert.True(stack.Fold(StackedRound.Key(slot), new ArraySource(updates[slot]), 1, 10).IsFolded);
        }

        stack.Combine(new Median(), 5, new RoundNumber(3));
        Assert.Equal((3, 3L), (stack.Count, stack.TotalWeight));
        Assert.Equal(StackedRound.Combine(new Median(), updates[..3]).Digest, stack.Digest());
    }

    [Fact]
    public void File_has_no_name_and_is_used_again()
    {
        float[][] updates = StackedRound.Draw(5, Dimension);
        using var stack = new UpdateStack(Dimension, 5, _directory, memoryBytesMax: 2 * Dimension * sizeof(float));
        for (int round = 0; round < 3; round++)
        {
            for (int slot = 4; slot >= 0; slot--)
            {
                Assert.True(stack.Fold(StackedRound.Key(slot), new ArraySource(updates[slot]), 1, 10).IsFolded);
            }

            Assert.Empty(Directory.EnumerateFileSystemEntries(_directory));
            stack.Combine(new TrimmedMean(0.2), 5, new RoundNumber(3));
            Assert.Equal(StackedRound.Combine(new TrimmedMean(0.2), updates).Digest, stack.Digest());
            stack.Reset();
            Assert.Equal((0, 0L, false), (stack.Count, stack.TotalWeight, stack.IsCombined));
        }
    }

    [Fact]
    public void Memory_of_one_round_serves_the_next()
    {
        float[] update = StackedRound.Draw(1, Dimension)[0];
        using var stack = new UpdateStack(Dimension, 1, _directory);
        long[] allocated = new long[2];
        for (int round = 0; round < allocated.Length; round++)
        {
            stack.Reset();
            long before = GC.GetAllocatedBytesForCurrentThread();
            Assert.True(stack.Fold(StackedRound.Key(0), new ArraySource(update), 1, 10).IsFolded);
            allocated[round] = GC.GetAllocatedBytesForCurrentThread() - before;
        }

        Assert.True(allocated[0] >= Dimension * sizeof(float) && allocated[1] < Dimension, $"{allocated[0]}, then {allocated[1]} bytes");
    }

    [Fact]
    public void Directory_that_is_not_there_is_an_error_of_input_and_output()
    {
        using var stack = new UpdateStack(3, 5, Path.Combine(_directory, "gone"), memoryBytesMax: 0);
        Assert.ThrowsAny<IOException>(() => stack.Fold(StackedRound.Key(0), new ArraySource([1, 2, 3]), 1, 10));
    }

    [Fact]
    public void Closed_round_takes_the_rules_vector_for_the_mean()
    {
        float[] current = [10, 20], next = new float[2];
        using var stack = new UpdateStack(2, 3);
        float[][] updates = [[1, 2], [3, 5], [100, -100]];
        for (int slot = 0; slot < 3; slot++)
        {
            stack.Fold(StackedRound.Key(slot), new UpdateVector(updates[slot]), 1, 1000);
        }

        stack.Combine(new Median(), 1, new RoundNumber(1));
        Assert.Equal(Math.Sqrt(13), RoundClose.Run(new FedAvg(), stack, current, next), 1e-12);
        Assert.Equal([13f, 22f], next);

        // The sum of three gradients is computed as three times their median.
        RoundClose.Run(new FedSgd(1, FedSgdReduction.Sum), stack, current, next);
        Assert.Equal([1f, 14f], next);
    }

    [Fact]
    public void Updates_longer_than_the_model_start_from_its_change_and_zeros()
    {
        using var stack = new UpdateStack(3, 3);
        for (int slot = 0; slot < 3; slot++)
        {
            stack.Fold(StackedRound.Key(slot), new UpdateVector([slot, slot, slot]), 1, 1000);
        }

        var start = new double[3];
        stack.Combine(new Looking(start), 1, new RoundNumber(1), null, [5f, 7f], [1f, 2f]);
        Assert.Equal([4.0, 5, 0], start);
    }

    [Fact]
    public void Network_sorts_any_number_of_rows()
    {
        for (int rows = 1; rows <= 70; rows++)
        {
            float[] block = [.. StackedRound.Draw(rows, 16, seed: rows).SelectMany(row => row)], columns = [.. block];
            new SortingNetwork(rows).Sort(columns, 16);
            for (int column = 0; column < 16; column++)
            {
                Assert.Equal(block.Where((_, i) => i % 16 == column).Order(), columns.Where((_, i) => i % 16 == column));
            }
        }
    }

    /// <summary>A rule that records the initial contents of its aggregate.</summary>
    private sealed class Looking(double[] start) : IRobustRule
    {
        public string Name => "looking";

        public int UpdatesMin => 1;

        public string UpdatesMinReason => "";

        public bool StartsFromLastChange => true;

        public void Combine(KeptUpdates updates, double[] aggregate) => aggregate.CopyTo(start, 0);
    }
}
