using System.Diagnostics;

namespace FedActors.Node.Training;

/// <summary>
/// A trainer that records the result of its last training task for the log. It also logs every task at debug level, so that
/// accidentally repeated training can be detected.
/// </summary>
/// <param name="metrics">The metrics that may be sent to a telemetry collector.</param>
internal sealed class TimedTrainer(ITrainer trainer, ILogger log, TimeProvider time, MetricsPolicy metrics) : ITrainer
{
    private readonly ConcurrentDictionary<string, bool> _noticed = new();
    private volatile LastTraining? _last;

    /// <summary>Whether the trainer runs its own loop to the end, as a Flower or NVFlare client does.</summary>
    public bool IgnoresLimits { get; init; }

    public long Examples => trainer.Examples;

    public double LearningRateMax(LocalTraining local) => trainer.LearningRateMax(local);

    /// <summary>The last training task that produced an update; null if there is none yet.</summary>
    public LastTraining? Last => _last;

    /// <summary>Reports the training to a telemetry collector as part of the seed node's trace.</summary>
    public NodeTrace Trace { get; } = new();

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        long began = time.GetTimestamp();
        int round = task.Round.Value;
        using Activity? activity = Trace.Begin("train", round);
        log.Event(LogLevel.Debug, "training", $"round {round}: training started", ("round", round));
        TrainingOutcome outcome = trainer.Train(task, model, update, cancellation);
        if (outcome is TrainingOutcome.Trained trained)
        {
            if (trained.Notice is { } notice && _noticed.TryAdd(notice, true))
            {
                log.Event(LogLevel.Warning, "validation", notice);
            }

            bool isLimited = task.Enough.IsCancellationRequested || task.Local is { StepsMax: > 0, Automatic: null };
            bool isShortened = isLimited && !IgnoresLimits
                && trained.Steps > 0 && trained.Steps < (task.Local with { StepsMax = 0 }).StepsOn(trained.Examples);
            _last = new LastTraining(
                round, trained.Examples, trained.TrainLoss, time.GetElapsedTime(began), isShortened ? trained.Steps : null);
            activity?.SetTag("fedactors.examples", metrics.Release(trained.Examples));
            log.Event(LogLevel.Debug, "trained", $"round {round}: training finished", ("round", round));
        }

        return outcome;
    }

    /// <param name="ShortenedTo">The steps of a task that a limit ended early; null for a full task.</param>
    internal sealed record LastTraining(int Round, long Examples, double? Loss, TimeSpan Took, int? ShortenedTo);
}
