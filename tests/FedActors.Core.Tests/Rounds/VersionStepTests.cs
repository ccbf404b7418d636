using System.Text.Json;
using FedActors.Core.Aggregation;
using FedActors.Core.Rounds;
using FedActors.Core.Runs;
using FedActors.Core.Strategies;
using FedActors.Core.Tests.Golden;
using FedActors.Core.Vectors;

namespace FedActors.Core.Tests.Rounds;

/// <summary>Tests the path from updates of different staleness through the exact sum to the next version.</summary>
public sealed class VersionStepTests
{
    // The precision of float32 near 1.
    private const double Tolerance = 2e-7;

    [Fact]
    public void FedBuff_flush_is_the_golden_one()
    {
        JsonElement golden = GoldenCases.Versions("fedbuff.flush"), inputs = golden.GetProperty("inputs"), expected = golden.GetProperty("expected");
        var versions = new VersionOptions { BufferSize = inputs.GetProperty("K").GetInt32() };
        (float[] Values, int Staleness)[] updates = [.. inputs.GetProperty("updates").EnumerateArray()
            .Select(update => (GoldenCases.Floats(update.GetProperty("delta")), update.GetProperty("staleness").GetInt32()))];
        Assert.All(
            updates.Zip(GoldenCases.Doubles(expected.GetProperty("weights"))),
            pair => Assert.Equal(pair.Second, (double)versions.WeightOf(pair.First.Staleness) / VersionOptions.FullWeight, Math.ScaleB(1, -28)));
        Check(expected.GetProperty("x_next"), Step(versions, GoldenCases.Floats(inputs.GetProperty("x")), updates));
    }

    [Theory]
    [InlineData("fedasync.constant", StalenessFunction.Constant)]
    [InlineData("fedasync.polynomial_a0.5", StalenessFunction.Polynomial)]
    internal void FedAsync_mixes_one_model_after_the_other_as_the_golden_case_does(string id, StalenessFunction function)
    {
        JsonElement golden = GoldenCases.Versions(id), inputs = golden.GetProperty("inputs");
        var versions = new VersionOptions
        {
            BufferSize = 1, Mixes = true, MixingRate = inputs.GetProperty("alpha").GetDouble(), Discount = new StalenessDiscount { Function = function },
        };
        float[] model = GoldenCases.Floats(inputs.GetProperty("x"));
        foreach ((JsonElement arrival, JsonElement step) in inputs.GetProperty("arrivals").EnumerateArray().Zip(golden.GetProperty("expected").GetProperty("steps").EnumerateArray()))
        {
            int staleness = arrival.GetProperty("staleness").GetInt32();
            Assert.Equal(step.GetProperty("alpha_t").GetDouble(), (double)versions.WeightOf(staleness) / VersionOptions.FullWeight, Math.ScaleB(1, -28));
            model = Step(versions, model, [(GoldenCases.Floats(arrival.GetProperty("x_new")), staleness)]);
            Check(step.GetProperty("x"), model);
        }
    }

    [Fact]
    public void One_step_of_either_is_that_of_the_reference_library()
    {
        JsonElement golden = GoldenCases.Versions("fedbuff.flsim_one_step"), inputs = golden.GetProperty("inputs"), expected = golden.GetProperty("expected");
        float Of(string name) => inputs.GetProperty(name).GetSingle();
        float after = Of("param_after_local"), now = Of("global_now");
        var fedbuff = new VersionOptions { BufferSize = 1, MixingRate = Of("weight") };
        Assert.Equal(expected.GetProperty("fed_buff").GetDouble(), Step(fedbuff, [now], [([after - Of("param_at_download")], 0)])[0], Tolerance);
        Assert.Equal(expected.GetProperty("fed_async").GetDouble(), Step(fedbuff with { Mixes = true }, [now], [([after], 0)])[0], Tolerance);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(4, 1)]
    [InlineData(5, 1 / 11.0)]
    [InlineData(8, 1 / 41.0)]
    public void Hinge_loses_nothing_before_its_bend(int staleness, double expected) =>
        Assert.Equal(expected, new StalenessDiscount { Function = StalenessFunction.Hinge }.Of(staleness), 1e-15);

    [Fact]
    public void Even_the_oldest_update_weighs_something() =>
        Assert.Equal(1, new VersionOptions { Discount = new StalenessDiscount { Exponent = 100 } }.WeightOf(1000));

    /// <summary>
    /// Each update has the weight 1/K even if the buffer closes early, so a partial buffer moves the model proportionally less.
    /// </summary>
    [Fact]
    public void Share_of_an_update_does_not_depend_on_who_else_is_in_the_buffer()
    {
        var versions = new VersionOptions { BufferSize = 4 };
        Assert.Equal([0.25f], Step(versions, [0], [([1], 0)]));
        Assert.Equal([0.75f], Step(versions, [0], [([1], 0), ([1], 0), ([1], 0)]));
    }

    private static void Check(JsonElement expected, float[] found) =>
        Assert.All(found.Zip(GoldenCases.Doubles(expected)), pair => Assert.Equal(pair.Second, pair.First, Tolerance * Math.Max(1, Math.Abs(pair.Second))));

    private static float[] Step(VersionOptions versions, float[] current, (float[] Values, int Staleness)[] updates)
    {
        RoundPlan plan = RoundPlanner.PlanVersion(Samples.Options, versions, new(1), 1, default, default);
        var sum = new ModelSum(current.Length, plan.Scale);
        foreach ((float[] values, int staleness) in updates)
        {
            Assert.True(sum.Fold(values, versions.WeightOf(staleness)).IsFolded);
        }

        var next = new float[current.Length];
        RoundClose.Run(new FedAvg(), sum, current, next, plan.Denominator, isOfModels: plan.Local.SendsModel);
        return next;
    }
}
