namespace FedActors.Node.Exit;

/// <summary>
/// Logs training failures locally and sends a generic reason instead, because a trainer's message can quote a row.
/// </summary>
/// <param name="tellsReasons">
/// Whether failure reasons returned by the trainer may leave the site. Exception text never does.
/// </param>
internal sealed class QuietTrainer(ITrainer trainer, ILogger log, bool tellsReasons) : ITrainer
{
    public long Examples => trainer.Examples;

    public double LearningRateMax(LocalTraining local) => trainer.LearningRateMax(local);

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        try
        {
            TrainingOutcome outcome = trainer.Train(task, model, update, cancellation);
            return outcome is TrainingOutcome.Failed failed && !tellsReasons
                ? Withhold(task, failed.Reason, failed.HasDiverged) : outcome;
        }
        catch (Exception error) when (error is not OperationCanceledException || !cancellation.IsCancellationRequested)
        {
            return Withhold(task, $"training in round {task.Round} broke: {error}");
        }
    }

    private TrainingOutcome.Failed Withhold(TrainingTask task, string reason, bool hasDiverged = false)
    {
        log.Event(LogLevel.Warning, "trainer-trouble", reason, ("reason", reason));

        // Divergence is reported explicitly, because only the run's operator can fix it.
        string what = $"Training of {task.Client} in round {task.Round}";
        return new TrainingOutcome.Failed(hasDiverged
            ? $"{what} diverged. Lower the learning rate (currently {task.Local.LearningRate}); the node's own log has the "
                + "details."
            : $"{what} failed; the node's own log has the reason.");
    }
}
