namespace FedActors.Configuration.Validation;

/// <content>What belongs to rounds and has no meaning, or does harm, where versions take their place.</content>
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
            $"found {versions.BufferSize}, but there {Are(centres)} (data.centres), each of which trains from a version once, so that no buffer would be full; "
            + $"wanted is at most {centres}.");
        Refuse(root, run.UploadsMin > versions.BufferSize, "run.uploads-min",
            $"found {run.UploadsMin}, but {with} a version is made of {versions.BufferSize}; wanted is at most that.");
        Refuse(root, run.OverSelection != 1, "run.over-selection",
            $"found {run.OverSelection}, but {with} nobody is asked in vain, and run.cohort says how many centres train at a time; set over-selection = 1.");
        Refuse(root, run.Late != LateUpdatePolicy.Refuse, "run.late",
            $"found carry, but {with} no update is late: its staleness says what it weighs; set late = refuse.");
        Refuse(root, run.AdaptiveDeadline.Enabled, "run.adaptive-deadline.enabled", $"found true, but {with} no centre has a deadline; set enabled = false.");
        Refuse(root, run.TaskSizing.Enabled, "run.task-sizing.enabled", $"found true, but {with} no centre has a deadline that its task could fit; set enabled = false.");
        Refuse(root, run.Privacy is not null, "privacy.mechanism",
            $"found {Show(run.Privacy?.Mechanism ?? default)}, but {with} who comes first decides who counts, and one centre may count twice in a sum, so that no accountant's "
            + "bound holds; set mechanism = none, or run.mode = rounds. training.example-privacy protects examples in every mode.");
        Strategy strategy = options.Strategy.Create(run.Local);
        string beside = string.Join(", ", [.. strategy.SharedVectors, .. strategy.SharedNumbers]);
        Refuse(root, beside.Length > 0, "strategy.name",
            $"found {options.Strategy.Name}, but its updates have {beside} beside the model, which is that of one round and of all its centres, and {with} updates of many versions come together; "
            + "use a strategy that sends nothing beside, such as fedavg, fedprox or fedadam.");
        if (versions.Mixes)
        {
            RefuseMixing(root, options, strategy, with);
        }
    }

    /// <summary>Centres send models, and the server's step is to mix them.</summary>
    private static void RefuseMixing(ConfigSection root, FederationOptions options, Strategy strategy, string with)
    {
        Refuse(root, options.Run.Encryption is not null, "aggregation.encryption",
            $"found a setting, but {with} every model makes a version, and one alone cannot be hidden among others; set encryption = none, or run.mode = fedbuff.");
        Refuse(root, options.Run.Local.Compression != UpdateCompression.None, "compression.values",
            $"found a setting, but {with} whole models travel, which would lose more to rounding than a step changes; remove the section.");
        Refuse(root, options.Strategy.IsFedSgd || strategy.ServerVectors.Count > 0, "strategy.name",
            $"found {options.Strategy.Name}, but {with} centres send models, and all that the server does is to mix them; use fedavg or fedprox, or run.mode = fedbuff.");
        Refuse(root, options.Strategy.ServerLearningRate is not null, "strategy.server-learning-rate",
            $"found {options.Strategy.ServerLearningRate}, but {with} the server's step is run.fedasync.alpha; remove it.");
    }
}
