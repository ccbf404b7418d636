using FedActors.Data.Partitions;

namespace FedActors.Learning.Tests.Partitions;

public sealed class LocalTestsTests
{
    private static readonly int[][] Held = [[.. Enumerable.Range(0, 100)], [.. Enumerable.Range(100, 7)], [107], [108, 109]];

    [Fact]
    public void Every_centre_keeps_its_share_of_its_own_and_trains_on_the_rest()
    {
        (int[][] train, int[][] test) = LocalTests.HoldOut(Held, 0.25, 3);

        Assert.Equal([25, 1, 0, 1], test.Select(own => own.Length));
        foreach ((int centre, int[] own) in Held.Index())
        {
            Assert.Equal(own, train[centre].Concat(test[centre]).Order());
            Assert.Equal(train[centre].Order(), train[centre]);
            Assert.Equal(test[centre].Order(), test[centre]);
        }

        Assert.NotEqual(Enumerable.Range(0, 25), test[0]);
        Assert.Equal(test, LocalTests.HoldOut(Held, 0.25, 3).Test);
        Assert.NotEqual(test[0], LocalTests.HoldOut(Held, 0.25, 4).Test[0]);
    }

    [Fact]
    public void No_share_keeps_nothing()
    {
        (int[][] train, int[][] test) = LocalTests.HoldOut(Held, 0, 3);

        Assert.Equal(Held, train);
        Assert.All(test, own => Assert.Empty(own));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-0.1)]
    [InlineData(double.NaN)]
    public void Share_that_leaves_nothing_to_train_on_is_refused(double share) =>
        Assert.Throws<ArgumentOutOfRangeException>(() => LocalTests.HoldOut(Held, share, 1));
}
