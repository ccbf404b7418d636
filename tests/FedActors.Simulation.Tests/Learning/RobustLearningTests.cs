using FedActors.Simulation.Tests.Scenarios;

namespace FedActors.Simulation.Tests.Learning;

/// <summary>Tests the accuracy of each rule on an easy problem if a fifth of the sites are malicious.</summary>
public sealed class RobustLearningTests
{
    private const double Points = 0.05;

    private static readonly Lazy<double> AttackFree = new(() => AccuracyOf("mean", "none"));

    [Theory]
    [InlineData("median")]
    [InlineData("trimmed-mean")]
    [InlineData("krum")]
    [InlineData("multi-krum")]
    [InlineData("bulyan")]
    [InlineData("geometric-median")]
    [InlineData("centered-clipping")]
    [InlineData("norm-clipping")]
    public void Robust_rules_stay_within_five_points_of_the_run_without_attackers(string rule)
    {
        double flipped = AccuracyOf(rule, "sign-flip"), replaced = AccuracyOf(rule, "model-replacement");
        Assert.True(flipped > AttackFree.Value - Points, $"{flipped:0.000} under sign flip; {AttackFree.Value:0.000} without attackers");
        Assert.True(replaced > AttackFree.Value - Points, $"{replaced:0.000} under model replacement; {AttackFree.Value:0.000} without attackers");
    }

    [Fact]
    public void The_mean_does_not()
    {
        Assert.InRange(AttackFree.Value, 0.85, 1);
        Assert.InRange(AccuracyOf("mean", "sign-flip"), 0, 0.5);
        Assert.InRange(AccuracyOf("mean", "model-replacement"), 0, 0.5);
    }

    private static double AccuracyOf(string rule, string attack) => Played.Of(
        "byzantine", "run.rounds=10", "data.source=blobs", "data.blobs { features = 20, classes = 10, examples = 60, test-examples = 40, separation = 1 }",
        $"aggregation.rule={rule}", $"faults.attack.kind={attack}").Summary.Accuracy!.Value;
}
