namespace FedActors.Node.Training;

/// <summary>A trainer that holds one of the node's training slots for the duration of each task.</summary>
internal sealed class QueuedTrainer(ITrainer trainer, TrainingQueue queue, TrainingWait wait, string lane, ILogger log)
    : ITrainer
{
    public long Examples => trainer.Examples;

    public double LearningRateMax(LocalTraining local) => trainer.LearningRateMax(local);

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        using IDisposable slot = wait.Queue(() => queue.Enter(lane, () => LogWait(task.Round), cancellation));
        return trainer.Train(task, model, update, cancellation);
    }

    private void LogWait(RoundNumber round) => log.Event(
        LogLevel.Information, "training-waits",
        $"round {round}: waiting for another run's task to finish. Raise node.training-slots to let more runs train at once",
        ("round", round.Value));
}
