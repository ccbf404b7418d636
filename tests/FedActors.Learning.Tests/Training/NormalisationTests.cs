using FedActors.Core.Clients;
using FedActors.Core.Vectors;
using FedActors.Learning.Datasets;
using FedActors.Learning.Models;
using FedActors.Learning.Training;

namespace FedActors.Learning.Tests.Training;

/// <summary>Compares normalised hidden layers with a double-precision reference whose gradient is a central difference.</summary>
public sealed class NormalisationTests
{
    private const double Step = 1e-5, Epsilon = 1e-5;

    [Theory]
    [InlineData(Normalisation.Batch, Activation.Relu)]
    [InlineData(Normalisation.Batch, Activation.Tanh)]
    [InlineData(Normalisation.Layer, Activation.Relu)]
    [InlineData(Normalisation.Layer, Activation.Sigmoid)]
    [InlineData(Normalisation.Group, Activation.Tanh, 3)]
    [InlineData(Normalisation.Group, Activation.Relu, 3)]
    internal void Gradient_equals_central_differences_in_doubles(Normalisation normalisation, Activation activation, int groups = 1)
    {
        ModelSpec spec = ModelSpec.Mlp(groups == 1 ? [6, 9, 17, 4] : [6, 9, 21, 4], activation, Loss.CrossEntropy, normalisation: normalisation, groups: groups);
        ExampleSet examples = TrainingFixtures.ExamplesFor(spec, 11);
        float[] model = spec.Initialise(4).Values.ToArray();
        float[] gradient = TrainingFixtures.Train(spec, examples, new LocalTraining { GradientOnly = true }, model, out TrainingOutcome outcome);
        double[] w = [.. model];
        Assert.Equal(LossOf(spec, examples, w), Assert.IsType<TrainingOutcome.Trained>(outcome).TrainLoss!.Value, 1e-5);
        foreach (TensorShape tensor in spec.Shape.Tensors)
        {
            bool isTrained = !tensor.Name.Contains("running", StringComparison.Ordinal);
            for (int i = tensor.Offset; i < tensor.Offset + tensor.Length; i++)
            {
                double value = w[i];
                w[i] = value + Step;
                double above = LossOf(spec, examples, w);
                w[i] = value - Step;
                double below = LossOf(spec, examples, w);
                w[i] = value;
                Assert.Equal(isTrained ? (above - below) / (2 * Step) : 0, gradient[i], 2e-5);
            }
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.9)]
    public void Running_statistics_follow_the_batches_and_serve_evaluation(double momentum)
    {
        ModelSpec spec = ModelSpec.Mlp([6, 8, 4], Activation.Relu, Loss.CrossEntropy, normalisation: Normalisation.Batch);
        ExampleSet examples = TrainingFixtures.Separable(120, 6, 4, seed: 3);
        float[] model = spec.Initialise(4).Values.ToArray();
        var local = new LocalTraining { LearningRate = 0.1, Momentum = momentum, Epochs = 30, BatchSize = 20, WeightDecay = 0.001 };
        float[] update = TrainingFixtures.Train(spec, examples, local, model, out _);
        float[] trained = [.. model.Zip(update, (before, change) => before + change)];
        TensorShape variance = spec.Shape.Find("layers.0.norm.running_var")!, mean = spec.Shape.Find("layers.0.norm.running_mean")!;
        Assert.All(trained[variance.Offset..(variance.Offset + variance.Length)], value => Assert.InRange(value, 0.01f, 1000));
        Assert.Contains(trained[mean.Offset..(mean.Offset + mean.Length)], value => Math.Abs(value) > 0.01);
        Assert.InRange(new ManagedEvaluator(spec, examples).Evaluate(trained).Accuracy!.Value, 0.95, 1);
    }

    [Fact]
    public void One_step_of_plain_descent_is_the_step_with_a_stored_gradient()
    {
        ModelSpec spec = ModelSpec.Mlp([6, 8, 4], Activation.Relu, Loss.CrossEntropy, normalisation: Normalisation.Layer);
        ExampleSet examples = TrainingFixtures.ExamplesFor(spec, 40);
        float[] model = spec.Initialise(2).Values.ToArray();
        float[] gradient = TrainingFixtures.Train(spec, examples, new LocalTraining { GradientOnly = true }, model, out _);
        float[] step = TrainingFixtures.Train(spec, examples, new LocalTraining { BatchSize = 0, LearningRate = 0.5 }, model, out _);
        Assert.All(gradient.Zip(step), pair => Assert.Equal(-0.5 * pair.First, pair.Second, 5e-7));
    }

    private static double LossOf(ModelSpec spec, ExampleSet examples, double[] w)
    {
        double[][] x = [.. Enumerable.Range(0, examples.Count).Select(row => examples.Features.Slice(row * spec.Features, spec.Features).ToArray().Select(value => (double)value).ToArray())];
        for (int layer = 0; layer + 1 < spec.Sizes.Count; layer++)
        {
            int weight = Offset(spec, layer, "weight"), bias = Offset(spec, layer, "bias"), outputs = spec.Sizes[layer + 1];
            x = [.. x.Select(input => Enumerable.Range(0, outputs).Select(o => w[bias + o] + input.Select((value, i) => value * w[weight + (o * input.Length) + i]).Sum()).ToArray())];
            if (layer + 2 < spec.Sizes.Count)
            {
                Normalise(spec, layer, x, w);
                x = [.. x.Select(row => row.Select(value => Activate(spec.Activation, value)).ToArray())];
            }
        }

        return x.Select((z, row) => Math.Log(z.Sum(Math.Exp)) - z[examples.Labels[row]]).Average();
    }

    private static void Normalise(ModelSpec spec, int layer, double[][] x, double[] w)
    {
        int scale = Offset(spec, layer, "norm.weight"), shift = Offset(spec, layer, "norm.bias");
        if (spec.Normalisation != Normalisation.Batch)
        {
            int units = x[0].Length / spec.Groups;
            foreach ((double[] row, int start) in x.SelectMany(row => Enumerable.Range(0, spec.Groups).Select(group => (row, group * units))))
            {
                double[] own = row[start..(start + units)];
                double mean = own.Average(), inverse = 1 / Math.Sqrt(own.Average(value => (value - mean) * (value - mean)) + Epsilon);
                for (int i = start; i < start + units; i++)
                {
                    row[i] = (w[scale + i] * (row[i] - mean) * inverse) + w[shift + i];
                }
            }

            return;
        }

        for (int i = 0; i < x[0].Length; i++)
        {
            double mean = x.Average(row => row[i]), inverse = 1 / Math.Sqrt(x.Average(row => (row[i] - mean) * (row[i] - mean)) + Epsilon);
            foreach (double[] row in x)
            {
                row[i] = (w[scale + i] * (row[i] - mean) * inverse) + w[shift + i];
            }
        }
    }

    private static int Offset(ModelSpec spec, int layer, string name) => spec.Shape.Find($"layers.{layer}.{name}")!.Offset;

    private static double Activate(Activation activation, double x) => activation switch
    {
        Activation.Relu => Math.Max(x, 0),
        Activation.Tanh => Math.Tanh(x),
        _ => 1 / (1 + Math.Exp(-x)),
    };
}
