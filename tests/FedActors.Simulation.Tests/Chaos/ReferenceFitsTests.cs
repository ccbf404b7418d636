using FedActors.Core.Vectors;
using FedActors.Learning.Models;
using FedActors.Simulation.Chaos;

namespace FedActors.Simulation.Tests.Chaos;

public sealed class ReferenceFitsTests
{
    private const int Features = 24;

    private static readonly ReferenceFits[] TwoClassWorlds =
    [
        .. from seed in Enumerable.Range(1, 10)
           let sites = 4 + (seed % 2)
           select new ReferenceFits(new UnlikeSites((ulong)seed, sites, Holder: null), [.. Enumerable.Range(0, sites)]),
    ];

    private static readonly ModelVector Truth = CreateModel(slope: 1);

    [Fact]
    public void The_references_are_near_the_losses_that_theory_gives() => Assert.All(TwoClassWorlds, fits =>
    {
        Assert.Equal(Math.Log(2), fits.ConstantLoss, 0.015);

        // The optimum is 0.49, and estimating 25 parameters from about 600 rows costs 0.02 to 0.03.
        Assert.Equal(0.52, fits.PooledLoss, 0.03);
    });

    [Fact]
    public void The_true_model_passes() => Assert.All(TwoClassWorlds, fits => Assert.Null(fits.FindViolation(Truth, Truth)));

    // Of five sites' rows, 54 % have the first class, so their best constant has a bias of 0.16.
    [Theory]
    [InlineData(0f)]
    [InlineData(0.16f)]
    [InlineData(-5f)]
    public void A_coin_and_any_other_constant_fail(float bias)
    {
        ModelVector constant = CreateModel(slope: 0, bias);
        Assert.All(TwoClassWorlds, fits => Assert.NotNull(fits.FindViolation(constant, constant)));
    }

    [Theory]
    [InlineData(0.1f, "near-pooled-fit")]
    [InlineData(-0.1f, "beats-constant")]
    public void A_weak_model_and_a_harmful_one_fail_for_different_reasons(float slope, string invariant) =>
        RequireViolation(invariant, CreateModel(slope), best: CreateModel(slope));

    [Fact]
    public void An_overconfident_model_after_a_good_one_is_a_lost_best_model() =>
        RequireViolation("best-model-is-kept", CreateModel(slope: 3), best: Truth);

    private static void RequireViolation(string invariant, ModelVector exported, ModelVector best) =>
        Assert.All(TwoClassWorlds, fits => Assert.Equal(invariant, fits.FindViolation(exported, best)?.Invariant));

    private static ModelVector CreateModel(float slope, float bias = 0)
    {
        var values = new float[(2 * Features) + 2];
        (values[0], values[Features + 1], values[2 * Features]) = (slope, slope, bias);
        return new ModelVector(ModelSpec.SoftmaxRegression(Features, 2).Shape, values);
    }
}
