namespace FedActors.Configuration.Validation;

/// <summary>The <see cref="SettingRules"/> of a configuration file, beyond those of its <see cref="RunOptions"/>.</summary>
/// <param name="isNode">A node may hold the data of only some sites, and does not know the cohort size.</param>
internal sealed partial class FileRules(SettingRules rules, ConfigSection root, FederationOptions options, bool isNode)
{
    private const string Training = "Training in rounds";
    private const string Synthetic = "updates are synthetic (model.kind = none or training.synthetic = true)";

    private RunOptions Run => options.Run;
    private LocalTraining Local => options.Run.Local;
    private ModelOptions Model => options.Model;
    private DataOptions Data => options.Data;
    private Strategy Strategy => field ??= options.Strategy.Create(Local);
    private string Name => options.Strategy.Name;
    private string Kind => field ??= Show(Model.Kind);
    private string Source => field ??= Show(Data.Source);
    private bool IsNumeric => PredictsNumbers(Data);

    /// <exception cref="HoconException">Lists every conflict, each with its place in the file.</exception>
    public static void Require(ConfigSection root, SettingRules rules)
    {
        if (rules.Conflicts.Any())
        {
            throw new HoconException([.. rules.Conflicts.Select(rule => root.Error(rule.Setting, rule.Problem))]);
        }
    }

    /// <summary>Adds the rules for the settings that the reader goes on to replace or reset.</summary>
    public void AddStated() => rules.With(SettingRules.AnyRun)
        .Refuse("run.uploads-min above run.cohort", !Run.SelectsAll && Run.UploadsMin > Run.CohortSize,
            $"found {Run.UploadsMin}, more than the cohort of {Run.CohortSize}, so no round could be committed; expected 1 "
            + $"to {Run.CohortSize}.");

    /// <summary>Like <see cref="AddStated"/>, with the further rules for a run that trains in rounds.</summary>
    public void AddStatedTraining()
    {
        const string Evaluates = "found 0, which evaluates a model without training it, but";
        AddStated();
        rules.With(Training, !isNode)
            .Refuse("data.csv.files", Data.Csv.Files.Count > 0,
                "this setting applies only to analyses and trees. For other models, concatenate the files and partition them "
                + "with data.csv.key.");
        rules.With("Evaluation without training", !isNode && Run.RoundsMax == 0)
            .Refuse("run.rounds = 0 without model.from", Model.From is null,
                $"{Evaluates} model.from is not set. Set it to the model file, or set rounds to at least 1.")
            .Refuse("run.rounds = 0 with differential privacy", Run.Privacy is not null || Local.ExamplePrivacy is not null,
                $"{Evaluates} metrics would leave the sites without noise, which violates differential privacy. Remove "
                + "privacy.mechanism and training.example-privacy; to hide each site's metrics, set aggregation.encryption.")
            .Refuse("run.rounds = 0 with synthetic updates", options.DrawsUpdates,
                $"{Evaluates} {Synthetic}, so there is no model to evaluate. Remove whichever of these two settings is present.");
    }

    /// <summary>Adds the rules for the completed options of a run that trains in rounds.</summary>
    public void AddTraining()
    {
        AddRounds(Data.Centres);
        AddCommon(hasModel: true);
        AddMetrics();
        AddFolds();
        Run.AddRules(rules);
        AddProtections(Local.Compression);
        AddStrategy(Run.Rule);
        AddCode();
        AddLayers();
        AddLabels(Local.ClassWeights);
        AddPartition(options.Partition.Kind);
    }

    /// <summary>Adds the rules for a run of any kind.</summary>
    public void AddCommon(bool hasModel)
    {
        TimeSpan heartbeat = options.Clients.HeartbeatInterval, silence = Run.SilenceMax;
        string? metric = Run.BestMetric ?? Run.BestBy?.Name();
        rules.With(SettingRules.AnyRun, !isNode)
            .Refuse("clients.heartbeat off, or not below run.silence-max",
                silence > TimeSpan.Zero && (heartbeat == TimeSpan.Zero || heartbeat >= silence),
                $"found {heartbeat.TotalSeconds:0.###} s, but sites that are silent for {silence.TotalSeconds:0.###} s "
                + "(run.silence-max) are considered lost; expected an interval greater than zero and shorter than that timeout, "
                + "or run.silence-max = 0.");
        rules.With("No run.best-by", !isNode && hasModel && Run.BestBy is null)
            .Refuse("run.best-direction", Run.BestDirection is not null,
                "found a direction, but no metric is selected; set run.best-by, or remove this setting.");
        rules.With("run.best-by", !isNode && hasModel)
            .Refuse("run.best-by with a metric that no script or module defines",
                Run.BestBy == ModelMeasure.Named && !Model.IsOfSiteCode,
                $"found {metric}, but only scripts and modules can define their own metrics; use one of "
                + $"{string.Join(", ", ModelMeasures.Names)}.")
            .Refuse("run.best-by with the opposite run.best-direction",
                Run is { BestDirection: { } direction, Goal: { } goal } && direction == MetricDirection.Max != goal.IsMoreBetter,
                $"found {metric}, but run.best-direction would select the model with the worst value of this metric; remove "
                + "run.best-direction.");
        rules.With("data.time-column", hasModel && Data.TimeColumn is not null)
            .Refuse("validation.folds", options.Validation is { Folds: > 0, FoldColumn: null },
                "random folds mix earlier and later rows, which data.time-column is meant to prevent. Remove one of the two "
                + "settings.");
    }

    private void AddRounds(int centres)
    {
        string there = $"but there {(centres == 1 ? "is 1 site" : $"are {centres} sites")} (data.centres)";
        rules.With(Training)
            .Refuse("run.deadline = auto with run.task-sizing or run.adaptive-deadline",
                Run.IsAutoPaced && (Run.TaskSizing.Enabled || Run.AdaptiveDeadline.Enabled),
                "found auto, which replaces run.task-sizing and run.adaptive-deadline; disable them, or set a duration.")
            .Refuse("clients.retry-delay-max below clients.retry-delay",
                options.Clients.RetryDelayMax < options.Clients.RetryDelay,
                $"found a value below clients.retry-delay ({options.Clients.RetryDelay.TotalSeconds:0.###} s); expected at least "
                + "that delay.");
        rules.With("run.over-selection", Run.OverSelection != 1)
            .Refuse("run.cohort = all", Run.SelectsAll,
                "found all, but over-selection needs a fixed cohort; set the number of sites.");
        rules.With(Training, !isNode)
            .Refuse("run.uploads-min above data.centres", Run.UploadsMin > centres,
                $"found {Run.UploadsMin}, {there}, so no round could be committed; expected at most {centres}.")
            .Refuse("run.cohort above data.centres", Run.CohortSize > centres,
                $"found {Run.CohortSize}, {there}; expected at most {centres}. Lower run.cohort or raise data.centres.")
            .Refuse("run.members-min above data.centres", Run.MembersMin > centres,
                $"found {Run.MembersMin}, {there}, so no round would start; expected at most {centres}.")
            .Refuse("run.fedbuff.buffer above data.centres", Run.Versions?.BufferSize > centres,
                $"found {Run.Versions?.BufferSize}, {there} and each site trains once per version, so the buffer would never "
                + $"fill; expected at most {centres}.")
            .Refuse("run.adaptive-deadline.at-least above run.deadline",
                Run.AdaptiveDeadline.Enabled && Run.AdaptiveDeadline.AtLeast > Run.Deadline,
                $"found {Run.AdaptiveDeadline.AtLeast.TotalSeconds:0.###} s, more than run.deadline "
                + $"({Run.Deadline.TotalSeconds:0.###} s), which is the maximum time that a round waits; expected at most "
                + "run.deadline.");
    }

    private void AddProtections(UpdateCompression compression)
    {
        ConfigSection section = root.Section("training.example-privacy");
        bool isPrivate = Local.ExamplePrivacy is not null;
        bool isTree = section.Choice("mechanism", ExampleMechanism.Sgd) == ExampleMechanism.Ftrl;
        rules.With(SettingRules.ClientLevel, Run.Privacy is not null)
            .Refuse("training.clip-norm", Local.ClipNorm is not null,
                $"found {Local.ClipNorm}, but with privacy.mechanism other than none updates are clipped at privacy.clip-norm; "
                + "remove this setting, or set privacy.mechanism = none.")
            .Refuse("training.evaluate-first", Local.EvaluateFirst,
                "found true, but with privacy.mechanism other than none the sites' metrics would be disclosed without noise; set "
                + "evaluate-first = false.")
            .Refuse("run.target-loss with data.source = declared",
                Run.TargetLoss is not null && Data.Source is DataSource.Declared,
                "found a target, but with privacy.mechanism other than none sites do not report their losses; give the seed node "
                + "test examples or remove this setting.")
            .Refuse("strategy.reduction = sum", options.Strategy.Reduction == FedSgdReduction.Sum,
                "found sum, but with privacy.mechanism other than none sums are divided by the expected cohort size; set "
                + "reduction = mean.")
            .Refuse("compression.error-feedback (implied by top-k and sign)", Local.Compression.ErrorFeedback,
                "error feedback is enabled (explicitly, or implied by top-k or sign compression), but with privacy.mechanism "
                + "other than none an update must not carry information from earlier rounds, because the privacy accounting "
                + "treats each round separately. In the compression section, set error-feedback = false, with values = int8 or "
                + "int4 and top-k = 1.")
            .Refuse("model.normalisation = batch", Model.Normalisation == Normalisation.Batch,
                "found batch, but the noise of privacy.mechanism can make running variances negative; use layer normalisation.");
        rules.With(SettingRules.Masks, Run.Encryption is not null)
            .Refuse("compression.top-k", compression.TopShare < 1,
                $"found {compression.TopShare}, but with aggregation.encryption other than none all sites must send values for "
                + "the same parameters, whereas top-k would disclose the positions of each site's largest values; set top-k = "
                + "1.")
            .Refuse("compression.rotation", compression.Rotation,
                "found true, but with aggregation.encryption other than none only the sum is visible, so each site's own "
                + "rotation cannot be undone; set rotation = false.")
            .Refuse("compression.values other than float32", compression.Values != ValueCode.Float32,
                $"found {Show(compression.Values)}, but with aggregation.encryption other than none the masks choose the "
                + "width of a value; set values = float32.")
            .Refuse("compression.error-feedback",
                compression.ErrorFeedback
                    && (root.HasValue("compression.error-feedback") || compression is { TopShare: 1, Values: ValueCode.Float32 }),
                "found true, but with aggregation.encryption other than none updates are not compressed, so there is no "
                + "compression error to correct; remove this setting.")
            .Refuse("training.evaluate-first", Local.EvaluateFirst,
                "found true, but with aggregation.encryption other than none the sites' metrics would be disclosed unmasked; set "
                + "evaluate-first = false.");
        rules.With("training.example-privacy", isPrivate)
            .Refuse("training.example-privacy.noise-multiplier with synthetic updates", !isNode && options.DrawsUpdates,
                $"example-level privacy is enabled, but {Synthetic}, so there are no examples to protect; remove this setting.")
            .Refuse("data.time-column", !isNode && Data.TimeColumn is not null,
                "one added row can move other rows between training and testing, which training.example-privacy does not account "
                + "for. Remove one of the two settings.")
            .Refuse("run.target-loss with data.source = declared",
                !isNode && Data.Source == DataSource.Declared && Run.TargetLoss is not null,
                "found a target that the sites would have to measure, but with training.example-privacy they do not report "
                + "losses; remove this setting.")
            .Refuse("strategy.name that changes local training", !options.Strategy.IsFedSgd && !Strategy.TrainsPlainly,
                $"found {Name}, but training.example-privacy supports only ordinary gradient steps on the training loss; use a "
                + "strategy that does not modify local training, such as fedavg or fedadam.")
            .Refuse("model.kind that a script trains", Model.IsOfScript,
                $"found {Kind}, which is trained by a separate process; training.example-privacy needs per-example gradients, "
                + "but that process computes gradients per batch. Use privacy.mechanism, or another model.kind.")
            .Refuse("model.normalisation", Model.Normalisation != Normalisation.None,
                $"found {Show(Model.Normalisation)}, but training.example-privacy clips per-example gradients, which is "
                + "supported only for dense layers; remove one of the two.")
            .Refuse("training.class-weights = balanced", Local.ClassWeights is { IsBalanced: true },
                "found balanced, but balanced weights depend on each site's class counts, which training.example-privacy hides; "
                + "give a weight for each class, for example class-weights = [1, 10].");
        rules.With("training.example-privacy", !isNode)
            .Refuse("training.example-privacy.mechanism = ftrl without noise", isTree && !isPrivate,
                "found ftrl, but noise-multiplier is not set, so example-level privacy is disabled; set "
                + "training.example-privacy.noise-multiplier, or remove this setting.")
            .Refuse("training.example-privacy.restart-epochs without ftrl", !isTree && section.Int("restart-epochs", 1) != 1,
                "this setting applies only to DP-FTRL, but the run uses mechanism = sgd; set training.example-privacy.mechanism "
                + "= ftrl, or remove this setting.");
    }

    private void AddStrategy(IRobustRule? rule)
    {
        // Any example count shows whether a strategy weights updates by their example counts.
        const long LateWeight = 1000;
        const string Because = "but with strategy.name = fedsgd sites send one gradient and take no local steps; ";
        const string Plain = "use a strategy that sends only the model, such as fedavg, fedprox or fedadam.";
        bool isFedSgd = options.Strategy.IsFedSgd, hasServerState = Strategy.ServerVectors.Count > 0;
        string beside = string.Join(", ", [.. Strategy.SharedVectors, .. Strategy.SharedNumbers]);
        string mode = Run.Versions is { Mixes: true } ? "fedasync" : "fedbuff";
        string? flaw = Strategy.Flaw(Local);
        rules.With(SettingRules.RobustRule, rule is not null)
            .Refuse("compression.top-k with median, trimmed-mean or bulyan",
                Local.Compression.TopShare < 1 && rule is Median or TrimmedMean or Bulyan,
                $"found {Local.Compression.TopShare}, but with aggregation.rule = {rule?.Name} each parameter is aggregated "
                + "separately and is zero unless most sites send it, so the model would not change; set top-k = 1, or use a rule "
                + "that compares whole updates, such as geometric-median.")
            .Refuse("aggregation.rule = centered-clipping with fedsgd or a server optimizer",
                rule is { StartsFromLastChange: true } && (isFedSgd || hasServerState),
                $"found {rule?.Name}, which assumes that the model's last change equals the last mean update, but strategy.name "
                + $"= {Name} takes a different server step; use fedavg or fedprox, or another rule.");
        rules.With("training.optimizer = adam", Local.Optimizer == LocalOptimizer.Adam)
            .Refuse("training.momentum", Local.Momentum != 0,
                $"found {Local.Momentum}, but training.optimizer is adam, which has its own moments (training.adam.beta1); set "
                + "momentum = 0 or optimizer = sgd.");
        rules.With("strategy.name = fedsgd", isFedSgd)
            .Refuse("run.task-sizing.enabled", !isNode && Run.TaskSizing.Enabled,
                "found true, but with strategy.name = fedsgd sites take no local steps, so tasks cannot be shortened; set "
                + "enabled = false or strategy.name = fedavg.")
            .Refuse("training.momentum", Local.Momentum != 0,
                $"found {Local.Momentum}, {Because}set momentum = 0 or strategy.name = fedavg.")
            .Refuse("training.optimizer = adam", Local.Optimizer != LocalOptimizer.Sgd,
                $"found adam, {Because}set optimizer = sgd or strategy.name = fedavg.")
            .Refuse("training.epochs", Local.Epochs != 1,
                $"found {Local.Epochs}, {Because}set epochs = 1 or strategy.name = fedavg.")
            .Refuse("training.steps-max", Local.StepsMax != 0,
                $"found {Local.StepsMax}, {Because}set steps-max = 0 or strategy.name = fedavg.");
        rules.With("A strategy other than fedsgd", !isFedSgd)
            .Refuse("strategy.reduction = sum", options.Strategy.Reduction == FedSgdReduction.Sum,
                $"found sum, but {Name} takes the mean of updates; set reduction = mean or strategy.name = fedsgd.")
            .Refuse("strategy.name with local training that the strategy rejects", flaw is not null,
                $"found {Name}, but {flaw}.")
            .Refuse("run.late = carry if every site has weight 1",
                Run.Late == LateUpdatePolicy.Carry && Strategy.WeightOf(LateWeight) < LateWeight,
                $"found carry, but with strategy.name = {Name} every site has weight 1, so a late update cannot be discounted; "
                + "set late = refuse.");
        rules.With("A strategy that sends more than the model, such as scaffold", beside.Length > 0)
            .Refuse("strategy.name with privacy.mechanism or aggregation.encryption",
                Run is not { Privacy: null, Encryption: null },
                $"found {Name}, but its updates include {beside} in addition to the model, which privacy.mechanism and "
                + $"aggregation.encryption do not support; {Plain}")
            .Refuse("aggregation.rule other than mean", rule is not null,
                $"found {Run.Rule?.Name}, but updates of {Name} include {beside} in addition to the model, and that extra data "
                + $"would distort the rule's result; set rule = mean, or {Plain}")
            .Refuse("training.clip-norm", Local.ClipNorm is not null,
                $"found {Local.ClipNorm}, but updates of {Name} include {beside} in addition to the model, and clipping would "
                + $"corrupt that extra data; remove this setting, or {Plain}")
            .Refuse("strategy.name with an asynchronous mode", !isNode && Run.Versions is not null,
                $"found {Name}, but its updates include {beside} in addition to the model. That extra data is valid only within "
                + $"one round, and with run.mode = {mode} updates from different versions are combined; use a strategy that "
                + "sends only the model, such as fedavg, fedprox or fedadam.");
        rules.With(SettingRules.Mixing, !isNode && Run.Versions is { Mixes: true })
            .Refuse("strategy.name with a server optimizer", hasServerState,
                $"found {Name}, but with run.mode = fedasync the server only mixes the sites' models into the global model, "
                + "which this strategy does not support; use fedavg or fedprox, or run.mode = fedbuff.")
            .Refuse("strategy.server-learning-rate", options.Strategy.ServerLearningRate is not null,
                $"found {options.Strategy.ServerLearningRate}, but with run.mode = fedasync the server's step size is "
                + "run.fedasync.alpha; remove this setting.");
    }

    private static string Show<TEnum>(TEnum choice)
        where TEnum : struct, Enum => SettingType.Kebab(choice);
}
