using System.Text.Json;
using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Payloads;
using FedActors.Core.Strategies;
using FedActors.Core.Tests.Golden;
using FedActors.Core.Training;
using FedActors.Core.Vectors;

namespace FedActors.Core.Tests.Strategies;

/// <summary>Tests equivalences between strategies, their names and their validation.</summary>
public sealed class StrategyTests
{
    private static readonly LocalTraining Tenth = new() { LearningRate = 0.1 };

    [Theory]
    [InlineData("fedprox", "mu")]
    [InlineData("fednova", "mu")]
    public void Without_what_makes_it_different_a_strategy_is_FedAvg(string name, string setting)
    {
        StrategyWorld plain = World("fedavg"), other = World(name, (setting, 0));
        plain.Round(Tenth, 0, 1, 2);
        other.Round(Tenth, 0, 1, 2);
        for (int i = 0; i < 2; i++)
        {
            // FedNova divides by the number of steps and multiplies again.
            Assert.Equal(plain.Model[i], other.Model[i], name == "fedprox" ? 0 : 1e-6);
        }
    }

    [Fact]
    public void Steps_may_be_more_than_a_parameter_may_change()
    {
        // Both sites reach their local optimum, using up to 100,000 steps.
        var world = new StrategyWorld("fednova", new GivenSettings(), [0, 0], QuadraticCentre.Of([1, 1], [1, 1], 100_000), QuadraticCentre.Of([1, 1], [1, 1], 100_000));
        world.Round(Tenth, 0, 1);
        Assert.Equal(1, world.Model[0], 1e-5);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(15)]
    [InlineData(100)]
    public void Great_powers_of_a_loss_stay_within_the_range_of_the_sum_and_change_nothing_of_the_step(double q)
    {
        // Typical losses of an untrained model with ten classes. Each site reaches its local optimum in one step.
        double[] losses = [2.35, 2.25], optima = [1, -0.5];
        QuadraticCentre[] centres = [.. optima.Select((optimum, k) => TenClasses(optimum, losses[k]))];
        var world = new StrategyWorld("qfedavg", new GivenSettings(("q", q)), new float[10], centres);
        double expected = 0;
        for (int round = 0; round < 3; round++)
        {
            world.Round(Tenth, 0, 1);
            double[] shares = [.. losses.Select(loss => Math.Pow(loss, q))], changes = [.. optima.Select(optimum => optimum - expected)];
            expected += shares.Zip(changes, (share, change) => share * change).Sum()
                / shares.Select((share, k) => share + (q * share / losses[k] * 10 * changes[k] * changes[k] / 0.1)).Sum();
            Assert.Equal(expected, world.Model[0], q == 0 ? 0 : 1e-5);
        }
    }

    [Fact]
    public void Losses_too_small_for_the_sum_hold_the_model_up_and_do_not_spoil_it()
    {
        // (1 / ln 10)^100 is no more than 1e-36.
        var world = new StrategyWorld("qfedavg", new GivenSettings(("q", 100)), new float[10], TenClasses(optimum: 1, loss: 1));
        world.Round(Tenth, 0);
        Assert.Equal(0, world.Model[0]);
        for (int round = 0; round < 5; round++)
        {
            world.Round(Tenth, 0);
        }

        Assert.InRange(world.Model[0], 1e-5, 1);
    }

    [Theory]
    [InlineData("fedper", "fedper.partial_aggregate", "shared")]
    [InlineData("fedbn", "fedbn.partial_aggregate", "client0")]
    public void What_stays_at_centres_is_not_averaged(string name, string id, string expected)
    {
        // One norm layer and one head between other layers; the published cases call them bn and head.
        JsonElement golden = GoldenCases.Strategies(id);
        JsonElement[] clients = [.. golden.GetProperty("inputs").GetProperty("clients").EnumerateArray()];
        string[] names = [.. clients[0].GetProperty("params").EnumerateObject().Select(entry => entry.Name)];
        ModelShape shape = ModelShape.Of([.. names.Select(tensor => (tensor.Replace("bn.", "norm.", StringComparison.Ordinal), new[] { clients[0].GetProperty("params").GetProperty(tensor).GetArrayLength() }))]);
        Strategy strategy = StrategyCatalogue.BuiltIn.Create(name, new GivenSettings(), out _);
        var received = new ModelVector(shape);
        float[][] updates = [.. clients.Select(client => Train(strategy, received, [.. names.SelectMany(tensor => GoldenCases.Floats(client.GetProperty("params").GetProperty(tensor)))]))];
        foreach ((int index, string tensor) in names.Index())
        {
            TensorShape place = shape.Tensors[index];
            string local = golden.GetProperty("inputs").GetProperty("local_prefix")[0].GetString()!;
            double[] mean = [.. Enumerable.Range(place.Offset, place.Length).Select(i => clients.Select((client, k) => client.GetProperty("n").GetInt32() * (double)updates[k][i]).Sum() / 4)];
            double[] wanted = tensor.StartsWith(local, StringComparison.Ordinal)
                ? new double[place.Length]
                : GoldenCases.Doubles(golden.GetProperty("expected").GetProperty(expected).GetProperty(tensor));
            Assert.Equal(wanted, mean);
        }
    }

    [Fact]
    public void A_control_variate_holds_only_once_its_update_is_counted()
    {
        var memory = new VolatileMemory();
        memory.Save("control", new RoundNumber(1), [1], isProvisional: true);
        Assert.Null(memory.Find("control", new RoundNumber(2)));
        memory.Settle(new RoundNumber(1));
        Assert.Equal([1f], memory.Find("control", new RoundNumber(2))!);
        Assert.Null(memory.Find("control", new RoundNumber(1)));
        memory.Save("control", new RoundNumber(5), [5], isProvisional: true);
        Assert.Equal([1f], memory.Find("control", new RoundNumber(6))!);
    }

    [Fact]
    public void A_task_names_a_strategy_by_what_it_was_made_of()
    {
        Strategy made = StrategyCatalogue.BuiltIn.Create("fednova", new GivenSettings(("mu", 0.25)), out StrategyTerms terms);
        Assert.Equal(new StrategyTerms("fednova", [new StrategySetting("mu", 0.25)]), terms);
        // The strategy rejects momentum only if mu is set.
        Assert.All([made, StrategyCatalogue.BuiltIn.Create(terms)], strategy => Assert.NotNull(strategy.Flaw(Tenth with { Momentum = 0.9 })));
        Assert.Contains("Unknown strategy", Refusal(new StrategyTerms("fedzero", [])));
        Assert.Contains("lacks the setting mu", Refusal(new StrategyTerms("fednova", [])));
        Assert.Contains("mu = -1; expected ", Refusal(new StrategyTerms("fednova", [new StrategySetting("mu", -1)])));
        Assert.Contains("does not recognise", Refusal(new StrategyTerms("fednova", [new StrategySetting("mu", 0), new StrategySetting("nu", 0)])));
    }

    [Fact]
    public void A_centre_declines_what_does_not_go_with_its_half()
    {
        var task = new TrainingTask(1, new RoundNumber(1), new ClientId(0), Tenth with { Optimizer = LocalOptimizer.Adam, Strategy = new StrategyTerms("scaffold", []) });
        var none = Assert.IsType<LocalUpdate.None>(LocalRound.Run(
            new LocalCentre(QuadraticCentre.Of([1], [1], 1)), task, new ModelVector(ModelShape.Flat(2)), TestContext.Current.CancellationToken));
        Assert.Contains("training.optimizer = sgd", none.Reason);
    }

    [Theory]
    [InlineData(ScheduleKind.Constant, 1, 1, 1)]
    [InlineData(ScheduleKind.Step, 1, 0.1, 0.01)]
    [InlineData(ScheduleKind.Exponential, 1, 0.1, 0.01)]
    [InlineData(ScheduleKind.Linear, 1, 0.1, 0.1)]
    [InlineData(ScheduleKind.Cosine, 1, 0.1, 0.1)]
    internal void Rates_fall_as_scheduled(ScheduleKind kind, double first, double after, double later)
    {
        var schedule = new LearningRateSchedule(kind, Rounds: 10, Factor: 0.1, WarmUp: 0);
        Assert.Equal([first, after, later], new[] { 1, 11, 21 }.Select(round => Math.Round(schedule.At(round), 12)));
        Assert.Equal([0.25, 0.5, 0.75, 1], Enumerable.Range(1, 4).Select((schedule with { WarmUp = 3 }).At));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void A_rate_settles_in_the_runs_last_round(int warmUp)
    {
        LearningRateSchedule schedule = new LearningRateSchedule(ScheduleKind.Settle, Rounds: 100, Factor: 0.1, warmUp).Over(20);
        Assert.Equal([1, 0.02], new[] { 1 + warmUp, 20 }.Select(round => Math.Round(schedule.At(round), 12)));
        Assert.InRange(schedule.At(19), 0.021, 0.05);
    }

    private static string Refusal(StrategyTerms terms) => Assert.Throws<ArgumentException>(() => StrategyCatalogue.BuiltIn.Create(terms)).Message;

    private static float[] Train(Strategy strategy, ModelVector received, float[] trained)
    {
        var update = new float[received.Dimension];
        var task = new TrainingTask(1, new RoundNumber(1), new ClientId(0), new LocalTraining());
        strategy.Train(new CentreWork(strategy, new Given(trained), task, received, update, new VolatileMemory(), default));
        return update;
    }

    /// <summary>
    /// Creates a site with ten parameters, like the output bias of a ten-class model. One step reaches the optimum.
    /// </summary>
    private static QuadraticCentre TenClasses(double optimum, double loss) => new(
        [.. Enumerable.Range(0, 10).Select(row => Enumerable.Range(0, 10).Select(column => row == column ? 10.0 : 0).ToArray())],
        [.. Enumerable.Repeat(10 * optimum, 10)], steps: 1, loss: loss);

    private static StrategyWorld World(string name, params (string, double)[] settings) => new(
        name, new GivenSettings(settings), [0.5f, -0.25f],
        QuadraticCentre.Of([1, 2], [1, -1], steps: 4, examples: 2), QuadraticCentre.Of([3, 0.5], [-2, 4], steps: 4, examples: 5), QuadraticCentre.Of([0.5, 1], [2, 2], steps: 4, examples: 1));

    /// <summary>A trainer that always produces the same model.</summary>
    private sealed class Given(float[] trained) : ITrainer
    {
        public long Examples => 1;

        public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
        {
            for (int i = 0; i < update.Length; i++)
            {
                update[i] = trained[i] - model[i];
            }

            return new TrainingOutcome.Trained(1, 1, null, null);
        }
    }
}
