namespace FedActors.Daemon.Nodes;

/// <summary>Wraps the trainer of the program that hosts the node. All runs share one instance, so calls are serialised.</summary>
internal sealed class ProgramTrainer(ITrainer trainer) : ITrainer
{
    // The semaphore is never disposed: it has no wait handle, and a cancelled task may still release it.
    private readonly SemaphoreSlim _turn = new(1);

    public long Examples => trainer.Examples;

    public NodeTask TaskFor(NodeOptions options) => NodeTask.Of(options, trainer) with { Trainer = this };

    public double LearningRateMax(LocalTraining local) => trainer.LearningRateMax(local);

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        _turn.Wait(cancellation);
        try
        {
            return trainer.Train(task, model, update, cancellation);
        }
        finally
        {
            _turn.Release();
        }
    }
}
