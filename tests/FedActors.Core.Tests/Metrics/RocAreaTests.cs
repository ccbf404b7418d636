using FedActors.Core.Metrics;

namespace FedActors.Core.Tests.Metrics;

public sealed class RocAreaTests
{
    [Fact]
    public void The_area_is_the_share_of_pairs_that_a_case_wins_with_ties_as_halves()
    {
        var random = new Random(73);
        for (int trial = 0; trial < 200; trial++)
        {
            double[] cases = Draw(random), others = Draw(random);
            double expected = cases.SelectMany(own => others.Select(other => (Math.Sign(own - other) + 1) / 2.0)).Average();

            Assert.Equal(expected, RocArea.ComputeFromScores(cases, others)!.Value, precision: 12);
        }
    }

    [Fact]
    public void There_is_no_area_without_both_classes() => Assert.Null(RocArea.Compute<long>(cases: [0, 0], others: [3, 4]));

    private static double[] Draw(Random random) => [.. Enumerable.Range(0, random.Next(1, 30)).Select(_ => random.Next(8) / 4.0)];
}
