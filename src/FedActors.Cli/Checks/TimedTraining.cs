using FedActors.Learning.Processes;

namespace FedActors.Cli.Checks;

/// <summary>
/// Wraps a trainer to record the first update before clipping and compression, and to estimate the time saved by stopping
/// early.
/// </summary>
internal sealed class TimedTraining(ITrainer trainer, TrainerProcesses? processes, ModelShape shape) : ITrainer
{
    public long Examples => trainer.Examples;

    /// <summary>The estimated duration of the skipped steps, or null if the size of a script's data set is unknown.</summary>
    public double? SecondsLeft { get; private set; } = 0;

    /// <summary>The L2 norm of the first update, or null before training.</summary>
    public double? Norm { get; private set; }

    public IReadOnlyList<TensorShape> Unchanged { get; private set; } = [];

    public double LearningRateMax(LocalTraining local) => trainer.LearningRateMax(local);

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        long began = TimeProvider.System.GetTimestamp();
        TrainingOutcome outcome = trainer.Train(task, model, update, cancellation);
        if (outcome is not TrainingOutcome.Trained trained)
        {
            return outcome;
        }

        if (task.Enough.IsCancellationRequested && !task.Local.GradientOnly)
        {
            // Prefer a script's own estimate: only the script knows its batch size and whether it stopped early.
            double share = (double)Math.Max(1, trained.Steps) / task.Local.StepsOn(Examples);
            SecondsLeft += processes?.LastTrained is { Stopped: { } stopped } script ? stopped ? script.SecondsLeft : 0
                : TimeProvider.System.GetElapsedTime(began).TotalSeconds * Math.Max(0, (1 / share) - 1);
        }

        if (Norm is null)
        {
            List<TensorShape> unchanged = [];
            foreach (TensorShape tensor in shape.Tensors)
            {
                unchanged.AddRange(update.Slice(tensor.Offset, tensor.Length).ContainsAnyExcept(0f) ? [] : [tensor]);
            }

            (Norm, Unchanged) = (Math.Sqrt(Reductions.NormSquared(update)), unchanged);
        }

        return outcome;
    }
}
