using FedActors.Configuration.Options;
using FedActors.Core;
using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Federation.Tasks;
using FedActors.Learning.Processes;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>Tests a C# network that brings its own data, loss, optimizer and metrics.</summary>
public sealed class CustomTrainingTests
{
    private static readonly string Settings = $$"""
        threads = 1, data { source = none, centres = 2 }, run { cohort = 2, rounds = 1 }, training.learning-rate = 0.1
        model { kind = module, assembly = "{{OwnAssembly.Path}}", class = Line }

        """;

    [Fact]
    public void A_round_gives_the_values_that_follow_by_hand()
    {
        FederationOptions options = Texts.Options(Settings + "model.settings.truth = 1, trainer.settings.truth = 4");
        FederatedTask task = TorchTaskTests.TaskOf(options);
        using TrainerProcesses? processes = task.Processes;

        // The gradient of the absolute error is minus the mean x, which is 1.8 over both sites. The optimizer doubles the rate.
        const float Slope = 2 * 0.1f * 1.8f;
        Assert.Equal((4 - Slope) * 1.8, Outcome.Of(options, task: task).Log.Rows[^1].EvaluatedLoss!.Value, 1e-5);
        Assert.Equal(
            0.25, task.Evaluator!.Evaluate(new[] { 1f }).Metrics!.Single(metric => metric.Name == "covered").Value, 1e-6);

        var ignored = new TrainingTask(1, new RoundNumber(0), new ClientId(0), new LocalTraining { Momentum = 0.9 });
        Assert.Contains("the run sets training.momentum, but the network implements ICustomOptimizer",
            $"{task.TrainerOf(new ClientId(0)).Train(ignored, [0], new float[1], TestContext.Current.CancellationToken)}");
    }

    [Theory]
    [InlineData("", "needs the setting truth. Add it to model.settings or trainer.settings (Line.cs, line 17)")]
    [InlineData("model.settings.truth = high", "truth is high, but the network expects the type Single")]
    [InlineData("model.class = Small", "data.source = none needs a network that implements ICustomData")]
    [InlineData("model.settings.truth = 1, training.example-privacy.noise-multiplier = 1", "its own loss, optimizer or data")]
    public void A_mistake_is_named_at_the_start(string more, string reason)
    {
        TorchTaskTests.RequireLibtorch();
        Assert.Contains(reason,
            Assert.Throws<MalformedInputException>(() => FederatedTask.Create(Texts.Options(Settings + more))).Message);
    }
}
