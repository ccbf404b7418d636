using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Payloads;
using FedActors.Core.Randomness;
using FedActors.Core.Training;
using FedActors.Core.Vectors;

namespace FedActors.Simulation.Tests.Learning;

/// <summary>A site whose loss is a bowl, and whose sound update of norm 0.8 is about 100 times the usual one.</summary>
public sealed class UpdateGuardTests
{
    private const double Step = 0.1, Usual = -7;

    [Theory]
    [InlineData(Step, true)]
    [InlineData(null, true)]
    [InlineData(null, false)]
    public void A_large_update_passes_unchanged_unless_it_is_noise(double? gradientStep, bool tellsLoss)
    {
        for (ulong seed = 0; seed < 100; seed++)
        {
            LocalUpdate.Ready sound = Train(new Bowl(1, 0.01, tellsLoss), gradientStep, new() { Usual = Usual }, seed);
            LocalUpdate.Ready noisy = Train(new Bowl(0, 10, tellsLoss), gradientStep, new() { Usual = Usual }, seed);

            Assert.Equal(Train(new Bowl(1, 0.01, tellsLoss), gradientStep, bound: null, seed).Values, sound.Values);
            Assert.Equal((false, true), (sound.Note.Check!.IsFaulty, noisy.Note.Check!.IsFaulty));
            Assert.Equal(new float[64], noisy.Values);
        }
    }

    [Theory]
    [InlineData(Step, 100)]
    [InlineData(null, 100)]
    [InlineData(null, -10)]
    public void An_update_with_a_wrong_factor_is_shrunk_to_the_usual_size(double? gradientStep, double factor) => Assert.Equal(
        new UpdateCheck { Size = Usual, IsFaulty = true },
        Train(new Bowl(factor, 0, TellsLoss: true), gradientStep, new() { Usual = Usual, Shrinks = true }).Note.Check);

    [Fact]
    public void Noise_that_happens_to_lower_the_loss_is_held_back()
    {
        for (ulong seed = 0; seed < 100; seed++)
        {
            Assert.True(Train(new Hilltop(), gradientStep: null, new() { Usual = Usual }, seed).Note.Check!.IsFaulty);
        }
    }

    [Fact]
    public void A_large_update_of_an_excluded_site_is_limited_even_if_it_passes()
    {
        UpdateCheck check = Train(new Bowl(1, 0, TellsLoss: true), null, new() { Usual = Usual, IsExcluded = true }).Note.Check!;

        Assert.False(check.IsFaulty);
        Assert.InRange(check.Size!.Value, Usual, Usual + 2);
    }

    [Fact]
    public void An_update_of_the_usual_size_costs_no_further_training()
    {
        var trainer = new Bowl(1, 0, TellsLoss: true);

        Train(trainer, Step, new() { Usual = -1 });

        Assert.Equal(1, trainer.Calls);
    }

    [Fact]
    public void A_task_with_example_privacy_is_neither_repeated_nor_measured()
    {
        var trainer = new Bowl(100, 0, TellsLoss: true);

        LocalUpdate.Ready update =
            Train(trainer, null, new() { Usual = Usual }, privacy: new() { ClipNorm = 1, NoiseMultiplier = 1 });

        Assert.Equal((1, null), (trainer.Calls, update.Note.Check));
    }

    private static LocalUpdate.Ready Train(
        ITrainer trainer, double? gradientStep, UpdateBound? bound, ulong seed = 1, ExamplePrivacy? privacy = null)
    {
        var asked = new AutomaticTask(false, false) { GradientStep = gradientStep, Bound = bound };
        var task = new TrainingTask(seed, new(2), new(0), new() { Automatic = asked, ExamplePrivacy = privacy });
        var model = new ModelVector(ModelShape.Flat(trainer is Hilltop ? 2000 : 64));
        return (LocalUpdate.Ready)LocalRound.Run(new(trainer), task, model, CancellationToken.None);
    }

    /// <summary>Sends noise from the worst model, so that every step lowers the loss.</summary>
    private sealed class Hilltop : ITrainer
    {
        public long Examples => 100;

        public TrainingOutcome Train(
            TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
        {
            var random = new SeededRandom(task.RunSeed, 0, 0, RandomPurpose.Faults);
            foreach (ref float value in update)
            {
                value = (float)random.NextGaussian();
            }

            return new TrainingOutcome.Trained(Examples, 1, model.ContainsAnyExcept(0) ? 1 : 10, null);
        }
    }

    private sealed record Bowl(double Factor, double Noise, bool TellsLoss) : ITrainer
    {
        public long Examples => 100;

        public int Calls { get; private set; }

        public TrainingOutcome Train(
            TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
        {
            var random = new SeededRandom(task.RunSeed, 0, 0, RandomPurpose.Faults);
            double loss = 0;
            for (int i = 0; i < model.Length; i++)
            {
                loss += (1.0 - model[i]) * (1.0 - model[i]) / 2;
                update[i] = (float)((Factor * Step * (1 - model[i])) + (Noise * random.NextGaussian()));
            }

            Calls++;
            return new TrainingOutcome.Trained(Examples, 1, TellsLoss ? loss : null, null);
        }
    }
}
