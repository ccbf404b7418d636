using FedActors.Cli.Screens;

namespace FedActors.Cli.Tests;

public sealed class LossTrendTests
{
    [Theory]
    [InlineData(0.9, "still falling")]
    [InlineData(1.0, null)]
    [InlineData(1.3, "lower training.learning-rate")]
    public void Losses_tell_what_would_help(double factor, string? expected)
    {
        string? said = LossTrend.Of([.. Enumerable.Range(0, 20).Select(round => Math.Pow(factor, round))]);
        Assert.Equal(expected is null, said is null);
        Assert.Contains(expected ?? "", said ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void Few_rounds_tell_nothing() => Assert.Null(LossTrend.Of([.. Enumerable.Range(0, 5).Select(round => 1.0 / (round + 1))]));
}
