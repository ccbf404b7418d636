using FedActors.Core.Clients;
using FedActors.Core.Metrics;
using FedActors.Core.Randomness;
using FedActors.Learning.Datasets;
using FedActors.Learning.Models;
using FedActors.Learning.Privacy;
using FedActors.Learning.Trainers;
using FedActors.Learning.Training;

namespace FedActors.Learning.Tests.Training;

public sealed class ClassWeightsTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_example_that_weighs_three_counts_as_three_examples(bool hasOneOutput)
    {
        ModelSpec spec = hasOneOutput ? ModelSpec.LogisticRegression(4) : ModelSpec.Mlp([4, 5, 2], Activation.Tanh, Loss.CrossEntropy);
        ExampleSet examples = TrainingFixtures.ExamplesFor(spec, 40);
        int[] labels = examples.Labels.ToArray();
        ExampleSet repeated = examples.Subset([.. Enumerable.Range(0, 40).SelectMany(i => Enumerable.Repeat(i, labels[i] == 1 ? 3 : 1))]);
        var gradient = new LocalTraining { GradientOnly = true, BatchSize = 0 };
        float[] model = [.. spec.Initialise(1).Values.ToArray().Select((value, i) => value + (0.1f * (i % 3)))];
        float[] weighted = TrainingFixtures.Train(spec, examples, gradient with { ClassWeights = new ClassWeights([1, 3]) }, model, out _);
        float[] expected = TrainingFixtures.Train(spec, repeated, gradient, model, out _);
        for (int i = 0; i < expected.Length; i++)
        {
            Assert.Equal(expected[i] * repeated.Count / examples.Count, weighted[i], 1e-5);
        }
    }

    [Fact]
    public void Balanced_classes_find_the_rare_events_that_plain_training_misses()
    {
        ModelSpec spec = ModelSpec.SoftmaxRegression(2, 2);
        ExampleSet examples = Rare(2000);
        double RecallWith(ClassWeights? weights)
        {
            float[] model = TrainingFixtures.Train(spec, examples, new LocalTraining { Epochs = 10, ClassWeights = weights }, new float[6], out _);
            return ModelMetrics.Of(new ManagedEvaluator(spec, examples).Score(model)!).Classes![1].Recall!.Value;
        }

        Assert.InRange(RecallWith(null), 0, 0.15);
        Assert.InRange(RecallWith(ClassWeights.Balanced), 0.6, 0.95);
        Assert.InRange(RecallWith(new ClassWeights([1, 24])), 0.6, 0.95);
    }

    [Fact]
    public void One_event_among_a_thousand_examples_weighs_no_more_than_its_batch()
    {
        ExampleSet examples = ExampleSet.Classification(new float[1000], 1, [1, .. new int[999]], 2);
        float[] weights = ClassWeighting.Of(ClassWeights.Balanced, examples, new LocalTraining { BatchSize = 10 });
        Assert.Equal(10, weights[1]);
        Assert.Equal(weights[1], weights[0] * 999, 1e-4);
    }

    [Fact]
    public void With_example_privacy_weights_are_at_most_one_and_none_follows_from_counts()
    {
        ExampleSet examples = Rare(100);
        LocalTraining local = new() { ExamplePrivacy = new ExamplePrivacy { ClipNorm = 1, NoiseMultiplier = 1 }, ClassWeights = new ClassWeights([1, 4]) };
        Assert.Equal([0.25f, 1], ClassWeighting.Of(local.ClassWeights, examples, local));
        var trainer = new ManagedTrainer(ModelSpec.SoftmaxRegression(2, 2), examples, new TrainingSecrets(_ => new SeededSecrets(1, 0, 0)));
        Assert.IsType<TrainingOutcome.Trained>(trainer.Train(TrainingFixtures.Task(local), new float[6], new float[6], CancellationToken.None));
        TrainingOutcome refused = trainer.Train(TrainingFixtures.Task(local with { ClassWeights = ClassWeights.Balanced }), new float[6], new float[6], CancellationToken.None);
        Assert.Contains("which example privacy hides", Assert.IsType<TrainingOutcome.Failed>(refused).Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(new double[] { 1, 2, 3 }, "has 3 weights, but there are 2 classes")]
    [InlineData(new double[] { 1, -2 }, "each must be from 0 to 1000000")]
    [InlineData(new double[] { 0, 0 }, "at least one must be positive")]
    public void Weights_that_do_not_fit_are_refused_with_the_reason(double[] weights, string reason)
    {
        TrainingFixtures.Train(ModelSpec.SoftmaxRegression(2, 2), Rare(10), new LocalTraining { ClassWeights = new ClassWeights(weights) }, new float[6], out TrainingOutcome outcome);
        Assert.Contains(reason, Assert.IsType<TrainingOutcome.Failed>(outcome).Reason, StringComparison.Ordinal);
    }

    /// <summary>Generates examples with a 1-in-25 event and weakly predictive features.</summary>
    private static ExampleSet Rare(int count)
    {
        var random = new SeededRandom(3, 0, 0, RandomPurpose.DataGeneration);
        int[] labels = [.. Enumerable.Range(0, count).Select(i => i % 25 == 0 ? 1 : 0)];
        return ExampleSet.Classification([.. labels.SelectMany(label => (float[])[(float)(random.NextGaussian() + (1.5 * label)), (float)random.NextGaussian()])], 2, labels, 2);
    }
}
