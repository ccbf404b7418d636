namespace FedActors.Configuration.Validation;

/// <content>Rejects settings that apply only to synchronous rounds in the asynchronous modes.</content>
internal static partial class Contradictions
{
    private static void RefuseVersions(ConfigSection root, FederationOptions options)
    {
        RunOptions run = options.Run;
        if (run.Versions is not { } versions)
        {
            return;
        }

        int centres = options.Data.Centres;
        string with = $"with run.mode = {(versions.Mixes ? "fedasync" : "fedbuff")}";
        Refuse(root, versions.BufferSize > centres, "run.fedbuff.buffer",
            $"found {versions.BufferSize}, but there {Are(centres)} (data.centres) and each site trains once per version, so "
            + $"the buffer would never fill; expected at most {centres}.");
        Refuse(root, run.UploadsMin > versions.BufferSize, "run.uploads-min",
            $"found {run.UploadsMin}, but {with} the number of updates per version is {versions.BufferSize}; expected at most "
            + "that number.");
        Refuse(root, run.OverSelection != 1, "run.over-selection",
            $"found {run.OverSelection}, but {with} there is no over-selection: run.cohort is the number of sites that train at "
            + "a time; set over-selection = 1.");
        Refuse(root, run.Late != LateUpdatePolicy.Refuse, "run.late",
            $"found carry, but {with} updates are never late: they are weighted by their staleness; set late = refuse.");
        Refuse(root, run.AdaptiveDeadline.Enabled, "run.adaptive-deadline.enabled",
            $"found true, but {with} sites have no deadline; set enabled = false.");
        Refuse(root, run.TaskSizing.Enabled, "run.task-sizing.enabled",
            $"found true, but {with} sites have no deadline, and task sizing requires one; set enabled = false.");
        Refuse(root, run.Privacy is not null, "privacy.mechanism",
            $"found {Show(run.Privacy?.Mechanism ?? default)}, but {with} participation depends on timing and a site may count "
            + "twice in a sum, so the privacy accounting would be invalid; set mechanism = none, or run.mode = rounds. "
            + "training.example-privacy protects examples in every mode.");
        Strategy strategy = options.Strategy.Create(run.Local);
        string beside = string.Join(", ", [.. strategy.SharedVectors, .. strategy.SharedNumbers]);
        Refuse(root, beside.Length > 0, "strategy.name",
            $"found {options.Strategy.Name}, but its updates include {beside} in addition to the model. That extra data is "
            + $"valid only within one round, and {with} updates from different versions are combined; use a strategy that sends "
            + "only the model, such as fedavg, fedprox or fedadam.");
        if (versions.Mixes)
        {
            RefuseMixing(root, options, strategy, with);
        }
    }

    /// <summary>
    /// Rejects settings that conflict with FedAsync, in which sites send whole models and the server mixes them.
    /// </summary>
    private static void RefuseMixing(ConfigSection root, FederationOptions options, Strategy strategy, string with)
    {
        Refuse(root, options.Run.Encryption is not null, "aggregation.encryption",
            $"encryption is enabled, but {with} each update creates a version, and a single update cannot be hidden in a sum; "
            + "set encryption = none, or run.mode = fedbuff.");
        Refuse(root, options.Run.Local.Compression != UpdateCompression.None, "compression.values",
            $"compression is enabled, but {with} sites send whole models, and the rounding error from compressing a model would "
            + "exceed the change made by training; remove the compression section.");
        Refuse(root, options.Strategy.IsFedSgd || strategy.ServerVectors.Count > 0, "strategy.name",
            $"found {options.Strategy.Name}, but {with} the server only mixes the sites' models into the global model, which "
            + "this strategy does not support; use fedavg or fedprox, or run.mode = fedbuff.");
        Refuse(root, options.Strategy.ServerLearningRate is not null, "strategy.server-learning-rate",
            $"found {options.Strategy.ServerLearningRate}, but {with} the server's step size is run.fedasync.alpha; remove this "
            + "setting.");
    }
}
