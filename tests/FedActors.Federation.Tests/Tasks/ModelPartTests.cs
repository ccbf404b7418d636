using FedActors.Configuration.Options;
using FedActors.Core;
using FedActors.Core.Vectors;
using FedActors.Federation.Tasks;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>Runs that train some tensors of a model, as <c>training.parameters</c> names them.</summary>
public sealed class ModelPartTests
{
    private const string Last = "data { source = blobs, centres = 4, blobs { features = 6, separation = 2 } }, model { kind = mlp, hidden = [8] }, run { cohort = 4, rounds = 4 }, training.parameters = [\"layers.1.*\"]";

    [Theory]
    [InlineData("strategy.name = fedavg")]
    [InlineData("strategy.name = fedprox")]
    [InlineData("strategy.name = scaffold")]
    [InlineData("strategy.name = fednova")]
    [InlineData("strategy.name = fedavgm")]
    [InlineData("strategy.name = fedadam, run.rounds = 12")]
    [InlineData("strategy.name = qfedavg")]
    [InlineData("strategy.name = reptile")]
    [InlineData("strategy.name = perfedavg")]
    [InlineData("strategy.name = ditto")]
    [InlineData("strategy.name = fedsgd, training.learning-rate = 0.5, run.rounds = 20")]
    [InlineData("training { optimizer = adam, learning-rate = 0.01 }")]
    [InlineData("training.momentum = 0.9, training.learning-rate = 0.01")]
    [InlineData("model.normalisation = batch")]
    [InlineData("aggregation.rule = median")]
    [InlineData("aggregation.rule = krum, data.centres = 5, run.cohort = 5")]
    [InlineData("compression { values = int4, rotation = true, top-k = 0.5 }")]
    [InlineData("aggregation.encryption = secagg, training.clip-norm = 10")]
    [InlineData("privacy { mechanism = central, noise-multiplier = 0.01, epsilon = 100000 }")]
    [InlineData("training.example-privacy { noise-multiplier = 0.1, clip-norm = 1 }")]
    public void Only_the_named_tensors_travel_and_the_model_learns(string how)
    {
        FederationOptions options = Texts.Options($"{Last}, {how}");
        FederatedTask task = FederatedTask.Create(options);

        Outcome outcome = Outcome.Of(options, task: task);

        ModelVector trained = outcome.Models.Find(outcome.End.Model)!;
        Assert.Equal(["layers.1.weight", "layers.1.bias"], trained.Shape.Tensors.Select(tensor => tensor.Name).Where(name => !name.StartsWith("strategy.", StringComparison.Ordinal)));
        double before = task.Evaluator!.Evaluate(task.InitialModel.Memory).Loss, after = task.Evaluator.Evaluate(trained.Memory).Loss;
        Assert.True(after < 0.8 * before, $"the loss was {before} and is {after}");
        ModelVector whole = task.Part!.Join(trained.Values);
        foreach (TensorShape tensor in whole.Shape.Tensors.Where(tensor => tensor.Name.StartsWith("layers.0.", StringComparison.Ordinal)))
        {
            Assert.Equal(task.Part.Whole[tensor].ToArray(), whole[tensor].ToArray());
        }
    }

    [Fact]
    public void A_seed_begins_with_the_part_that_its_nodes_train()
    {
        FederatedTask task = FederatedTask.Create(Texts.Options(Last));
        SeedTask seed = SeedTask.Create(Texts.Options($"{Last}, data {{ source = declared, declared {{ features = 6, classes = 3 }} }}"));

        Assert.Equal(task.Shape, seed.Shape);
        Assert.Equal(task.InitialModel.Values.ToArray(), seed.InitialModel().Values.ToArray());
    }

    [Fact]
    public void A_pattern_that_fits_nothing_is_refused_with_the_tensors_that_there_are()
    {
        var error = Assert.Throws<MalformedInputException>(() => FederatedTask.Create(Texts.Options($"{Last}, training.parameters = [\"layers.1.*\", \"head.*\"]")));

        Assert.Contains("\"head.*\" matches no tensor of the model, which has layers.0.weight, layers.0.bias, layers.1.weight, layers.1.bias", error.Message);
    }
}
