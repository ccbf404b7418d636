using FedActors.Core.Clients;
using FedActors.Learning.Attacks;
using FedActors.Learning.Datasets;
using FedActors.Learning.Models;
using FedActors.Learning.Privacy;
using FedActors.Learning.Tests.Privacy;
using FedActors.Learning.Tests.Training;
using FedActors.Learning.Trainers;

namespace FedActors.Learning.Tests.Attacks;

public sealed class BatchInversionTests
{
    private const int Pixels = SyntheticImages.Edge * SyntheticImages.Edge;

    [Theory]
    [InlineData(1, 64)]
    [InlineData(6, 64)]
    [InlineData(8, 128)]
    public void Every_picture_of_a_small_batch_comes_back(int count, int units)
    {
        InversionRow row = Attack(count, units, null);
        Assert.All(row.Truth.Zip(row.Found), pair => Assert.InRange(ImageSimilarity.Of(pair.First, pair.Second).PeakSignalToNoise, 40, 100));
    }

    [Fact]
    public void None_comes_back_from_a_gradient_with_noise()
    {
        InversionRow row = Attack(6, 64, new ExamplePrivacy { ClipNorm = 1, NoiseMultiplier = 1 });
        Assert.All(row.Truth.Zip(row.Found), pair => Assert.InRange(ImageSimilarity.Of(pair.First, pair.Second).Correlation, -1, 0.5));
    }

    [Fact]
    public void More_examples_than_units_can_tell_apart_are_refused() =>
        Assert.Throws<ArgumentOutOfRangeException>(() => BatchInversion.Of(ModelSpec.Mlp([4, 3, 2], Activation.Relu, Loss.CrossEntropy), new float[23], 3));

    private static InversionRow Attack(int count, int units, ExamplePrivacy? privacy)
    {
        ExampleSet batch = SyntheticImages.Draw(count, 2);
        ModelSpec spec = ModelSpec.Mlp([Pixels, units, 32, 10], Activation.Relu, Loss.CrossEntropy);
        var gradient = new float[spec.Shape.Dimension];
        var trainer = new ManagedTrainer(spec, batch, new TrainingSecrets(_ => new SeededBytes(3)));
        Assert.IsType<TrainingOutcome.Trained>(trainer.Train(
            TrainingFixtures.Task(new LocalTraining { GradientOnly = true, ExamplePrivacy = privacy }), spec.Initialise(2).Values, gradient, CancellationToken.None));
        return InversionRow.Of("", privacy is not null, batch, BatchInversion.Of(spec, gradient, count));
    }
}
