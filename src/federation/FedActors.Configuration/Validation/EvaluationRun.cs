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
    /// <param name="isNode">
    /// Whether the configuration belongs to a node. A node's configuration may include the run file, but the node always
    /// receives its tasks from the seed nodes.
    /// </param>
    public static FederationOptions Of(ConfigSection root, FederationOptions options, bool isNode)
    {
        RunOptions run = options.Run with { RoundsMax = 1 };
        if (isNode)
        {
            return options with { Run = run };
        }

        string? flaw = options.Model.From is null ? "model.from is not set. Set it to the model file, or set rounds to at "
            + "least 1"
            : run.Privacy is not null || run.Local.ExamplePrivacy is not null
                ? "metrics would leave the sites without noise, which violates differential privacy. Remove privacy.mechanism "
                    + "and training.example-privacy; to hide each site's metrics, set aggregation.encryption"
            : options.DrawsUpdates ? "updates are synthetic (model.kind = none or training.synthetic = true), so there is no "
                + "model to evaluate. Remove whichever of these two settings is present"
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
