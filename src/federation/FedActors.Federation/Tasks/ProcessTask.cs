namespace FedActors.Federation.Tasks;

/// <summary>
/// Creates the task for a run that trains in separate trainer processes. Those processes define the model's tensors and may
/// load the data themselves.
/// </summary>
internal static class ProcessTask
{
    // These environment variables default to 1, because multi-threaded sums are not reproducible. Users can override them to
    // use more threads.
    private static readonly string[] ThreadVariables = ["OMP_NUM_THREADS", "OPENBLAS_NUM_THREADS", "MKL_NUM_THREADS"];

    /// <exception cref="MalformedInputException">
    /// The trainer process fails to start or has no trainable parameters, or the data is missing or damaged.
    /// </exception>
    public static FederatedTask Create(FederationOptions options, string? dataDirectory, TrainingSecrets secrets)
    {
        if (options.Data.Source == DataSource.Declared)
        {
            throw new MalformedInputException("data.source = declared",
                "this source is only for seed nodes, but a run needs data to train on. Specify a source with examples, or set "
                + "data.source = none if the script loads its own data.");
        }

        FederationOptions settled = ImageChannels.Settle(options, dataDirectory);
        return Create(options, ExampleSources.Find(options).Load(settled, dataDirectory), secrets);
    }

    /// <param name="examples">The sites' examples; null if the trainer process loads the data itself.</param>
    /// <exception cref="MalformedInputException">The trainer process fails to start or has no trainable parameters.</exception>
    public static FederatedTask Create(FederationOptions options, SiteExamples? examples, TrainingSecrets secrets)
    {
        ImageSource.RequireContrast(options.Model, examples?.Sliver);
        ExampleSet? like = examples?.Train[0];
        var start = new TrainerMessage.Start
        {
            Seed = FirstSeedOf(options),
            Centres = options.Data.Centres,
            Features = like?.FeatureCount ?? 0,
            Picture = like?.Picture?.ToArray(),
            Classes = like?.ClassCount ?? 0,
            Targets = like?.TargetCount ?? 0,
            HasNoLabel = examples is { Schema.Label.IsAbsent: true } ? true : null,
            BatchSize = options.Run.Local.BatchSize,
            Settings = SettingsOf(options),
            Arguments = [.. options.Model.Arguments, .. options.Trainer.Arguments],
            Centre = options.Site?.Centre ?? 0,
            Site = options.Site?.Name,
            LoadingSites = examples is null && options.Model.Kind == ModelKind.Module ? ListLoadingSites(options) : null,
            IsAlone = options.Site is not null,
            NeedsOnlyModel = options.Trainer.NeedsOnlyModel,
            IsTrial = options.Site?.IsTrial == true,
        };
        if (options.Model.IsBuiltInNetwork)
        {
            // Validate the neural network's settings before the trainer is downloaded.
            Refuse(options.Model, NetworkOf(options.Model, like?.Picture, start.Features, start.Classes), examples);
        }

        bool limitsBatch =
            options.Rehearsed.Select(site => site.Own).Append(options).Any(own => own.Trainer.BatchMax is not null);
        if (options.Model.IsAdapted && limitsBatch)
        {
            throw new MalformedInputException("trainer.batch-max", "it has no effect, because a Flower or NVFlare client makes "
                + "its own batches. Remove the setting, and set a smaller batch size in that code.");
        }

        if (options.SyntheticTraining)
        {
            return Drawn(options, examples!);
        }

        var processes = new TrainerProcesses(CommandOf(options), start, ProcessesMaxOf(options), TimeProvider.System)
        {
            ExamplesMax = options.Model.IsOfScript ? options.Trainer.ExamplesMax : null,
            Rounds = () => options.Run.RoundsMax,
            Stated = options.StatedTraining,
        };
        processes.FindKnownName = site => options.Rehearsed.ElementAtOrDefault(site)?.Name;
        processes.Limits.FindStated = site => (options.Rehearsed.ElementAtOrDefault(site)?.Own ?? options).Trainer.BatchMax;
        try
        {
            var model = ProcessModel.Of(processes, WithBase(options, processes), trains: options.Run.RoundsMax > 0);
            (ModelVector first, ModelPart? part, ModelRest? rest) = model;
            if (options.Run.Privacy is not null && processes.Tensors.Integers is [_, ..] integers)
            {
                first = new ModelVector(first.Shape.WithFixed(integers.Select(tensor => tensor.Name)), first.Values.ToArray());
            }

            if (options.Run.Local.ExamplePrivacy is not null && processes.Ready.ExamplePrivacyFlaw is { } flaw)
            {
                throw new MalformedInputException("training.example-privacy", "per-example gradients are not available for "
                    + $"this model: {flaw}. Use privacy.mechanism instead of this setting, or use another model.");
            }

            processes.WatchFiles(examples?.Train ?? []);
            var centres = new ProcessSites(processes, examples, secrets)
            {
                IsInTimeOrder = options.Data.IsInTimeOrder, PoolsOwnExamples = options.Model.IsOfTorchSharp,
            };
            return FederatedTask.Of(options, centres, first) with
            {
                Evaluator = centres.Pooled(first.Dimension),
                TestOwner = centres.FindTestOwner(),
                ClassNames = examples?.ClassNames,
                SiteNames = examples?.Schema is { Picture: null } ? examples.Names : null,
                Card = DescribeModel(options, examples),
                ChartPartition = examples is null ? null : examples.Picture,
                DataLines =
                [
                    .. examples?.DescribeSplit(options) ?? [], .. examples?.Lines ?? [],
                    .. examples?.DescribeOrder(options) ?? [], $"{processes.Ready.Software} trains",
                    .. model.Omissions.Select(line => $"warning: {line}"),
                    .. TorchrunCommand.Describe(options), .. ValidationSplit.NotesOn(options, examples),
                ],
                Processes = processes,
                SeriesWarning = examples?.SeriesWarning,
                GroupSize = examples?.GroupSize ?? 1,
                IsInTimeOrder = centres.IsInTimeOrder,
                DataFindings = examples?.CheckData(options) ?? [],
                Confirmations = examples?.ListConfirmations(options),
                Inputs = options.Model.IsBuiltInNetwork ? new(options, examples!) { Start = start } : null,
                Part = part,
                Rest = rest,
                Omissions = model.Omissions,
            };
        }
        catch (Exception error)
        {
            processes.Dispose();
            if (processes.IsCarried && error is MalformedInputException)
            {
                error.Data[typeof(TrainerProcesses)] ??= TrainerException.OfModel(error.Message);
            }

            throw;
        }
    }

    /// <summary>Gives brought code the tensors that the run or the code itself freezes, because no round sends them.</summary>
    private static ModelOptions WithBase(FederationOptions options, TrainerProcesses processes)
    {
        bool IsNeeded(TrainerMessage.Tensor tensor) =>
            options.Model.IsOfScript ? tensor.Role == TrainerMessage.Tensor.Frozen : !tensor.IsCounter;

        return options.Trainer.FetchFirstModel is { } fetch
            && (options.Model.Trained.Count > 0 || processes.Tensors.Rest.Any(IsNeeded))
            ? options.Model with { From = fetch() } : options.Model;
    }

    /// <summary>Creates a task with synthetic updates, which needs no trainer process.</summary>
    private static FederatedTask Drawn(FederationOptions options, SiteExamples examples)
    {
        ExampleSet like = examples.Train[0];
        return FederatedTask.Of(options, new SyntheticSites(client => examples.Train[client.Value].Count), FirstNetwork(options, like.Picture, like.FeatureCount, like.ClassCount)) with
        {
            ClassNames = examples.ClassNames, ChartPartition = examples.Picture, DataLines = examples.Lines,
        };
    }

    /// <summary>Starts a trainer process for a model that is already trained.</summary>
    public static TrainerProcesses Start(FederationOptions options, TrainerMessage.Start start) => new(CommandOf(options),
        start with { Settings = SettingsOf(options), Arguments = [.. options.Model.Arguments, .. options.Trainer.Arguments] },
        processesMax: 1, TimeProvider.System);

    private static ModelCard DescribeModel(FederationOptions options, SiteExamples? examples)
    {
        ModelCard card = RunCard.Describe(options) with { Schema = null };
        card = examples?.AddTo(card, options) ?? card;
        bool isOfNumberedImages = card.Schema is null && options is { Model.IsBuiltInNetwork: true, Site: null };
        if (!isOfNumberedImages || examples?.Train[0] is not { Picture: { } picture, ClassCount: var count })
        {
            return card;
        }

        // These classes have no folder names. The card describes them, so that the model file is enough for predictions.
        IEnumerable<int> labels = options.Data.Idx.Classes is [_, ..] chosen ? chosen : Enumerable.Range(0, count);
        IReadOnlyList<string> classes = examples.ClassNames ?? [.. labels.Select(label => $"{label}")];
        return card with { Schema = LabelledImages.SchemaOf(picture, classes) };
    }

    public static uint FirstSeedOf(FederationOptions options) =>
        new SeededRandom(options.Seed, 0, 0, RandomPurpose.ModelInitialisation).NextUInt32();

    /// <summary>
    /// Initialises a built-in neural network exactly as the trainers do. Used by a process that only aggregates and has no
    /// libtorch.
    /// </summary>
    /// <exception cref="MalformedInputException">The neural network does not support these examples.</exception>
    public static ModelVector FirstNetwork(FederationOptions options, PictureShape? picture, int features, int classes) => NetworkOf(options.Model, picture, features, classes).Initialise(FirstSeedOf(options));

    /// <summary>
    /// Creates a seed node's task from the initial model file, which has the tensor names and shapes. A seed node never runs
    /// scripts.
    /// </summary>
    /// <exception cref="MalformedInputException">The file is missing, or the strategy is incompatible with the model.</exception>
    public static SeedTask CreateForSeed(FederationOptions options)
    {
        StartingModel from = options.Model.From ?? throw new MalformedInputException(
            $"model.kind = {SettingType.Kebab(options.Model.Kind)}",
            "a seed node runs no script, so it needs a file with the initial model and its parameter names and shapes. Create "
            + "the file on the machine that has the script, with \"fedactors model first CONFIGURATION --to "
            + "first.safetensors\", and specify it in model.from.");
        return SeedTask.Of(options, from.Open());
    }

    private static BuiltInNetwork NetworkOf(ModelOptions model, PictureShape? picture, int features, int classes)
    {
        try
        {
            return model.Kind switch
            {
                ModelKind.Resnet18 => ResidualNetwork.For(picture, features, classes),
                ModelKind.Lstm => CharacterNetwork.For(classes),
                _ => ConvolutionalNetwork.For(picture, features, classes, model.Layers),
            };
        }
        catch (Exception error) when (error is ArgumentException or OverflowException)
        {
            throw new MalformedInputException($"model.kind = {SettingType.Kebab(model.Kind)}", $"{error.Message}.");
        }
    }

    private static void Refuse(ModelOptions model, BuiltInNetwork network, SiteExamples? examples)
    {
        if (network is CharacterNetwork reader && examples?.Train.Append(examples.Test).Select(set => reader.FlawOf(set.Features)).FirstOrDefault(flaw => flaw is not null) is { } flaw)
        {
            throw new MalformedInputException($"model.kind = {SettingType.Kebab(model.Kind)}", $"{flaw}.");
        }
    }

    // A node runs its script in a single process, so that the script's variables persist between rounds.
    // The sites of a caller's own network take turns, because they share libtorch's random generator.
    private static int ProcessesMaxOf(FederationOptions options) =>
        options is { Site: not null, Model.IsOfScript: true } or { Trainer.Caller: not null }
            ? 1
            : Math.Clamp(options.ThreadCount / options.Trainer.Threads, 1, options.Data.Centres);

    private static LoadingSite[] ListLoadingSites(FederationOptions options) => options.Site is { Number: { } number } node
        ? [new(number, node.Name, SettingsOf(options))]
        : [.. options.Rehearsed.Select(
            (site, index) => new LoadingSite(index, site.Name, SettingsOf(options with { Trainer = site.Own.Trainer })))];

    /// <summary>Returns the run's script settings, with the site's own settings taking precedence.</summary>
    private static JsonElement SettingsOf(FederationOptions options) => JsonElement.Parse(new ConfigSection(
        HoconDocument.ParseText($"all = {options.Model.Settings}\nall = {options.Trainer.Settings}", "model.settings")).FreeSection("all")!);

    private static TrainerCommand CommandOf(FederationOptions options)
    {
        if (options.Trainer.Caller is { } caller)
        {
            caller = caller with { Device = SettingType.Kebab(options.Device) };
            return new TrainerCommand { Program = options.Model.Class!, Caller = caller };
        }

        TrainerCommand command = options.Model.Kind switch
        {
            ModelKind.Python or ModelKind.Flower or ModelKind.Nvflare => ScriptOf(options),
            ModelKind.Torchscript => TorchProgram.CommandFor(options, "torchscript", FileOf("model.script", options.Model.Script,
                "a file written by torch.jit.script(model).save(...)")),
            ModelKind.Module => TorchProgram.CommandFor(
                options, ["module", FileOf("model.assembly", options.Model.Assembly, "the .dll that contains your module"),
                    .. options.Model.Class is { } name ? [name] : Array.Empty<string>()]),
            ModelKind.Cnn => TorchProgram.CommandFor(options, ["cnn", .. options.Model.Layers]),
            _ => TorchProgram.CommandFor(options, SettingType.Kebab(options.Model.Kind)),
        };

        // A module opens the files that its run lists by their relative names. Other modules keep the caller's folder.
        if (options.Model is { Kind: ModelKind.Module, Files: not [] })
        {
            command = command with { Directory = CodePacker.FolderOf(options.Model) };
        }

        command = ConfinedCommand.Of(command, options) with { SilenceMax = options.Trainer.SilenceMax };
        return options.Trainer.MemoryBytesMax is { } most ? command with { MemoryBytesMax = most } : command;
    }

    private static string FileOf(string setting, string? file, string wanted) =>
        file is null ? throw new MalformedInputException(setting, $"the setting is missing. Specify {wanted}.")
        : File.Exists(file) ? file
        : throw new MalformedInputException(setting, $"{file} does not exist. Specify {wanted}, relative to the configuration "
            + "file.");

    /// <summary>Returns the command that runs a Flower app's server side, in its own folder and unconfined.</summary>
    public static TrainerCommand CommandOfServerSide(FederationOptions options)
    {
        TrainerCommand script = ScriptOf(options with { Trainer = options.Trainer with { Torchrun = [] } });
        var environment = new Dictionary<string, string>(script.Environment)
        {
            ["FEDACTORS_ADAPTER"] = AdaptedClients.Describe(options, isServerSide: true),
        };
        environment.Remove("FEDACTORS_TRAINER");
        return script with { Environment = environment };
    }

    private static TrainerCommand ScriptOf(FederationOptions options)
    {
        string script = options.Model.Kind == ModelKind.Flower
            ? FileOf("model.script", LocalCode.PathOf(options.Model), "the app's project file, for example script = pyproject.toml")
            : FileOf("model.script", options.Model.Script, "a Python file, for example script = train.py");
        string library = Path.Combine(AppContext.BaseDirectory, "python"), others = Environment.GetEnvironmentVariable("PYTHONPATH") ?? "";
        var environment = new Dictionary<string, string>
        {
            ["FEDACTORS_TRAINER"] = "1",
            ["FEDACTORS_DEVICE"] = SettingType.Kebab(options.Device),
            ["PYTHONPATH"] = others.Length > 0 ? $"{library}{Path.PathSeparator}{others}" : library,
            ["PYTHONUNBUFFERED"] = "1",
        };
        if (options.Model.IsAdapted)
        {
            environment["FEDACTORS_ADAPTER"] = AdaptedClients.Describe(options);
        }

        foreach (string variable in ThreadVariables.Where(
            name => options.Trainer.Threads > 1 || Environment.GetEnvironmentVariable(name) is null))
        {
            environment[variable] = $"{options.Trainer.Threads}";
        }

        var command = new TrainerCommand
        {
            Program = options.Trainer.Interpreter,
            Arguments = [Path.Combine(library, "fedactors", "__main__.py"), script],
            Directory = Path.GetDirectoryName(script),
            Environment = environment,
        };
        return TorchrunCommand.Wrap(command, options);
    }
}

/// <param name="examples">Each site's examples; null if the trainer processes load the data themselves.</param>
internal sealed class ProcessSites(TrainerProcesses processes, SiteExamples? examples, TrainingSecrets secrets) : ISiteTrainers
{
    private readonly ConcurrentDictionary<int, ITrainer> _trainers = new();

    public bool IsInTimeOrder { get; init; }

    /// <summary>Whether the trainer can train on all the examples that it has loaded at once.</summary>
    public bool PoolsOwnExamples { get; init; }

    /// <summary>Returns an evaluator for the pooled test examples, or null if there are none.</summary>
    public IEvaluator? Pooled(int length) => On(-1, examples?.Test, isTraining: false) is { } evaluator ? new ModelPartEvaluator(evaluator, length) : null;

    public long ExamplesOf(ClientId client) => processes.ExamplesMax ?? ExpectedExamplesOf(client);

    public long ExpectedExamplesOf(ClientId client) => examples?.Train[client.Value].Count ?? processes.Ready.Examples[client.Value];

    public static IReadOnlyList<long>? CountClasses(ExampleSet? set) => set is { IsClassification: true }
        ? [.. Enumerable.Range(0, set.ClassCount).Select(label => (long)set.Labels.Count(label))]
        : null;

    public IReadOnlyList<long>? ExamplesPerClassOf(ClientId client) => CountClasses(examples?.Train[client.Value]);

    public ITrainer TrainerOf(ClientId client) => _trainers.GetOrAdd(client.Value, site => examples is null
        ? new DatasetTrainer(processes, site, secrets)
        : CreateTrainer(site, examples.Train[site], examples.Groups?[site]));

    public ITrainer? CreatePooledTrainer()
    {
        if (examples is null)
        {
            return PoolsOwnExamples ? new DatasetTrainer(processes, TrainerProcesses.AllSites, secrets) : null;
        }

        // A script knows only the indices of real sites, so the first one gets all rows.
        (ExampleSet rows, int[]? groups) = PooledSite.PoolRows(examples.Train, examples.Groups, IsInTimeOrder);
        return CreateTrainer(PoolsOwnExamples ? TrainerProcesses.AllSites : 0, rows, groups);
    }

    /// <inheritdoc cref="SavedModelCheck.RequireFile"/>
    public void RequireFile(ModelVector model, string file) =>
        processes.SavedModel.RequireFile(site: 0, examples?.Train[0], model.Values, file);

    public TestOwner FindTestOwner()
    {
        if (examples is not null)
        {
            return FederatedTask.FindTestOwner(examples);
        }

        return processes.Ready.TestsPerSite ? TestOwner.Sites : TestOwner.TrainingCode;
    }

    public IEvaluator? EvaluatorOf(ClientId client) => Part(client, examples?.LocalTest[client.Value], isTraining: false);

    public IEvaluator? FitOf(ClientId client) => Part(client, examples?.Train[client.Value], isTraining: true);

    /// <summary>
    /// Returns a trainer that uses deliberately wrong labels. If a script loads its own examples, they cannot be relabelled, so
    /// the script trains normally.
    /// </summary>
    public ITrainer MisledTrainerOf(ClientId client) => new ProcessTrainer(processes, client.Value, examples?.Train[client.Value].Mislabelled(), secrets);

    private AutomaticTrainer CreateTrainer(int site, ExampleSet rows, int[]? groups) => new(
        processes.Shape, rows, groups, IsInTimeOrder,
        set => new ProcessTrainer(processes, site, set, secrets),
        set => new ProcessEvaluator(processes, site, set) { WantsOnlyLoss = true },
        (set, model) => new ProcessEvaluator(processes, site, set).MeasureStatistics(model))
    {
        MeasureInputs = (set, model, layer) => new ProcessEvaluator(processes, site, set).MeasureInputs(model, layer),
    };

    private ModelPartEvaluator? Part(ClientId client, ExampleSet? set, bool isTraining) =>
        On(client.Value, set, isTraining) is { } evaluator ? new ModelPartEvaluator(evaluator, processes.Shape.Dimension) : null;

    private ProcessEvaluator? On(int centre, ExampleSet? set, bool isTraining) =>
        (examples is null ? processes.Ready.HasTests || isTraining : set!.Count > 0) ? new ProcessEvaluator(processes, centre, set, isTraining) : null;
}
