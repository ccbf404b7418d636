using FedActors.Core.Aggregation;
using FedActors.Core.Clients;
using FedActors.Core.Compression;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Core.Payloads;
using FedActors.Core.Strategies;
using FedActors.Core.Training;
using FedActors.Core.Vectors;

namespace FedActors.Core.Tests.Strategies;

/// <summary>Buffers are averaged, whatever a strategy does with parameters.</summary>
public sealed class BufferTests
{
    // The buffer spans the boundary of the first chunk that a round processes.
    private static readonly ModelShape Shape = ModelShape.Of(("a.weight", [4095]), ("b.running_var", [2]), ("c.weight", [1]))
        .WithBuffers(ModelShape.IsRunningStatistic);

    [Theory]
    [InlineData("fedavg", 0.325)]
    [InlineData("fedprox", 0.325)]
    [InlineData("fedavgm", 0.325)]
    [InlineData("fedadam", 0.325)]
    [InlineData("fedyogi", 0.325)]
    [InlineData("fedadagrad", 0.325)]
    [InlineData("fednova", 0.325)]
    [InlineData("perfedavg", 0.325)]
    [InlineData("ditto", 0.325)]
    [InlineData("fedsgd-mean", 0.325)]
    [InlineData("fedsgd-sum", 0.25)]
    [InlineData("scaffold", 0.25)]
    [InlineData("qfedavg", 0.25)]
    [InlineData("reptile", 0.25)]
    public void A_buffer_is_the_mean_of_the_sites_and_has_no_effect_on_the_parameters(string name, double mean)
    {
        ModelVector model = Rounds(name, 0.1f, 0.4f), other = Rounds(name, 7, 9);

        Assert.All(model[Shape.Buffers[0]].ToArray(), value => Assert.Equal(mean, value, 1e-6));
        Assert.NotEqual(1, model.Values[0]);
        Assert.Equal((other.Values[4094], other.Values[4097]), (model.Values[4094], model.Values[4097]));
    }

    [Fact]
    public void A_buffer_that_a_strategy_keeps_at_the_site_does_not_leave()
    {
        var settings =
            new TermsSettings(new StrategyTerms("fedbn", [new StrategySetting("parameters", 0) { Patterns = "b.*" }]), null);
        StrategyCatalogue.BuiltIn.Create("fedbn", settings, out StrategyTerms terms);

        float[] update = UpdateOf(new LocalCentre(new Site(10, 0.1f)), new LocalTraining { Strategy = terms }, Ones(), 1).Values;

        Assert.Equal([0, 0], update[4095..4097]);
    }

    [Fact]
    public void A_variance_that_noise_would_make_negative_keeps_its_value()
    {
        var sum = new ModelSum(Shape.Dimension, FixedPointScale.For(16, 1, 1));
        sum.Fold((float[])[.. Enumerable.Repeat(-3f, 4096), -0.5f, -3], 1);
        ModelVector model = Ones();

        RoundClose.Run(new FedAvg(), sum, model.Values, model.Values, shape: Shape);

        Assert.Equal([-2, 1, 0.5f, -2], model.Values[4094..].ToArray());
    }

    [Fact]
    public void A_rounded_download_leaves_no_variance_negative_and_gives_sites_the_same_model()
    {
        for (ulong seed = 0; seed < 8; seed++)
        {
            ModelVector before = Ones(),
                next = new(Shape, [.. Enumerable.Range(0, Shape.Dimension).Select(i => i is 4095 or 4096 ? 0f : i % 50)]);

            CodedUpdate step = ModelStep.Round(ModelStep.Int4, before, next, seed, new RoundNumber(1), out _)!;

            var file = new byte[step.Length];
            step.CopyTo(0, file);
            Assert.All(next[Shape.Buffers[0]].ToArray(), value => Assert.True(value >= 0));
            Assert.Equal(next.Values.ToArray(), Compression.ModelStepTests.Take(file, before)!.Values.ToArray());
        }
    }

    private static ModelVector Ones() => new(Shape, [.. Enumerable.Repeat(1f, Shape.Dimension)]);

    private static LocalUpdate.Ready UpdateOf(LocalCentre site, LocalTraining local, ModelVector model, int round) =>
        Assert.IsType<LocalUpdate.Ready>(
            LocalRound.Run(site, new TrainingTask(1, new RoundNumber(round), default, local), model, default));

    private static ModelVector Rounds(string name, float first, float second)
    {
        StrategyTerms? terms = null;
        Strategy strategy = name.StartsWith("fedsgd", StringComparison.Ordinal)
            ? new FedSgd(0.1, name == "fedsgd-sum" ? FedSgdReduction.Sum : FedSgdReduction.Mean)
            : StrategyCatalogue.BuiltIn.Create(name, new GivenSettings(), out terms);
        var local = new LocalTraining { Strategy = strategy.TrainsPlainly ? null : terms, GradientOnly = terms is null };
        LocalCentre[] sites = [new(new Site(10, first)), new(new Site(30, second))];
        ModelVector model = SharedLayout.Extended(Ones(), strategy);
        ModelVector? own = SharedLayout.InitialServer(Shape.Dimension, strategy);
        for (int round = 1; round <= 3; round++)
        {
            var sum = new ModelSum(model.Dimension,
                FixedPointScale.For(1024, 1000, 10_000).WithNumbers(strategy.SharedNumbers.Count, strategy.SharedNumberMax));
            foreach (LocalUpdate.Ready update in sites.Select(site => UpdateOf(site, local, model, round)))
            {
                Assert.True(sum.Fold(update.Values, strategy.WeightOf(update.Note.Examples)).IsFolded);
            }

            RoundClose.Run(strategy, sum, model.Values, model.Values, null, new ServerRound(2, 2, 0.5), own is null
                ? default : own.Values, shape: model.Shape);
        }

        return model;
    }

    /// <summary>Every pass over its data sets the buffer to the site's own statistic.</summary>
    private sealed class Site(int examples, float statistic) : ITrainer
    {
        public long Examples => examples;

        public TrainingOutcome Train(
            TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
        {
            update.Fill(examples / 1000f);
            (update[4095], update[4096]) = (statistic - model[4095], statistic - model[4096]);
            return new TrainingOutcome.Trained(examples, examples / 10, 1, new Evaluation(examples, examples / 10.0, null));
        }
    }
}
