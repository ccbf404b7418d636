using FedActors.Configuration.Options;
using FedActors.Core;
using FedActors.Data.Examples;
using FedActors.Data.Synthetic;
using FedActors.Federation.Tasks;
using FedActors.Hocon;
using FedActors.Hocon.Values;
using FedActors.Learning.Datasets;
using FedActors.Learning.Processes;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>
/// Tests the networks that <c>model.kind</c> and <c>model.layers</c> select, on small colour images and a short text.
/// </summary>
public sealed class BuiltInNetworkTests
{
    private const int Characters = 8;

    private static readonly PictureShape Colour = new(3, 8, 12);

    [Theory]
    [InlineData("kind = cnn, layers = [conv 6 3x3, pool 2, dense 12]", 0.1)]
    [InlineData("kind = cnn, layers = [conv 6 3x3 valid, pool 2, dense 12]", 0.1)]
    [InlineData("kind = resnet18", 0.01)]
    public void A_network_learns_pictures_in_colour_from_the_first_model_that_seeds_draw(string model, double learningRate)
    {
        FederationOptions options = Texts.Options($"data {{ source = blobs, centres = 1 }}, run {{ cohort = 1, rounds = 1 }}, training {{ epochs = 2, learning-rate = {learningRate} }}, model {{ {model} }}");
        SiteSets blobs = BlobGenerator.Generate(new BlobOptions { Centres = 1, Features = Colour.Length, TrainPerCentre = 60, TestPerCentre = 30 }, seed: 1);
        FederatedTask task = TorchTaskTests.TaskOf(() => FederatedTask.FromExamples(options, new SiteSets([blobs.Train[0].WithPicture(Colour)], [blobs.Test[0].WithPicture(Colour)])));
        using TrainerProcesses? processes = task.Processes;
        SeedTask seed = SeedTask.Create(Texts.Options($"data {{ source = declared, declared {{ picture = [3, 8, 12], classes = 3 }} }}, model {{ {model} }}"));

        Assert.Equal(seed.InitialModel().Values.ToArray(), task.InitialModel.Values.ToArray());
        Assert.Equal(seed.Shape, task.Shape);
        RequireLearning(options, task, classes: 3);
    }

    [Fact]
    public void An_lstm_learns_a_text_by_characters()
    {
        FederationOptions options = Texts.Options("data { source = blobs, centres = 1 }, run { cohort = 1, rounds = 2 }, model.kind = lstm, training { learning-rate = 0.01, optimizer = adam, epochs = 6 }");
        ExampleSet text = Text("the cat sat on the mat and the rat sat on the hat; ");
        FederatedTask task = TorchTaskTests.TaskOf(() => FederatedTask.FromExamples(options, new SiteSets([text], [text])));
        using TrainerProcesses? processes = task.Processes;

        RequireLearning(options, task, text.ClassCount);
    }

    [Theory]
    [InlineData("[3, 32, 32]", "kind = resnet18", 11_173_962)]
    [InlineData("[1, 28, 28]", "kind = cnn, layers = [conv 6 5x5 valid, pool 2, conv 16 5x5 valid, pool 2, dense 120, dense 84]", 44_426)]
    public void A_network_has_as_many_parameters_as_it_is_known_for(string picture, string model, int parameters) =>
        Assert.Equal(parameters, SeedTask.Create(Texts.Options($"data {{ source = declared, declared {{ picture = {picture}, classes = 10 }} }}, model {{ {model} }}")).Shape.Dimension);

    [Theory]
    [InlineData("picture = [1, 7, 9]", "kind = resnet18", "needs images of at least 8 x 8 pixels, but these are 1 x 7 x 9")]
    [InlineData("features = 64", "kind = cnn, layers = [dense 8, pool 2]", "contains \"pool 2\" after a dense layer")]
    [InlineData("features = 64", "kind = cnn, layers = [pool 4, pool 4]", "8 x 8 images have already shrunk to 2 x 2")]
    [InlineData("features = 64", "kind = cnn, layers = [conv 4 5x5 valid, conv 4 5x5 valid]", "contains \"conv 4 5x5 valid\" at a point where 8 x 8 images have already shrunk to 4 x 4")]
    public void A_network_that_does_not_go_with_the_examples_is_refused(string declared, string model, string reason)
    {
        var error = Assert.Throws<MalformedInputException>(() => SeedTask.Create(Texts.Options($"data {{ source = declared, declared {{ {declared} }} }}, model {{ {model} }}")));

        Assert.Contains(reason, error.Message);
    }

    [Theory]
    [InlineData("kind = cnn, layers = [conv 4]", "found the layer \"conv 4\"; expected \"conv 32 5x5\"")]
    [InlineData("kind = cnn, layers = [conv 4 2x2]", "A convolution window must be square, with an odd width")]
    [InlineData("kind = mlp, layers = [dense 4]", "model.kind = mlp does not use them")]
    public void Layers_that_are_none_are_refused_where_they_stand(string model, string reason)
    {
        var error = Assert.Throws<HoconException>(() => Texts.Options($"data {{ source = declared, declared {{ features = 64, classes = 2 }} }}, model {{ {model} }}"));

        Assert.Contains(reason, error.Message);
    }

    [Fact]
    public void Numbers_that_are_no_characters_are_refused()
    {
        var error = Assert.Throws<MalformedInputException>(() => FederatedTask.Create(Texts.Options("data.source = blobs, model.kind = lstm")));

        Assert.Contains("reads character codes from 0 to 2", error.Message);
    }

    private static void RequireLearning(FederationOptions options, FederatedTask task, int classes)
    {
        double? loss = Outcome.Of(options, task: task).Log.Rows[^1].EvaluatedLoss;

        Assert.True(loss < 0.8 * Math.Log(classes), $"the loss is {loss}, and that of guessing {Math.Log(classes)}");
    }

    /// <summary>Builds examples that predict each character from the preceding characters.</summary>
    private static ExampleSet Text(string text)
    {
        char[] alphabet = [.. text.Distinct().Order()];
        int[] numbers = [.. text.Select(character => Array.IndexOf(alphabet, character))];
        float[] before = [.. Enumerable.Range(Characters, numbers.Length - Characters).SelectMany(at => numbers[(at - Characters)..at].Select(number => (float)number))];
        return ExampleSet.Classification(before, Characters, numbers[Characters..], alphabet.Length);
    }
}
