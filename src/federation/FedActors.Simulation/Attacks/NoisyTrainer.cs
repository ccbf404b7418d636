namespace FedActors.Simulation.Attacks;

/// <summary>A broken trainer at a sound node. It returns noise whose norm is a multiple of its real update's.</summary>
internal sealed class NoisyTrainer(ITrainer trainer, double strength) : ITrainer
{
    public long Examples => trainer.Examples;

    public double LearningRateMax(LocalTraining local) => trainer.LearningRateMax(local);

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        TrainingOutcome outcome = trainer.Train(task, model, update, cancellation);
        var random = new SeededRandom(task.RunSeed, task.Round.Value, task.Client.Value + 2, RandomPurpose.Faults);
        Forgeries.Gaussian(update.ToArray(), strength, random).CopyTo(update);
        return outcome;
    }
}
