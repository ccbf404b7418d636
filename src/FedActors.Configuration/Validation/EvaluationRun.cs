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

    /// <summary>The run as one round of <see cref="EvaluationOnly"/>, so that the file that trained a model can also evaluate it.</summary>
    /// <param name="isNode">A node's file may include the run's, and takes its tasks from the seeds in any case.</param>
    public static FederationOptions Of(ConfigSection root, FederationOptions options, bool isNode)
    {
        RunOptions run = options.Run with { RoundsMax = 1 };
        if (isNode)
        {
            return options with { Run = run };
        }

        string? flaw = options.Model.From is null ? "model.from names no model. Name its file, or set rounds to at least 1"
            : run.Privacy is not null || run.Local.ExamplePrivacy is not null
                ? "metrics leave the sites without noise, which breaks the promise of differential privacy. "
                    + "Remove privacy.mechanism and training.example-privacy; aggregation.encryption hides each site's metrics"
            : options.DrawsUpdates ? "training.synthetic = true and model.kind = none have no model to evaluate. Remove them"
            : null;
        if (flaw is not null)
        {
            throw root.Error("run.rounds", $"found 0, which evaluates a model without training it, but {flaw}.");
        }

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
                    // Masks need a bound, and any will do for updates of zeros.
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

    /// <summary>Whether a setting only concerns training.</summary>
    public static bool Ignores(string path) =>
        !StillUsed.Contains(path) && TrainingOnly.Any(name => path == name || path.StartsWith($"{name}.", StringComparison.Ordinal));
}
