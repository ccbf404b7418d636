namespace FedActors.Configuration.Validation;

/// <summary>
/// Rejects invalid combinations of settings that are individually valid. Each error points to the setting that the user is most
/// likely to change.
/// </summary>
internal static partial class Contradictions
{
    // An arbitrary example count, used to test whether a strategy weights updates by their example counts.
    private const long LateWeight = 1000;

    /// <param name="isNode">
    /// Whether the configuration belongs to a node. A node may hold the data of only some sites, and does not know the cohort
    /// size.
    /// </param>
    public static void Refuse(ConfigSection root, FederationOptions options, bool isNode)
    {
        if (!isNode)
        {
            RefuseMembers(root, options);
            RefuseUnmeasured(root, options);
            RefuseBest(root, options);
            RefuseFolds(root, options);
            RefusePrivacy(root, options);
            RefuseEncryption(root, options);
            RefuseExamplePrivacy(root, options);
            RefuseSelection(root, options);
            RefuseRule(root, options.Run, options.Strategy);
        }

        RefuseRetries(root, options);
        RefuseStrategy(root, options);
        RefuseModel(root, options, isNode);
        RefuseTargets(root, options);
        RefuseWeights(root, options);
        RefuseTargetsOfLayers(root, options);
        RefusePartition(root, options);
        if (!isNode)
        {
            RefuseVersions(root, options);
        }
    }

    private static void RefuseMembers(ConfigSection root, FederationOptions options)
    {
        int centres = options.Data.Centres, cohort = options.Run.CohortSize;
        // data.centres already includes the sites that join later in a simulation, so the simulator's sections need not be
        // checked.
        Refuse(root, options.Run.UploadsMin > centres, "run.uploads-min",
            $"found {options.Run.UploadsMin}, but there {Are(centres)} (data.centres), so no round could be committed; expected "
            + $"at most {centres}.");
        Refuse(root, cohort > centres, "run.cohort",
            $"found {cohort}, but there {Are(centres)} (data.centres); expected at most {centres}. Lower run.cohort or raise "
            + "data.centres.");
        Refuse(root, options.Run.MembersMin > centres, "run.members-min",
            $"found {options.Run.MembersMin}, but there {Are(centres)} (data.centres), so no round would start; expected at "
            + $"most {centres}.");
        TimeSpan heartbeat = options.Clients.HeartbeatInterval, silence = options.Run.SilenceMax;
        Refuse(root, silence > TimeSpan.Zero && (heartbeat == TimeSpan.Zero || heartbeat >= silence), "clients.heartbeat",
            $"found {heartbeat.TotalSeconds:0.###} s, but sites that are silent for {silence.TotalSeconds:0.###} s "
            + "(run.silence-max) are considered lost; expected an interval greater than zero and shorter than that timeout, or "
            + "run.silence-max = 0.");
        Refuse(root, options.Run.AdaptiveDeadline.Enabled && options.Run.AdaptiveDeadline.AtLeast > options.Run.Deadline, "run.adaptive-deadline.at-least",
            $"found {options.Run.AdaptiveDeadline.AtLeast.TotalSeconds:0.###} s, more than run.deadline "
            + $"({options.Run.Deadline.TotalSeconds:0.###} s), which is the maximum time that a round waits; expected at most "
            + "run.deadline.");
        Refuse(root, options.Run.TaskSizing.Enabled && options.Run.Local.GradientOnly, "run.task-sizing.enabled",
            "found true, but with strategy.name = fedsgd sites take no local steps, so tasks cannot be shortened; set enabled "
            + "= false or strategy.name = fedavg.");
    }

    /// <summary>Rejects settings that would weaken the stated privacy guarantee.</summary>
    private static void RefusePrivacy(ConfigSection root, FederationOptions options)
    {
        RunOptions run = options.Run;
        if (run.Privacy is null)
        {
            return;
        }

        const string With = "with privacy.mechanism other than none";
        Refuse(root, run.OverSelection != 1, "run.over-selection",
            $"found {run.OverSelection}, but {With} a round must use the sampled sites, not the fastest ones; set "
            + "over-selection = 1.");
        Refuse(root, run.Late != LateUpdatePolicy.Refuse, "run.late",
            $"found carry, but {With} a site may count only once in a sum, and a late update could count as a second "
            + "contribution; set late = refuse.");
        Refuse(root, run.Local.ClipNorm is not null, "training.clip-norm",
            $"found {run.Local.ClipNorm}, but {With} updates are clipped at privacy.clip-norm; remove this setting, or set "
            + "privacy.mechanism = none.");
        Refuse(root, run.Local.EvaluateFirst, "training.evaluate-first",
            $"found true, but {With} the sites' metrics would be disclosed without noise; set evaluate-first = false.");
        Refuse(root, run.TargetLoss is not null && options.Data.Source is DataSource.Declared, "run.target-loss",
            $"found a target, but {With} sites do not report their losses; give the seed node test examples or remove this "
            + "setting.");
        Refuse(root, options.Strategy.Reduction == FedSgdReduction.Sum, "strategy.reduction",
            $"found sum, but {With} sums are divided by the expected cohort size; set reduction = mean.");
        Refuse(root, run.Local.Compression.ErrorFeedback, "compression.error-feedback",
            $"error feedback is enabled (explicitly, or implied by top-k or sign compression), but {With} an update must not "
            + "carry information from earlier rounds, because the privacy accounting treats each round separately. In the "
            + "compression section, set error-feedback = false, with values = int8 or int4 and top-k = 1.");
    }

    /// <summary>Rejects settings that need to see individual updates, or that would reveal them.</summary>
    private static void RefuseEncryption(ConfigSection root, FederationOptions options)
    {
        RunOptions run = options.Run;
        Refuse(root, run.Encryption is null && run.Privacy?.Mechanism == PrivacyMechanism.Distributed, "privacy.mechanism",
            "found distributed, but aggregation.encryption is none, and one site's share of the noise is too small to protect "
            + "its update; set aggregation.encryption = secagg-plus, or mechanism = central.");
        if (run.Encryption is not { } encryption)
        {
            return;
        }

        const string With = "with aggregation.encryption other than none";
        Refuse(root, run.Privacy?.Mechanism == PrivacyMechanism.Central, "privacy.mechanism",
            $"found central, but {With} the sites add the noise themselves, so that even the aggregator never sees a sum "
            + "without noise; set mechanism = distributed.");
        Refuse(root, run.Privacy is null && run.Local.ClipNorm is null, "training.clip-norm",
            $"found no clipping norm, but {With} the aggregator cannot check the range of values, so updates must be clipped; "
            + "set a clipping norm. For linear models on scaled columns, start with training.clip-norm = 10 and raise it if "
            + "learning is too slow.");
        Refuse(root, run.Late != LateUpdatePolicy.Refuse, "run.late",
            $"found carry, but {With} a late update cannot be used in the next round, because masks are valid for only one "
            + "round; set late = refuse.");
        RefuseMaskedCompression(root, run.Local.Compression, With);
        Refuse(root, run.Local.EvaluateFirst, "training.evaluate-first",
            $"found true, but {With} the sites' metrics would be disclosed unmasked; set evaluate-first = false.");
        double clip = run.Privacy?.ClipNorm ?? run.Local.ClipNorm ?? 0;
        RoundPrivacy? privacy = run.Privacy is null ? null : PrivacyPlanning.ForRound(run.Privacy, clip, run.CohortSize);
        int cohort = run.MaskedMax;
        string? flaw =
            clip > 0 ? MaskPlanning.ValidateFor(encryption, cohort, Math.Min(run.UploadsMin, cohort), clip, privacy) : null;
        Refuse(root, flaw is not null, "aggregation.encryption",
            $"no secure aggregation parameters meet the security requirements for a cohort of {cohort} "
            + $"({(run.Versions is null ? "run.cohort" : "run.fedbuff.buffer")}): {flaw}");
    }

    private static void RefuseSelection(ConfigSection root, FederationOptions options)
    {
        SelectionOptions selection = options.Run.Selection;
        if (selection.ValidateFor(options.Run) is { } refused)
        {
            Refuse(root, true, refused.Setting, refused.Flaw);
        }

        Refuse(root, selection.NeedsLosses && options.DrawsUpdates, "selection.name",
            "found a selection method that uses the sites' losses, but updates are synthetic (model.kind = none or "
            + "training.synthetic = true) and have no loss; set selection.name = uniform or fedcs.");
    }

    /// <summary>Secure aggregation masks cancel only if all sites send the same coordinates in the same integer ring.</summary>
    private static void RefuseMaskedCompression(ConfigSection root, UpdateCompression compression, string with)
    {
        Refuse(root, compression.TopShare < 1, "compression.top-k",
            $"found {compression.TopShare}, but {with} all sites must send values for the same parameters, whereas top-k would "
            + "disclose the positions of each site's largest values; set top-k = 1.");
        Refuse(root, compression.Rotation, "compression.rotation",
            $"found true, but {with} only the sum is visible, so each site's own rotation cannot be undone; set rotation = "
            + "false.");
        Refuse(root, compression.Values != ValueCode.Float32, "compression.values",
            $"found {Show(compression.Values)}, but {with} every value is sent as a four-byte integer, regardless of its "
            + "precision; set values = float32.");
        Refuse(root, compression.ErrorFeedback, "compression.error-feedback",
            $"found true, but {with} updates are not compressed, so there is no compression error to correct; remove this "
            + "setting.");
    }

    private static void RefuseRetries(ConfigSection root, FederationOptions options) =>
        Refuse(root, options.Clients.RetryDelayMax < options.Clients.RetryDelay, "clients.retry-delay-max",
            $"found a value below clients.retry-delay ({options.Clients.RetryDelay.TotalSeconds:0.###} s); expected at least "
            + "that delay.");

    private static string Are(int centres) => centres == 1 ? "is 1 site" : $"are {centres} sites";

    private static void RefuseStrategy(ConfigSection root, FederationOptions options)
    {
        LocalTraining local = options.Run.Local;
        Refuse(root, local.Optimizer == LocalOptimizer.Adam && local.Momentum != 0, "training.momentum",
            $"found {local.Momentum}, but training.optimizer is adam, which has its own moments (training.adam.beta1); "
            + "set momentum = 0 or optimizer = sgd.");
        if (!options.Strategy.IsFedSgd)
        {
            Refuse(root, options.Strategy.Reduction == FedSgdReduction.Sum, "strategy.reduction",
                $"found sum, but {options.Strategy.Name} takes the mean of updates; set reduction = mean or strategy.name = fedsgd.");
            RefuseSharing(root, options);
            return;
        }

        const string Because = "but with strategy.name = fedsgd sites send one gradient and take no local steps; ";
        Refuse(root, local.Momentum != 0, "training.momentum",
            $"found {local.Momentum}, {Because}set momentum = 0 or strategy.name = fedavg.");
        Refuse(root, local.Optimizer != LocalOptimizer.Sgd, "training.optimizer",
            $"found adam, {Because}set optimizer = sgd or strategy.name = fedavg.");
        Refuse(root, local.Epochs != 1, "training.epochs",
            $"found {local.Epochs}, {Because}set epochs = 1 or strategy.name = fedavg.");
        Refuse(root, local.StepsMax != 0, "training.steps-max",
            $"found {local.StepsMax}, {Because}set steps-max = 0 or strategy.name = fedavg.");
    }

    /// <summary>
    /// Rejects settings that conflict with a strategy's local training or with the extra values in its updates.
    /// </summary>
    private static void RefuseSharing(ConfigSection root, FederationOptions options)
    {
        Strategy strategy = options.Strategy.Create(options.Run.Local);
        string found = $"found {options.Strategy.Name}, but";
        string? flaw = strategy.Flaw(options.Run.Local);
        Refuse(root, flaw is not null, "strategy.name", $"{found} {flaw}.");
        Refuse(root, !strategy.TrainsPlainly && options.Run.Local.ExamplePrivacy is not null, "strategy.name",
            $"{found} training.example-privacy supports only ordinary gradient steps on the training loss; use a strategy that "
            + "does not modify local training, such as fedavg or fedadam.");
        Refuse(root, options.Run.Late == LateUpdatePolicy.Carry && strategy.WeightOf(LateWeight) < LateWeight, "run.late",
            $"found carry, but with strategy.name = {options.Strategy.Name} every site has weight 1, so a late update cannot be "
            + "discounted; set late = refuse.");
        string beside = string.Join(", ", [.. strategy.SharedVectors, .. strategy.SharedNumbers]);
        const string Plain = "use a strategy that sends only the model, such as fedavg, fedprox or fedadam.";
        Refuse(root, beside.Length > 0 && (options.Run.Privacy is not null || options.Run.Encryption is not null), "strategy.name",
            $"{found} its updates include {beside} in addition to the model, which privacy.mechanism and aggregation.encryption "
            + $"do not support; {Plain}");
        Refuse(root, beside.Length > 0 && options.Run.Rule is not null, "aggregation.rule",
            $"found {options.Run.Rule?.Name}, but updates of {options.Strategy.Name} include {beside} in addition to the model, "
            + $"and that extra data would distort the rule's result; set rule = mean, or {Plain}");
        Refuse(root, beside.Length > 0 && options.Run.Local.ClipNorm is not null, "training.clip-norm",
            $"found {options.Run.Local.ClipNorm}, but updates of {options.Strategy.Name} include {beside} in addition to the "
            + $"model, and clipping would corrupt that extra data; remove this setting, or {Plain}");
    }

    private static void RefuseModel(ConfigSection root, FederationOptions options, bool isNode)
    {
        ModelKind kind = options.Model.Kind;
        DataOptions data = options.Data;
        AdaptedClients.Refuse(root, options);
        RefuseProcess(root, options, isNode);
        Refuse(root, (kind == ModelKind.None) != (data.Source == DataSource.None) && !options.Model.IsOfSiteCode, "model.kind",
            $"found {Show(kind)} with data.source = {Show(data.Source)}; model.kind = none and data.source = none must be used "
            + "together. Set both to \"none\" for a run with synthetic updates, or neither to train a model.");
        Refuse(root, kind == ModelKind.None && options.Model.From is not null, "model.from",
            "found a file, but model.kind = none does not use trained weights; remove one of the two settings.");
        Refuse(root, kind == ModelKind.Mlp && options.Model.Hidden.Count == 0, "model.hidden",
            "found no hidden layer; an mlp needs at least one, for example hidden = [200, 200]. For a model without hidden "
            + "layers, use softmax, logistic or linear.");
        Refuse(root, options.Model.Normalisation != Normalisation.None && kind != ModelKind.Mlp, "model.normalisation",
            $"found {Show(options.Model.Normalisation)}, but model.kind = {Show(kind)} has no hidden layer to normalise; use "
            + "mlp or remove this setting.");
        Refuse(root, options.Model.Normalisation != Normalisation.None && options.Run.Local.ExamplePrivacy is not null, "model.normalisation",
            $"found {Show(options.Model.Normalisation)}, but training.example-privacy clips per-example gradients, which is "
            + "supported only for dense layers; remove one of the two.");
        Refuse(root, options.Model.IsBuiltInNetwork && options.Model.Initialisation is not (InitialisationKind.Auto or InitialisationKind.Pytorch), "model.initialisation",
            $"found {Show(options.Model.Initialisation)}, but model.kind = {Show(kind)} always uses PyTorch's initialisation; "
            + "remove this setting, or use mlp.");
        Refuse(root, kind != ModelKind.Cnn && !options.Model.Layers.SequenceEqual(ConvolutionalNetwork.Usual), "model.layers",
            $"found layers, but model.kind = {Show(kind)} does not use them; set kind = cnn, or remove them.");
        RefuseBatches(root, options);
        RefuseLocalLayers(root, options);
        int groups = options.Model.Groups;
        Refuse(root, options.Model.Normalisation == Normalisation.Group && options.Model.Hidden.Any(units => units % groups != 0), "model.groups",
            $"found {groups}, but the hidden layers have {string.Join(", ", options.Model.Hidden)} units; expected a number "
            + "that divides the size of every layer.");
        if (options.SitesAgreeOnColumns || (isNode && data.IsTable && !root.Section("model").HasValue("kind")))
        {
            // The kind of label is not known yet: the sites' tables determine it, and nodes receive the model from the seed
            // node.
            return;
        }

        bool predictsNumbers = PredictsNumbers(data);
        Refuse(root, (kind is ModelKind.Softmax or ModelKind.Logistic || options.Model.IsBuiltInNetwork) && predictsNumbers, "model.kind",
            $"found {Show(kind)}, which predicts classes, but with data.source = {Show(data.Source)} the labels are numbers; "
            + "use linear or mlp"
            + (data.IsTable ? $", or data.{(data.Request is { Label: null, Regression: null } ? "csv." : "")}regression = false." : "."));
        Refuse(root, kind == ModelKind.Linear && !predictsNumbers, "model.kind",
            $"found linear, which predicts numbers, but with data.source = {Show(data.Source)} the labels are classes; use "
            + "softmax, logistic or mlp"
            + (data.IsTable ? $", or data.{(data.Request is { Label: null, Regression: null } ? "csv." : "")}regression = true." : "."));
        int classes = data.Source switch
        {
            DataSource.Synthetic => data.Synthetic.Classes,
            DataSource.Blobs => data.Blobs.Classes,
            DataSource.Idx => data.Idx.Classes.Count == 0 ? 10 : data.Idx.Classes.Count,
            DataSource.Declared => data.Declared.Classes,
            _ => 2,
        };
        Refuse(root, kind == ModelKind.Logistic && classes > 2, "model.kind",
            $"found logistic, which supports only 2 classes, but data.source = {Show(data.Source)} has {classes}; use softmax "
            + "or mlp.");
    }

    private static void RefuseProcess(ConfigSection root, FederationOptions options, bool isNode)
    {
        string found = $"found {Show(options.Model.Kind)}, which is trained by a separate process;";
        Refuse(root, options.Model.IsKnownToSites && options.SyntheticTraining, "model.kind",
            $"{found} only that process knows the model's parameters, and it is not started with training.synthetic = true. "
            + "Remove training.synthetic, or use another model.kind.");
        Refuse(root, options.Model.IsOfScript && options.Run.Local.ExamplePrivacy is not null, "model.kind",
            $"{found} training.example-privacy needs per-example gradients, but that process computes gradients per batch. Use "
            + "privacy.mechanism, or another model.kind.");
        ModelKind kind = options.Model.Kind;
        bool choosesDevice = !options.Model.IsAdapted && (options.Model.IsOfProcess || (isNode && Scopes.FollowsRun(options)));
        Refuse(root, options.Device is TrainingDevice.Cuda or TrainingDevice.Mps && !choosesDevice, "training.device",
            $"found {Show(options.Device)}, but model.kind = {Show(kind)} "
            + $"{(options.Model.IsAdapted ? "chooses its own device" : "trains on the CPU")}; use a TorchSharp network or "
            + "model.kind = python, or remove this setting.");
        Refuse(root, !options.Model.IsOfScript && kind != ModelKind.Torchscript && options.Model.Script is not null, "model.script",
            $"found a script, but model.kind = {Show(kind)} does not use one; set kind = python or torchscript, or remove this "
            + "setting.");
        Refuse(root, kind != ModelKind.Module && (options.Model.Assembly ?? (kind == ModelKind.Nvflare ? null : options.Model.Class)) is not null,
            options.Model.Assembly is null ? "model.class" : "model.assembly",
            $"found {options.Model.Assembly ?? options.Model.Class}, but model.kind = {Show(kind)} does not use it; set kind = "
            + "module, or remove this setting.");
    }

    /// <summary>
    /// Validates the layers that are kept local to each site. The layers are selected by name, so no data has to be read first.
    /// </summary>
    private static void RefuseLocalLayers(ConfigSection root, FederationOptions options)
    {
        string? flaw = !options.Strategy.IsFedSgd && !options.Model.IsOfProcess && options.Strategy.Create(options.Run.Local) is PartlyLocalStrategy strategy
            ? strategy.Flaw(ModelSpecs.OutlineOf(options.Model))
            : null;
        Refuse(root, flaw is not null, "strategy.name",
            $"found {options.Strategy.Name}, but {flaw} (model.kind = {Show(options.Model.Kind)}, model.normalisation = {Show(options.Model.Normalisation)}); use another model or another strategy.");
    }

    /// <summary>
    /// Rejects settings that conflict with batch normalisation. Its running statistics can only be averaged; any other server
    /// step can make the variances negative.
    /// </summary>
    private static void RefuseBatches(ConfigSection root, FederationOptions options)
    {
        if (options.Model.Normalisation != Normalisation.Batch)
        {
            return;
        }

        string name = options.Strategy.Name;
        Refuse(root, options.Strategy.IsFedSgd || name == "perfedavg", "model.normalisation",
            $"found batch, but strategy.name = {name} works with gradients, which do not update the running means and "
            + "variances; use layer normalisation, or another strategy.");
        Refuse(root, options.Strategy.Create(options.Run.Local) is { ServerVectors.Count: > 0 } or { SharedVectors.Count: > 0 }, "model.normalisation",
            $"found batch, but the server step of strategy.name = {name} is not a plain mean and can make running variances "
            + "negative; use layer normalisation, or a strategy such as fedavg, fedprox or fedbn.");
        Refuse(root, options.Run.Privacy is not null, "model.normalisation",
            "found batch, but the noise of privacy.mechanism can make running variances negative; use layer normalisation.");
    }

    private static void RefuseTargets(ConfigSection root, FederationOptions options)
    {
        bool hasAccuracy = options.Run.TargetAccuracy is not null, hasLoss = options.Run.TargetLoss is not null;
        Refuse(root, hasAccuracy && PredictsNumbers(options.Data), "run.target-accuracy",
            "found a target, but a model that predicts numbers has no accuracy; use run.target-loss.");
        Refuse(root, (hasAccuracy || hasLoss) && options.DrawsUpdates, hasAccuracy ? "run.target-accuracy" : "run.target-loss",
            "found a target, but updates are synthetic (model.kind = none or training.synthetic = true), so nothing is "
            + "measured; remove this setting.");
    }

    /// <summary>
    /// Rejects quality targets if some layers are kept local to each site. The global model then keeps those layers' initial
    /// values and is not evaluated.
    /// </summary>
    private static void RefuseTargetsOfLayers(ConfigSection root, FederationOptions options)
    {
        bool isPartial = !options.Strategy.Create(options.Run.Local).HasGlobalModel;
        string found =
            $"found a target, but with strategy.name = {options.Strategy.Name} there is no global model to evaluate, because "
            + "some layers stay at the sites;";
        Refuse(root, isPartial && options.Run.TargetAccuracy is not null, "run.target-accuracy",
            $"{found} remove this setting, and set run.rounds or run.time-budget.");
        Refuse(root, isPartial && options.Run.TargetLoss is not null && !options.Run.Local.EvaluateFirst, "run.target-loss",
            $"{found} set training.evaluate-first = true to use the median of the sites' losses.");
    }

    /// <summary>
    /// Rejects quality targets if the seed node has no examples to measure them on. Such targets could never be reached.
    /// </summary>
    private static void RefuseUnmeasured(ConfigSection root, FederationOptions options)
    {
        bool isDeclared = options.Data.Source == DataSource.Declared;
        Refuse(root, isDeclared && options.Run.TargetAccuracy is not null, "run.target-accuracy",
            "found a target, but with data.source = declared the seed node has no test examples to measure accuracy; give the "
            + "seed node test examples, or use run.target-loss.");
        Refuse(root, isDeclared && options.Run.TargetLoss is not null && !options.Run.Local.EvaluateFirst, "run.target-loss",
            "found a target, but with data.source = declared the seed node has no test examples to measure the loss; set "
            + "training.evaluate-first = true to use the median of the sites' losses.");
    }

    private static void RefuseExamplePrivacy(ConfigSection root, FederationOptions options)
    {
        bool isPrivate = options.Run.Local.ExamplePrivacy is not null;
        Refuse(root, isPrivate && options.DrawsUpdates, "training.example-privacy.noise-multiplier",
            "example-level privacy is enabled, but updates are synthetic (model.kind = none or training.synthetic = true), so "
            + "there are no examples to protect; remove this setting.");
        Refuse(root, isPrivate && options.Data.TimeColumn is not null, "data.time-column",
            "one added row can move other rows between training and testing, which training.example-privacy does not account "
            + "for. Remove one of the two settings.");
        ConfigSection section = root.Section("training.example-privacy");
        bool isTree = section.Choice("mechanism", ExampleMechanism.Sgd) == ExampleMechanism.Ftrl;
        Refuse(root, isTree && !isPrivate, "training.example-privacy.mechanism",
            "found ftrl, but noise-multiplier is not set, so example-level privacy is disabled; set "
            + "training.example-privacy.noise-multiplier, or remove this setting.");
        Refuse(root, !isTree && section.Int("restart-epochs", 1) != 1, "training.example-privacy.restart-epochs",
            "this setting applies only to DP-FTRL, but the run uses mechanism = sgd; set training.example-privacy.mechanism = "
            + "ftrl, or remove this setting.");
        Refuse(root, isPrivate && options.Data.Source == DataSource.Declared && options.Run.TargetLoss is not null, "run.target-loss",
            "found a target that the sites would have to measure, but with training.example-privacy they do not report losses; "
            + "remove this setting.");
    }

    private static void RefusePartition(ConfigSection root, FederationOptions options)
    {
        PartitionKind kind = options.Partition.Kind;
        DataSource source = options.Data.Source;
        Refuse(root, kind != PartitionKind.Iid && !options.Data.IsDivided, "partition.kind",
            $"found {Show(kind)}, but data.source = {Show(source)} is already partitioned by site; remove this setting, or set "
            + "data.source to idx, csv, pictures, text or blobs.");
        Refuse(root, kind is PartitionKind.Natural or PartitionKind.Continuous && (!options.Data.IsTable || options.Data.Csv.Table.Key is null) && source != DataSource.Text, "partition.kind",
            $"found {Show(kind)}, which partitions by a key column; use data.source = csv and specify the column in "
            + "data.csv.key, use data.source = text, or choose another partition.");
        Refuse(root, options.Partition.TestShare > 0 && !options.Data.IsDivided, "partition.test-share",
            $"found {options.Partition.TestShare}, but data.source = {Show(source)} already gives each site its own test "
            + "examples; remove this setting.");
        Refuse(root, kind is PartitionKind.Dirichlet or PartitionKind.InnerDirichlet or PartitionKind.Pathological or PartitionKind.Shards && PredictsNumbers(options.Data), "partition.kind",
            $"found {Show(kind)}, which partitions by class, but the label is a number; use iid, quantity, natural or "
            + "continuous.");
    }

    private static bool PredictsNumbers(DataOptions data) =>
        data.Source == DataSource.Linear || (data.IsTable && data.IsRegression)
        || data is { Source: DataSource.Declared, Declared.Classes: 0 };

    private static string Show<TEnum>(TEnum choice)
        where TEnum : struct, Enum => SettingType.Kebab(choice);

    private static void Refuse(ConfigSection root, bool contradicts, string path, string problem)
    {
        if (contradicts)
        {
            throw root.Error(path, problem);
        }
    }
}
