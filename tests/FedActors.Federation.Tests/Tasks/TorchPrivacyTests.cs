using System.Numerics.Tensors;
using FedActors.Core;
using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Randomness;
using FedActors.Federation.Tasks;
using FedActors.Learning.Datasets;
using FedActors.Learning.Privacy;
using FedActors.Learning.Processes;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>Compares example-level privacy in libtorch networks with gradients that are computed one example at a time.</summary>
public sealed class TorchPrivacyTests
{
    private const int Rows = 9, Features = 64, Classes = 3;

    private static readonly LocalTraining Gradient = new() { GradientOnly = true, BatchSize = 0 };

    [Theory]
    [InlineData("cnn", "")]
    [InlineData("Folded", "")]
    [InlineData("Folded", ", training.parameters = [\"*.bias\"]")]
    [InlineData("Normed", ", training.parameters = [\"last.*\"]")]
    [InlineData("Frozen", "")]
    public void Gradients_are_clipped_example_by_example_and_noise_is_as_wide_as_asked(string network, string part)
    {
        FederatedTask task = TaskOf(network, part);
        using TrainerProcesses? processes = task.Processes;
        ExampleSet all = Drawn();
        float[][] single = [.. Enumerable.Range(0, Rows).Select(row => Train(task, all.Subset([row]), Gradient))];
        double clip = single.Select(gradient => (double)TensorPrimitives.Norm<float>(gradient)).Order().ElementAt(Rows / 2), margin = 1 - (1.0 / 1024);
        var expected = new float[task.Shape.Dimension];
        foreach (float[] gradient in single)
        {
            TensorPrimitives.MultiplyAdd(gradient, (float)(Math.Min(1, clip * margin / TensorPrimitives.Norm<float>(gradient)) / Rows), expected, expected);
        }

        float[] clipped = Train(task, all, Private(0)), noisy = Train(task, all, Private(2));

        Assert.InRange(TensorPrimitives.Distance<float>(expected, clipped) / TensorPrimitives.Norm<float>(expected), 0, 1e-5f);

        // The frozen layer is not in the update, and so gets no noise.
        Assert.True(network != "Frozen" || task.Shape.Tensors.All(tensor => tensor.Name is "last.bias" or "last.weight"));
        double deviation = TensorPrimitives.Distance<float>(clipped, noisy) / Math.Sqrt(expected.Length);
        Assert.InRange(deviation / (2 * clip / Rows), 0.8, 1.2);

        LocalTraining Private(double noise) => Gradient with { ExamplePrivacy = new ExamplePrivacy { ClipNorm = clip, NoiseMultiplier = noise } };
    }

    [Fact]
    public void An_example_whose_gradient_is_no_number_adds_nothing()
    {
        FederatedTask task = TaskOf("cnn");
        using TrainerProcesses? processes = task.Processes;
        ExampleSet sound = Drawn().Subset([0, 1, 2]);
        float[] features = [.. sound.Features, .. Enumerable.Repeat(1e30f, Features)];
        LocalTraining clipped = Gradient with { ExamplePrivacy = new ExamplePrivacy { ClipNorm = 1, NoiseMultiplier = 0 } };

        float[] without = Train(task, sound, clipped), with = Train(task, ExampleSet.Classification(features, Features, [.. sound.Labels, 0], Classes), clipped);

        Assert.True(TensorPrimitives.Norm<float>(without) > 0.1);
        Assert.All(without.Zip(with), pair => Assert.Equal(3 * pair.First, 4 * pair.Second, tolerance: 1e-5));
    }

    [Fact]
    public void A_layer_whose_gradients_are_not_known_is_refused_by_name()
    {
        var error = Assert.Throws<MalformedInputException>(() => TaskOf("Normed", ", training.example-privacy.noise-multiplier = 1"));

        Assert.Contains("norm (LayerNorm) has trainable parameters of its own; the supported layers are Linear, and Conv2d", error.Message);
    }

    private static FederatedTask TaskOf(string network, string more = "") => TorchTaskTests.TaskOf(Texts.Options(
        $"data {{ source = blobs, centres = 1, blobs {{ features = {Features}, classes = {Classes}, examples = 20, test-examples = 10 }} }}, run.cohort = 1, threads = 1, model {{ "
        + (network == "cnn" ? "kind = cnn }" : $"kind = module, assembly = \"{OwnAssembly.Path}\", class = {network} }}") + more));

    private static float[] Train(FederatedTask task, ExampleSet examples, LocalTraining local)
    {
        var trainer = new ProcessTrainer(task.Processes!, 0, examples, new TrainingSecrets(_ => new SeededSecrets(1, 0, 0)));
        var gradient = new float[task.Shape.Dimension];
        Assert.IsType<TrainingOutcome.Trained>(trainer.Train(new TrainingTask(1, new RoundNumber(0), new ClientId(0), local), task.InitialModel.Values, gradient, TestContext.Current.CancellationToken));
        return gradient;
    }

    private static ExampleSet Drawn()
    {
        var random = new SeededRandom(5, 0, 0, RandomPurpose.DataGeneration);
        return ExampleSet.Classification([.. Enumerable.Range(0, Rows * Features).Select(_ => (float)(random.NextDouble() * 3) - 1)], Features, [.. Enumerable.Range(0, Rows).Select(row => row % Classes)], Classes);
    }
}
