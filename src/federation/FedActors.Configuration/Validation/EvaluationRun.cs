namespace FedActors.Configuration.Validation;

/// <summary><c>run.rounds = 0</c>: the run evaluates the model of <c>model.from</c> at every site and trains nothing.</summary>
internal static class EvaluationRun
{
    private static readonly string[] TrainingOnly =
    [
        "training", "strategy", "compression", "selection", "aggregation.rule", "run.mode", "run.fedbuff", "run.fedasync",
        "run.cohort", "run.over-selection", "run.task-sizing", "run.late", "run.staleness-max", "run.best-by", "run.patience",
        "run.target-accuracy", "run.target-loss", "run.target", "run.best-direction",
    ];

    private static readonly string[] StillUsed = ["training.batch-size", "training.clip-norm", "training.device", "training.parameters"];

    /// <summary>
    /// Converts the run into one round of <see cref="EvaluationOnly"/>, so that the run file used to train a model can also be
    /// used to evaluate it.
    /// </summary>
    public static TrainingOptions Complete(TrainingOptions options)
    {
        RunOptions run = options.Run with { RoundsMax = 1 };
        return options with
        {
            TableDefaults = [],
            Strategy = new(),
            Run = run with
            {
                Local = new LocalTraining
                {
                    Strategy = EvaluationOnly.Terms,
                    BatchSize = run.Local.BatchSize,
                    // Secure aggregation requires a clipping norm. Any value works, because the updates are zero.
                    ClipNorm = run.Local.ClipNorm ?? (run.Encryption is null ? null : 1),
                },
                CohortSize = options.Data.Centres,
                OverSelection = 1,
                Selection = new(),
                TaskSizing = new(),
                Late = LateUpdatePolicy.Refuse,
                Versions = null,
                Rule = null,
                Download = UpdateCompression.None,
                BestBy = null,
                BestMetric = null,
                BestDirection = null,
                Target = null,
                Patience = 0,
                TargetAccuracy = null,
                TargetLoss = null,
            },
        };
    }

    /// <summary>Whether a setting applies only to training.</summary>
    public static bool Ignores(string path) =>
        !StillUsed.Contains(path) && TrainingOnly.Any(name => path == name || path.StartsWith($"{name}.", StringComparison.Ordinal));
}
