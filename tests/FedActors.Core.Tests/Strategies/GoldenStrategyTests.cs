using System.Text.Json;
using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Tests.Golden;

namespace FedActors.Core.Tests.Strategies;

/// <summary>Compares every strategy, which uses float32, with independently computed float64 rounds.</summary>
public sealed class GoldenStrategyTests
{
    private const double Tolerance = 2e-6;
    private static readonly LocalTraining Tenth = new() { LearningRate = 0.1 };

    [Fact]
    public void FedProx_is_the_golden_round()
    {
        JsonElement golden = GoldenCases.Strategies("fedprox.quadratic_round");
        StrategyWorld world = TwoCentres("fedprox", golden, "local_steps", ("mu", 0.5));
        world.Round(Tenth, 0, 1);
        AssertNear(golden, "w_next", world.Model);
    }

    [Theory]
    [InlineData("fednova.vanilla_sgd", 0, 0)]
    [InlineData("fednova.momentum_sgd", 0.9, 0)]
    [InlineData("fednova.proximal_sgd", 0, 0.5)]
    public void FedNova_is_the_golden_round(string id, double momentum, double mu)
    {
        JsonElement golden = GoldenCases.Strategies(id);
        StrategyWorld world = TwoCentres("fednova", golden, "tau", ("mu", mu));
        world.Round(Tenth with { Momentum = momentum }, 0, 1);
        AssertNear(golden, "x_next", world.Model);
        Assert.Equal(golden.GetProperty("expected").GetProperty("tau_eff").GetDouble(), world.Shared.Values[^1], 1e-5);
    }

    [Fact]
    public void Scaffold_is_the_golden_run_and_c_stays_the_mean_of_all_control_variates()
    {
        JsonElement golden = GoldenCases.Strategies("scaffold.option2_two_rounds"), inputs = golden.GetProperty("inputs");
        QuadraticCentre[] centres = [.. inputs.GetProperty("a").EnumerateArray().Zip(inputs.GetProperty("b").EnumerateArray())
            .Select(pair => QuadraticCentre.Of(GoldenCases.Doubles(pair.First), GoldenCases.Doubles(pair.Second), steps: 2))];
        var world = new StrategyWorld("scaffold", new GivenSettings(), [0, 0], centres);
        int index = 0;
        foreach (JsonElement round in golden.GetProperty("expected").GetProperty("rounds").EnumerateArray())
        {
            world.Round(Tenth, [.. round.GetProperty("selected").EnumerateArray().Select(client => client.GetInt32())]);
            AssertNear(GoldenCases.Doubles(round.GetProperty("x")), world.Model);
            AssertNear(GoldenCases.Doubles(round.GetProperty("c")), world.Shared.Values[2..]);
            index++;
            for (int i = 0; i < 2; i++)
            {
                double mean = Enumerable.Range(0, 3).Average(centre => world.MemoryOf(centre).Find("control", new RoundNumber(index + 1))?[i] ?? 0);
                Assert.Equal(mean, world.Shared.Values[2 + i], Tolerance);
            }
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.9)]
    public void Scaffold_finds_the_optimum_of_unlike_centres_with_momentum_too(double momentum)
    {
        // One objective is steep with its minimum at 1, the other flat with its minimum at 5. The joint optimum is (4 * 1 + 1 *
        // 5) / 5.
        QuadraticCentre[] centres = [QuadraticCentre.Of([4], [1], steps: 8), QuadraticCentre.Of([1], [5], steps: 20)];
        var world = new StrategyWorld("scaffold", new GivenSettings(), [0], centres);
        for (int round = 0; round < 200; round++)
        {
            world.Round(new LocalTraining { LearningRate = 0.01, Momentum = momentum }, 0, 1);
        }

        Assert.Equal(1.8, world.Model[0], 1e-4);
        Assert.Equal(3.2, world.MemoryOf(0).Find("control", new RoundNumber(201))![0], 1e-3);
    }

    [Theory]
    [InlineData("fedavgm", "fedavgm.heavy_ball", 1, 0.9, 0, "beta")]
    [InlineData("fedavgm", "fedavgm.nesterov", 1, 0.9, 1, "beta")]
    [InlineData("fedadagrad", "fedadagrad.paper", 0.1, 0, 0, "beta1")]
    [InlineData("fedadam", "fedadam.paper", 0.1, 0.9, 0, "beta1")]
    [InlineData("fedyogi", "fedyogi.paper", 0.1, 0.9, 0, "beta1")]
    public void Server_steps_are_the_golden_ones(string name, string id, double rate, double beta, double nesterov, string betaName)
    {
        JsonElement golden = GoldenCases.Strategies(id), inputs = golden.GetProperty("inputs");
        var world = new StrategyWorld(name, new GivenSettings(("server-learning-rate", rate), (betaName, beta), ("nesterov", nesterov)), GoldenCases.Floats(inputs.GetProperty("x0")));
        foreach ((JsonElement delta, JsonElement round) in inputs.GetProperty("deltas").EnumerateArray().Zip(golden.GetProperty("expected").GetProperty("rounds").EnumerateArray()))
        {
            world.Round(GoldenCases.Floats(delta));
            // The step divides by a second moment of 1e-6, so float32 rounding shows in the fifth digit.
            AssertNear(GoldenCases.Doubles(round.GetProperty("x")), world.Model, 2e-5);
        }
    }

    [Theory]
    [InlineData("qfedavg.q0", 0)]
    [InlineData("qfedavg.q1", 1)]
    public void QFedAvg_is_the_golden_round(string id, double q)
    {
        JsonElement golden = GoldenCases.Strategies(id), inputs = golden.GetProperty("inputs");
        float[] w = GoldenCases.Floats(inputs.GetProperty("w"));
        double[] losses = GoldenCases.Doubles(inputs.GetProperty("client_losses_at_w"));

        // One step of rate 0.1 with curvature 10 ends in the minimum, which is the client's model; L = 1 / rate = 10.
        QuadraticCentre[] centres = [.. inputs.GetProperty("client_models").EnumerateArray().Select((model, index) =>
            new QuadraticCentre([[10, 0], [0, 10]], [.. GoldenCases.Doubles(model).Select(value => 10 * value)], steps: 1, examples: 1 + index, losses[index]))];
        var world = new StrategyWorld("qfedavg", new GivenSettings(("q", q)), w, centres);
        world.Round(Tenth, 0, 1);
        AssertNear(golden, "w_next", world.Model);
    }

    [Theory]
    [InlineData("perfedavg.first_order", 0)]
    [InlineData("perfedavg.hessian_free", 1)]
    public void PerFedAvg_is_the_golden_step(string id, double hessianFree)
    {
        JsonElement golden = GoldenCases.Strategies(id);
        StrategyWorld world = OneCentre("perfedavg", golden, "w", steps: 1, ("alpha", 0.1), ("hessian-free", hessianFree), ("delta", 0.001));
        world.Round(new LocalTraining { LearningRate = 0.2, BatchSize = 0 }, 0);
        // The finite difference of two gradients at a distance of 0.001 loses three digits of float32 precision.
        AssertNear(GoldenCases.Doubles(golden.GetProperty("expected").GetProperty("w_next")), world.Model, 1e-5);
    }

    [Fact]
    public void Reptile_is_the_golden_step_and_adapts_by_training()
    {
        JsonElement golden = GoldenCases.Strategies("reptile.step");
        StrategyWorld world = OneCentre("reptile", golden, "phi", steps: 3, ("server-learning-rate", 0.25));
        AssertNear(golden, "adapted", world.Personal(0, Tenth));
        world.Round(Tenth, 0);
        AssertNear(golden, "phi_next", world.Model);
    }

    [Fact]
    public void Ditto_trains_a_model_of_the_centres_own_beside_the_global_one()
    {
        JsonElement golden = GoldenCases.Strategies("ditto.personal_steps"), inputs = golden.GetProperty("inputs");
        StrategyWorld world = OneCentre("ditto", golden, "w_global", steps: 2, ("lambda", 0.5));
        world.MemoryOf(0).Save("personal", new RoundNumber(0), GoldenCases.Floats(inputs.GetProperty("v0")), isProvisional: false);
        world.Round(Tenth, 0);
        AssertNear(GoldenCases.Doubles(golden.GetProperty("expected").GetProperty("v")[1]), world.MemoryOf(0).Find("personal", new RoundNumber(2)));

        StrategyWorld plain = OneCentre("fedavg", golden, "w_global", steps: 2);
        plain.Round(Tenth, 0);
        Assert.Equal(plain.Model.ToArray(), world.Model.ToArray());
    }

    private static StrategyWorld TwoCentres(string name, JsonElement golden, string stepsName, params (string, double)[] settings)
    {
        JsonElement inputs = golden.GetProperty("inputs");
        double[] steps = GoldenCases.Doubles(inputs.GetProperty(stepsName));
        QuadraticCentre[] centres = [.. inputs.GetProperty("a").EnumerateArray().Zip(inputs.GetProperty("b").EnumerateArray())
            .Select((pair, index) => QuadraticCentre.Of(GoldenCases.Doubles(pair.First), GoldenCases.Doubles(pair.Second), (int)steps[index], examples: index == 0 ? 1 : 3))];
        return new StrategyWorld(name, new GivenSettings(settings), [0, 0], centres);
    }

    private static StrategyWorld OneCentre(string name, JsonElement golden, string modelName, int steps, params (string, double)[] settings)
    {
        JsonElement inputs = golden.GetProperty("inputs");
        double[][] h = [.. inputs.GetProperty("H").EnumerateArray().Select(GoldenCases.Doubles)];
        return new StrategyWorld(name, new GivenSettings(settings), GoldenCases.Floats(inputs.GetProperty(modelName)),
            new QuadraticCentre(h, GoldenCases.Doubles(inputs.GetProperty("b")), steps));
    }

    private static void AssertNear(JsonElement golden, string name, ReadOnlySpan<float> found) =>
        AssertNear(GoldenCases.Doubles(golden.GetProperty("expected").GetProperty(name)), found);

    private static void AssertNear(double[] expected, ReadOnlySpan<float> found, double tolerance = Tolerance)
    {
        Assert.Equal(expected.Length, Math.Min(found.Length, expected.Length));
        for (int i = 0; i < expected.Length; i++)
        {
            Assert.Equal(expected[i], found[i], tolerance);
        }
    }
}
