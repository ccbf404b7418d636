using FedActors.Core.Identity;
using FedActors.Core.Rounds;

namespace FedActors.Core.Tests.Execution;

/// <summary>Tests an aggregator whose process has run out of memory or threads.</summary>
public sealed class ScarcityTests
{
    private static readonly float[] Left = [1, 0], Right = [3, 2];

    [Theory]
    [InlineData("fold")]
    [InlineData("close")]
    [InlineData("append")]
    public void Memory_that_runs_out_ends_it_in_words_and_the_next_one_goes_on_after_what_is_committed(string where)
    {
        Sha256Digest undisturbed = Second(First()).Ends.Single().Model;
        RoundExecutorBench bench = First();
        RoundRecord committed = bench.Records.Single();
        bench.OnFind = where == "fold" ? _ => throw new OutOfMemoryException() : null;
        bench.OnEvaluate = where == "close" ? () => throw new OutOfMemoryException() : null;
        bench.OnAppend = where == "append" ? () => throw new OutOfMemoryException() : null;
        Second(bench);

        Assert.Contains("not enough memory: a model of 2 parameters and the sum of its updates", Assert.IsType<OutOfMemoryException>(bench.Cause).Message, StringComparison.Ordinal);
        Assert.Equal((true, committed), (bench.Kit.HasEnded, bench.Records.Single()));

        RoundExecutorBench next = Second(bench.Successor().Spawn().Joins(2));
        Assert.Equal((2, undisturbed), (next.Records.Count, next.Ends.Single().Model));
    }

    [Fact]
    public void Memory_that_does_not_suffice_for_the_model_is_told()
    {
        var bench = new RoundExecutorBench { OnOpen = () => throw new OutOfMemoryException() };
        bench.Spawn();
        Assert.Contains("to load the run's model", Assert.IsType<OutOfMemoryException>(bench.Cause).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Close_that_gets_no_thread_is_tried_again_until_it_does()
    {
        RoundExecutorBench bench = new RoundExecutorBench().Spawn().Joins(2).Offers(0, Left);
        bench.Kit.Work.IsHeld = true;
        bench.Offers(1, Right);
        bench.Kit.Work.DiscardOne();
        bench.Kit.RunUntilIdle();
        Assert.Equal("JournalTrouble", bench.Log[^1]);

        bench.Kit.Work.IsHeld = false;
        bench.Kit.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal((1, RunEndReason.RoundsDone), (bench.Records.Single().Attempt, bench.Ends.Single().Reason));
    }

    [Fact]
    public void Update_that_gets_no_thread_is_asked_for_again()
    {
        RoundExecutorBench bench = new RoundExecutorBench { FoldInTurnMax = 1 }.Spawn().Joins(2);
        bench.Kit.Work.IsHeld = true;
        bench.Offers(0, Left);
        bench.Kit.Work.DiscardOne();
        bench.Kit.RunUntilIdle();
        Assert.Equal("BodyMissing -> 0", bench.Log[^1]);

        bench.Kit.Work.IsHeld = false;
        bench.Offers(0, Left).Offers(1, Right);
        Assert.Equal(1, bench.Records.Single().Attempt);
    }

    /// <summary>Returns an aggregator that has committed the first of two rounds.</summary>
    private static RoundExecutorBench First()
    {
        var bench = new RoundExecutorBench();
        bench.Options = bench.Options with { RoundsMax = 2 };
        return bench.Spawn().Joins(2).Offers(0, Left).Offers(1, Right);
    }

    private static RoundExecutorBench Second(RoundExecutorBench bench) => bench.Offers(0, Right, round: 2).Offers(1, Left, round: 2);
}
