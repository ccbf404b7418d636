namespace FedActors.Sites.Exit;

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
            return outcome is TrainingOutcome.Failed failed && !tellsReasons ? Withhold(task, failed) : outcome;
        }
        catch (Exception error) when (error is not OperationCanceledException || !cancellation.IsCancellationRequested)
        {
            return Withhold(task, new($"training in round {task.Round} broke: {error}")
            {
                Failure = NodeFailures.FindShortage(error) ?? NodeFailure.Trainer,
            });
        }
    }

    private TrainingOutcome.Failed Withhold(TrainingTask task, TrainingOutcome.Failed failed)
    {
        if (failed.Failure == NodeFailure.NoExamples)
        {
            return Learning.Processes.ProcessTrainer.Skip(task);
        }

        log.Event(LogLevel.Warning, "trainer-trouble", failed.Reason, ("reason", failed.Reason));

        // Divergence is reported explicitly, because only the run's operator can fix it.
        string what = $"Training of {task.Client} in round {task.Round}";
        string cause = failed.Failure is { } failure ? $": {failure.Describe()}" : "";
        string told = failed.HasDiverged
            ? $"{what} diverged. Lower the learning rate (currently {task.Local.LearningRate}); the node's own log has the "
                + "details."
            : $"{what} failed{cause}; the node's own log has the reason.";
        return new TrainingOutcome.Failed(told) { Failure = failed.Failure };
    }
}
