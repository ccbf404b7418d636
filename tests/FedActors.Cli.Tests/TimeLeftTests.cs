namespace FedActors.Cli.Tests;

public sealed class TimeLeftTests
{
    [Fact]
    public void With_a_join_or_a_thin_link_the_time_left_at_half_time_is_within_a_factor_of_two()
    {
        double?[] ratios = [.. Enumerable.Range(1, 6).Select(seed => new TimeLeftTrial(seed).Play())];

        Assert.InRange(ratios.Count(ratio => ratio is null), 0, ratios.Length / 5);
        Assert.All(ratios.OfType<double>(), ratio => Assert.InRange(ratio, 0.5, 2));
    }
}
