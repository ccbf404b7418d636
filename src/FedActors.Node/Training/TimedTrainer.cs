using System.Diagnostics;

namespace FedActors.Node.Training;

/// <summary>
/// A trainer that remembers how its last training went, for the log, and notes each when debugging: none should happen twice.
/// </summary>
/// <param name="metrics">What a telemetry collector may be told.</param>
internal sealed class TimedTrainer(ITrainer trainer, ILogger log, TimeProvider time, MetricsPolicy metrics) : ITrainer
{
    private volatile LastTraining? _last;

    public long Examples => trainer.Examples;

    public double LearningRateMax(LocalTraining local) => trainer.LearningRateMax(local);

    /// <summary>The last training that ended with an update; null before the first.</summary>
    public LastTraining? Last => _last;

    /// <summary>Tells a collector of the work, as a part of the seed's trace.</summary>
    public NodeTrace Trace { get; } = new();

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        long began = time.GetTimestamp();
        int round = task.Round.Value;
        using Activity? activity = Trace.Begin("train", round);
        log.Event(LogLevel.Debug, "training", $"round {round}: training begins", ("round", round));
        TrainingOutcome outcome = trainer.Train(task, model, update, cancellation);
        if (outcome is TrainingOutcome.Trained trained)
        {
            _last = new LastTraining(round, trained.Examples, trained.TrainLoss, time.GetElapsedTime(began));
            activity?.SetTag("fedactors.examples", metrics.Release(trained.Examples));
            log.Event(LogLevel.Debug, "trained", $"round {round}: training has ended", ("round", round));
        }

        return outcome;
    }

    internal sealed record LastTraining(int Round, long Examples, double? Loss, TimeSpan Took);
}
