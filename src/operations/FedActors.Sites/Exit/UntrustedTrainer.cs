using FedActors.Learning.Processes;

namespace FedActors.Sites.Exit;

/// <summary>Removes all text that brought code could have written from what it reports. The site keeps that text.</summary>
/// <param name="keep">Stores the details of a failure for the steward.</param>
/// <param name="giveUp">Called with the failure if the code has failed repeatedly and has never trained.</param>
internal sealed class UntrustedTrainer(NodeTask inner, MetricNames names, Action<string> keep, Action<TrainerException> giveUp)
    : ITrainer, IEvaluator
{
    public const string Release = "The site's steward can release the details with fedactors site failure";

    // A mistake in a new script fails every attempt, and the round's retries would take minutes.
    private const int FirstFailuresMax = 2;

    private readonly ConcurrentDictionary<string, bool> _kept = new();
    private volatile TrainerException? _failure;
    private volatile bool _hasTrained;
    private int _failures;

    public long Examples => inner.Trainer.Examples;

    public static NodeTask Guard(NodeTask task, MetricNames names, Action<string> keep, Action<TrainerException> giveUp)
    {
        var guard = new UntrustedTrainer(task, names, keep, giveUp);
        task.Processes?.Failing = error => guard.KeepFirst(error.Kind.Describe(), (guard._failure = error).Details);
        return task with { Trainer = guard, Evaluator = task.Evaluator is null ? null : guard, AddsNoise = false };
    }

    public double LearningRateMax(LocalTraining local) => inner.Trainer.LearningRateMax(local);

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        _failure = null;
        TrainingOutcome outcome = inner.Trainer.Train(task, model, update, cancellation);
        if (outcome is TrainingOutcome.Trained trained)
        {
            _hasTrained = true;
            IReadOnlyList<NamedMetric>? allowed = names.Filter(trained.Metrics);
            return trained with
            {
                Metrics = allowed.OrNull(),
                HasMetricProblem = trained.HasMetricProblem || allowed?.Count < trained.Metrics?.Count,
            };
        }

        if (outcome is TrainingOutcome.Failed { Failure: NodeFailure.NoExamples })
        {
            return ProcessTrainer.Skip(task);
        }

        (var failed, TrainerException? cause) = ((TrainingOutcome.Failed)outcome, _failure);
        if (cause is null)
        {
            KeepFirst(failed.HasDiverged ? "diverged" : "misfit", failed.Reason);
        }
        else if (!_hasTrained && Interlocked.Increment(ref _failures) >= FirstFailuresMax)
        {
            giveUp(cause);
        }

        string kind = failed.HasDiverged ? $"diverged. Lower the learning rate (currently {task.Local.LearningRate})"
            : $"failed: {cause?.Kind.Describe() ?? "the code's answer does not fit the task"}";
        return new TrainingOutcome.Failed($"Training of {task.Client} in round {task.Round} {kind}. {Release}.")
        {
            Failure = failed.Failure,
        };
    }

    public Evaluation Evaluate(ReadOnlyMemory<float> model) => Filter(inner.Evaluator!.Evaluate(model));

    public ScoreCounts? Score(ReadOnlyMemory<float> model) => inner.Evaluator!.Score(model);

    public (Evaluation Measured, ScoreCounts? Scores) EvaluateAndScore(ReadOnlyMemory<float> model)
    {
        (Evaluation measured, ScoreCounts? scores) = inner.Evaluator!.EvaluateAndScore(model);
        return (Filter(measured), scores);
    }

    /// <summary>The steward releases a text by its digest, so a failure that recurs in every round must not change it.</summary>
    private void KeepFirst(string kind, string details)
    {
        if (_kept.TryAdd(kind, true))
        {
            keep(details);
        }
    }

    private Evaluation Filter(Evaluation found) =>
        names.Filter(found.Metrics) is { } allowed && allowed.Count < found.Metrics!.Count
            ? found with { Metrics = allowed, Problem = "A metric's name is not in the run's code." } : found;
}
