using System.Diagnostics;

namespace FedActors.Node.Sessions;

/// <summary>Says what a node does: one line a task, and who it is connected to.</summary>
/// <param name="omitsEnd">Whether the run's end is no news here: the run itself follows its sums, and a concurrent lane logs its own end.</param>
internal sealed class NodeLines(ILogger log, TimedTrainer trainer, TimeProvider time, bool omitsEnd)
{
    private readonly LinkWords _words = new(time);
    private bool _isEvaluation, _hasSaidCap;
    private long? _weightMax;

    /// <summary>The link has news; called from one thread at a time.</summary>
    public void Say(LinkEvent happened)
    {
        if (_words.Of(happened) is { } line && !(omitsEnd && line.Event == "run-ended"))
        {
            log.Event(line.Weight switch { LinkLine.Matters.Trouble => LogLevel.Warning, LinkLine.Matters.News => LogLevel.Information, _ => LogLevel.Debug }, line.Event, line.Text, line.Fields);
        }
    }

    /// <summary>A task has ended, or there is something else to tell; called on the client's turn.</summary>
    public void Say(ClientEffect effect)
    {
        switch (effect)
        {
            case ClientEffect.Train train:
                (_isEvaluation, _weightMax) = (EvaluationOnly.IsAskedBy(train.Task.Local), train.Asked?.Masked?.Setting.Encoding.WeightMax);
                break;
            case ClientEffect.TaskEnded ended: SayTask(ended); break;
            case ClientEffect.Report report: log.Event(LogLevel.Warning, "trouble", report.Message); break;
        }
    }

    private void SayTask(ClientEffect.TaskEnded ended)
    {
        int round = ended.Key.Round.Value;
        string figures = trainer.Last is { } last && last.Round == round
            ? $"{last.Examples} examples, loss {Figures.Loss(last.Loss)}, {Figures.Seconds(last.Took.TotalSeconds)}"
            : _isEvaluation ? "evaluation only, nothing is trained"
            : ended.Answer is UpdateAnswer.Counted or UpdateAnswer.CountedLate ? "trained before" : "not trained";
        string outcome = ended.Answer switch
        {
            UpdateAnswer.Counted => "counted",
            UpdateAnswer.CountedLate => "counted late",
            UpdateAnswer.RefusedLate => $"too late: {ended.Detail}",
            UpdateAnswer.RefusedInvalid => $"refused: {ended.Detail}",
            null => ended.Detail,
            _ => $"not counted: {ended.Detail}",
        };

        // A bound of 1 means that all sites weigh alike by design, as under differential privacy.
        if (!_hasSaidCap && _weightMax > 1 && trainer.Last?.Examples > _weightMax)
        {
            _hasSaidCap = true;
            log.Event(LogLevel.Warning, "trouble", $"under masks this site's {trainer.Last.Examples} examples weigh as {_weightMax}. "
                + "To weigh it by its size, raise aggregation.weight-max in the run's file");
        }

        bool isTrouble = ended.Answer is UpdateAnswer.RefusedInvalid;
        log.Event(isTrouble ? LogLevel.Warning : LogLevel.Information, "task", $"round {round}: {figures}; {outcome}",
            ("round", round), ("attempt", ended.Key.Attempt), ("answer", ended.Answer?.ToString()), ("detail", ended.Detail),
            ("examples", trainer.Last?.Examples), ("loss", trainer.Last?.Loss), ("seconds", trainer.Last?.Took.TotalSeconds));
    }
}

/// <summary>A trainer that remembers how its last training went, for the log, and notes each when debugging: none should happen twice.</summary>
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
