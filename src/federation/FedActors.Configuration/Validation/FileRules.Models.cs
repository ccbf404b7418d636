namespace FedActors.Configuration.Validation;

/// <content>The rules for a model, its data and its metrics.</content>
internal sealed partial class FileRules
{
    /// <summary>Lists the metrics for the data's labels if the given one is not among them; otherwise returns null.</summary>
    public static string? OfOtherKind(ModelMeasure measure, SourceOptions data) => OfOtherKind(measure, PredictsNumbers(data));

    public static string? OfOtherKind(ModelMeasure? measure, bool isNumeric) => measure?.IsOfClasses() != isNumeric ? null
        : isNumeric ? "the model predicts numbers; use loss, mean-absolute-error or r2."
        : "the model predicts classes; use loss, accuracy, auc, precision, recall or f1.";

    private static bool PredictsNumbers(SourceOptions data) => data is { Source: DataSource.Linear }
        or { IsTable: true, IsRegression: true } or { Source: DataSource.Declared, Declared.Classes: 0 };

    private void AddMetrics()
    {
        bool hasAccuracy = Run.TargetAccuracy is not null, hasLoss = Run.TargetLoss is not null;
        bool hasBest = !isNode && Run.BestBy is not null;
        string? metric = Run.BestMetric ?? Run.BestBy?.Name();
        string? otherKind = Model.IsOfSiteCode && Data.Source == DataSource.None ? null : OfOtherKind(Run.BestBy, IsNumeric);
        string local = $"with strategy.name = {Name} there is no global model to evaluate, because some layers stay at the sites";
        const string Unmeasured = $"but {Synthetic}, so nothing is measured; remove this setting.";
        rules.With("No test examples at the seed node (data.source = declared)", !isNode && Data.Source == DataSource.Declared)
            .Refuse("run.target-accuracy", hasAccuracy,
                "found a target, but with data.source = declared the seed node has no test examples to measure accuracy; give "
                + "the seed node test examples, or use run.target-loss with training.evaluate-first = true.")
            .Refuse("run.target-loss without training.evaluate-first", hasLoss && !Local.EvaluateFirst,
                "found a target, but with data.source = declared the seed node has no test examples to measure the loss; set "
                + "training.evaluate-first = true to use the median of the sites' losses.")
            .Refuse("run.best-by if sites withhold their metrics", hasBest && Run.WithholdsLosses && !Local.WantsMetrics,
                $"found {metric}, but the seed node has no test examples, and the run's privacy settings prevent sites from "
                + "reporting metrics; give the seed node test examples or remove this setting.");
        rules.With("Synthetic updates", options.DrawsUpdates)
            .Refuse("run.best-by", hasBest, $"found {metric}, {Unmeasured}")
            .Refuse("run.target-accuracy", hasAccuracy, $"found a target, {Unmeasured}")
            .Refuse("run.target-loss", hasLoss, $"found a target, {Unmeasured}")
            .Refuse("selection.name that uses the sites' losses", Run.Selection.NeedsLosses,
                $"found a selection method that uses the sites' losses, but {Synthetic} and have no loss; set selection.name = "
                + "uniform or fedcs.");
        rules.With("run.best-by", hasBest)
            .Refuse("run.best-by for another kind of label", otherKind is not null, $"found {metric}, but {otherKind}")
            .Refuse("run.best-by without test rows", Data is { IsTable: true, TestShare: 0 },
                $"found {metric}, but there are no test examples to compute this metric; set data.csv.test-share, for example to "
                + "0.2.");
        rules.With("A strategy that keeps layers at the sites, such as fedbn", !Strategy.HasGlobalModel)
            .Refuse("run.best-by", hasBest, $"found {metric}, but {local}; remove this setting.")
            .Refuse("run.target-accuracy", hasAccuracy,
                $"found a target, but {local}; remove this setting, and set run.rounds or run.time-budget.")
            .Refuse("run.target-loss without training.evaluate-first", hasLoss && !Local.EvaluateFirst,
                $"found a target, but {local}; set training.evaluate-first = true to use the median of the sites' losses.");
    }

    private void AddFolds()
    {
        const string Instead = "Set validation.folds, or fit the model with analysis.kind = glm.";
        string But(string obstacle) =>
            $"found {options.Validation?.Folds}, but {obstacle}. Remove this setting; use data.test-share to hold out test rows.";
        rules.With("Cross-validation of a model that is trained in rounds", options.Validation is not null)
            .Refuse("validation.fold-column", options.Validation?.FoldColumn is not null,
                $"training runs support only random folds. {Instead}")
            .Refuse("validation.leave-one-site-out", options.Validation is { LeaveOneSiteOut: true },
                $"training runs support only folds within sites. {Instead}")
            .Refuse("validation.folds with differential privacy", Run.Privacy is not null || Local.ExamplePrivacy is not null,
                But("each fold would spend the privacy budget again, and the scores would leave the sites without noise"))
            .Refuse("validation.folds without training on rows", Run.IsEvaluation || options.DrawsUpdates,
                But("this run does not train a model on rows"))
            .Refuse("validation.folds with a script or TorchSharp network", Model.IsOfProcess,
                But($"FedActors cannot score individual rows for model.kind = {Kind}, only for logistic, softmax, "
                    + "linear and mlp"))
            .Refuse("validation.folds without a table",
                Data is { IsTable: false, Source: not DataSource.Declared } or { Schema.Picture: not null },
                But($"folds require a table, which data.source = {Source} does not provide"))
            .Refuse("validation.folds with training.parameters", Model.Trained.Count > 0,
                But("training.parameters trains only part of the model, which cross-validation does not support"))
            .Refuse("validation.folds without a global model", !Strategy.HasGlobalModel,
                But($"with strategy.name = {Name} there is no global model to score, because some layers stay at the sites"));
    }

    private void AddCode()
    {
        bool choosesDevice = !Model.IsAdapted && (Model.IsOfProcess || (isNode && Scopes.FollowsRun(options)));
        string unused = $"but model.kind = {Kind} does not use it; set kind = module, or remove this setting.";
        rules.With("A Flower or NVFlare client", Model.IsAdapted)
            .Refuse("data.source other than none or declared", Data.Source is not (DataSource.None or DataSource.Declared),
                $"found {Source}, but with model.kind = {Kind} the client reads its own data. Set data.source = none.")
            .Refuse("strategy.name that changes or observes the training loop",
                Name is "fedsgd" or "fedprox" or "scaffold" or "fednova" or "qfedavg" or "perfedavg" or "ditto",
                $"found {Name}, which needs access to the training loop, but with model.kind = {Kind} the client runs its own "
                + "loop. Use fedavg, fedavgm, fedadam, fedadagrad or fedyogi. If the client adds the FedProx term itself, use "
                + "fedavg.")
            .Refuse("training.parameters", Model.Trained.Count > 0,
                $"with model.kind = {Kind} the client chooses which tensors it trains and sends. Remove the setting.");
        rules.With("A run that a Flower app leads", Run.IsLedByApp && !isNode)
            .Refuse("run.led-by-app with privacy, late updates, another strategy or another mode",
                Run is not { Privacy: null, Versions: null, Late: LateUpdatePolicy.Refuse } || Name != "fedavg",
                "the app's server decides each round, which needs strategy.name = fedavg, run.mode = rounds, a fixed "
                + "run.deadline without late updates, and no privacy.mechanism. Remove the other settings, or accept FedActors' "
                + "rounds instead of the app's with trainer.replace-server-logic = true.");
        rules.With("Synthetic updates")
            .Refuse("model.kind whose parameters only the sites know", Model.IsKnownToSites && options.SyntheticTraining,
                $"found {Kind}, which is trained by a separate process; only that process knows the model's parameters, and it "
                + "is not started with training.synthetic = true. Remove training.synthetic, or use another model.kind.")
            .Refuse("model.kind = none with data, or a built-in model without",
                (Model.Kind == ModelKind.None) != (Data.Source == DataSource.None) && !Model.IsOfSiteCode
                    && !(isNode && !root.HasValue("model.kind")),
                $"found {Kind} with data.source = {Source}; model.kind = none and data.source = none must be used together. Set "
                + "both to \"none\" for a run with synthetic updates, or neither to train a model.")
            .Refuse("model.from with model.kind = none", Model.Kind == ModelKind.None && Model.From is not null,
                "found a file, but model.kind = none does not use trained weights; remove one of the two settings.");
        rules.With("A model.kind that does not use them")
            .Refuse("training.device", options.Device is TrainingDevice.Cuda or TrainingDevice.Mps && !choosesDevice,
                $"found {Show(options.Device)}, but model.kind = {Kind} "
                + $"{(Model.IsAdapted ? "chooses its own device" : "trains on the CPU")}; use a TorchSharp network or model.kind "
                + "= python, or remove this setting.")
            .Refuse("model.script", !Model.IsOfScript && Model.Kind != ModelKind.Torchscript && Model.Script is not null,
                $"found a script, but model.kind = {Kind} does not use one; set kind = python or torchscript, or remove this "
                + "setting.")
            .Refuse("model.assembly", Model is { Assembly: not null, Kind: not ModelKind.Module },
                $"found {Model.Assembly}, {unused}")
            .Refuse("model.class", Model is { Class: not null, Kind: not (ModelKind.Module or ModelKind.Nvflare) },
                $"found {Model.Class}, {unused}")
            .Refuse("model.normalisation", Model.Normalisation != Normalisation.None && Model.Kind != ModelKind.Mlp,
                $"found {Show(Model.Normalisation)}, but model.kind = {Kind} has no hidden layer to normalise; use mlp or remove "
                + "this setting.")
            .Refuse("model.initialisation",
                Model.IsBuiltInNetwork && Model.Initialisation is not (InitialisationKind.Auto or InitialisationKind.Pytorch),
                $"found {Show(Model.Initialisation)}, but model.kind = {Kind} always uses PyTorch's initialisation; remove this "
                + "setting, or use mlp.")
            .Refuse("model.layers", Model.Kind != ModelKind.Cnn && !Model.Layers.SequenceEqual(ConvolutionalNetwork.Usual),
                $"found layers, but model.kind = {Kind} does not use them; set kind = cnn, or remove them.");
    }

    private void AddLayers()
    {
        int groups = Model.Groups;
        bool isEmpty = Model is { Kind: ModelKind.Mlp, Hidden.Count: 0 };
        bool isUneven = Model.Normalisation == Normalisation.Group && Model.Hidden.Any(units => units % groups != 0);
        string? flaw = !isEmpty && !isUneven && !Model.IsOfProcess && Strategy is PartlyLocalStrategy partly
            ? partly.Flaw(ModelSpecs.OutlineOf(Model)) : null;
        rules.With("model.kind = mlp")
            .Refuse("model.hidden without a layer", isEmpty,
                "found no hidden layer; an mlp needs at least one, for example hidden = [200, 200]. For a model without hidden "
                + "layers, use softmax, logistic or linear.")
            .Refuse("model.groups that does not divide every layer", isUneven,
                $"found {groups}, but the hidden layers have {InvariantText.Join(", ", Model.Hidden)} units; "
                + "expected a number that "
                + "divides the size of every layer.");
        rules.With("Batch normalisation", Model.Normalisation == Normalisation.Batch)
            .Refuse("model.normalisation = batch with fedsgd or perfedavg", options.Strategy.IsFedSgd || Name == "perfedavg",
                $"found batch, but strategy.name = {Name} works with gradients, which do not update the running means and "
                + "variances; use layer normalisation, or another strategy.")
            .Refuse("model.normalisation = batch with a server step other than the mean",
                Strategy is { ServerVectors.Count: > 0 } or { SharedVectors.Count: > 0 },
                $"found batch, but the server step of strategy.name = {Name} is not a plain mean and can make running variances "
                + "negative; use layer normalisation, or a strategy such as fedavg, fedprox or fedbn.");
        rules.With("A strategy that keeps layers at the sites, such as fedbn")
            .Refuse("strategy.name for a model without such layers", flaw is not null,
                $"found {Name}, but {flaw} (model.kind = {Kind}, model.normalisation = {Show(Model.Normalisation)}); use another "
                + "model or another strategy.");
    }

    private void AddLabels(ClassWeights? weights)
    {
        // Otherwise the sites' tables determine the kind of label, and nodes receive the model from the seed node.
        bool isKnown = !options.SitesAgreeOnColumns && !(isNode && Data.IsTable && !root.Section("model").HasValue("kind"));
        string Or(string value) => !Data.IsTable ? ""
            : $", or data.{(Data.Request is { Label: null, Regression: null } ? "csv." : "")}regression = {value}";
        int classes = Data.Source switch
        {
            DataSource.Synthetic => Data.Synthetic.Classes,
            DataSource.Blobs => Data.Blobs.Classes,
            DataSource.Idx => Data.Idx.Classes.Count == 0 ? 10 : Data.Idx.Classes.Count,
            DataSource.Declared => Data.Declared.Classes,
            _ => 2,
        };
        rules.With("Labels that are numbers", IsNumeric)
            .Refuse("model.kind that predicts classes",
                isKnown && (Model.Kind is ModelKind.Softmax or ModelKind.Logistic || Model.IsBuiltInNetwork),
                $"found {Kind}, which predicts classes, but with data.source = {Source} the labels are numbers; use linear or "
                + $"mlp{Or("false")}.")
            .Refuse("run.target-accuracy", Run.TargetAccuracy is not null,
                "found a target, but a model that predicts numbers has no accuracy; use run.target-loss.")
            .Refuse("training.class-weights", weights is not null,
                "found weights, but the model predicts numbers, not classes; remove this setting.");
        rules.With("Labels that are classes", !IsNumeric)
            .Refuse("model.kind = linear", isKnown && Model.Kind == ModelKind.Linear,
                $"found linear, which predicts numbers, but with data.source = {Source} the labels are classes; use softmax, "
                + $"logistic or mlp{Or("true")}.")
            .Refuse("model.kind = logistic with more than two", isKnown && Model.Kind == ModelKind.Logistic && classes > 2,
                $"found logistic, which supports only 2 classes, but data.source = {Source} has {classes}; use softmax or mlp.")
            .Refuse("training.class-weights that are invalid or all 0", weights?.Flaw() is not null, $"{weights?.Flaw()}.")
            .Refuse("training.class-weights for another number of classes",
                Data.Source == DataSource.Declared && weights is { IsBalanced: false } && weights.Numbers.Count != classes,
                $"found {weights?.Numbers.Count} weights, but there are {classes} classes (data.declared.classes); give one "
                + "weight per class, in class order.");
    }

    private void AddPartition(PartitionKind kind)
    {
        bool hasKey = Data is { IsTable: true, Csv.Table.Key: not null } or { Source: DataSource.Text };
        rules.With("Data that are already divided by site", !Data.IsDivided)
            .Refuse("partition.kind", kind != PartitionKind.Iid,
                $"found {Show(kind)}, but data.source = {Source} is already partitioned by site; remove this setting, or set "
                + "data.source to idx, csv, pictures, text or blobs.")
            .Refuse("partition.test-share", options.Partition.TestShare > 0,
                $"found {options.Partition.TestShare}, but data.source = {Source} already gives each site its own test examples; "
                + "remove this setting.");
        rules.With("Data without a key column", Data.IsDivided && !hasKey)
            .Refuse("partition.kind = natural or continuous", kind is PartitionKind.Natural or PartitionKind.Continuous,
                $"found {Show(kind)}, which partitions by a key column; use data.source = csv and specify the column in "
                + "data.csv.key, use data.source = text, or choose another partition.");
        rules.With("Labels that are numbers", IsNumeric)
            .Refuse("partition.kind that divides by class",
                kind is PartitionKind.Dirichlet or PartitionKind.InnerDirichlet or PartitionKind.Pathological
                    or PartitionKind.Shards,
                $"found {Show(kind)}, which partitions by class, but the label is a number; use iid, quantity, natural or "
                + "continuous.");
    }
}
