namespace FedActors.Federation.Tasks;

internal static class FederatedTaskFactory
{
    private static readonly PictureShape AnyPicture = new(3, 32, 32);

    /// <summary>Loads or generates the data, divides it among the sites, and builds the model, evaluator and strategy.</summary>
    /// <param name="dataDirectoryOverride">
    /// Overrides the configured location of the data files when data.source is idx or csv; null uses the configured location.
    /// </param>
    /// <param name="secrets">
    /// The randomness for private training; null uses the operating system's generator, so such runs are not reproducible.
    /// </param>
    /// <exception cref="MalformedInputException">
    /// The data is missing, damaged, or cannot be partitioned as configured.
    /// </exception>
    public static FederatedTask Create(FederationOptions options, string? dataDirectoryOverride = null, TrainingSecrets? secrets = null)
    {
        if (options.Model.Kind == ModelKind.None || (options.SyntheticTraining && options.Data.Source == DataSource.Declared))
        {
            return FederatedTask.Of(options, new SyntheticSites(PretendedExamples(options)), ModelWithoutExamples(options));
        }

        if (options.Model.IsOfProcess)
        {
            return ProcessTask.Create(options, dataDirectoryOverride, secrets ?? new TrainingSecrets(_ => SystemRandomness.Instance));
        }

        SiteExamples examples = ExampleLoader.Load(ImageChannels.Settle(options, dataDirectoryOverride), dataDirectoryOverride);
        RefuseClasses(options, examples.Train[0], dataDirectoryOverride);
        return Create(options, examples, secrets);
    }

    /// <summary>
    /// Returns a chart of the examples' distribution over the sites, without creating a model or trainer; null if there are no
    /// local examples.
    /// </summary>
    /// <exception cref="MalformedInputException">
    /// The data is missing, damaged, or cannot be partitioned as configured.
    /// </exception>
    public static PartitionChart? PictureOf(FederationOptions options, string? dataDirectory) =>
        options.Data.Source == DataSource.None || (options.SyntheticTraining && options.Data.Source == DataSource.Declared) ? null : ExampleLoader.Load(options, dataDirectory).Picture();

    /// <summary>
    /// Builds the model, evaluator and strategy for in-memory examples. Only the site count is taken from the <c>data</c>
    /// section.
    /// </summary>
    /// <param name="options">The run's options. <c>data.centres</c> must equal the number of example sets.</param>
    /// <exception cref="ArgumentException">The number of example sets differs from the number of sites.</exception>
    /// <exception cref="MalformedInputException">The strategy is incompatible with the model.</exception>
    public static FederatedTask FromExamples(FederationOptions options, SiteSets examples, TrainingSecrets? secrets = null) =>
        examples.Train.Count == options.Data.Centres ? Create(options, new SiteExamples(examples.Train, examples.PooledTest, examples.Test, null), secrets)
        : throw new ArgumentException($"There are {examples.Train.Count} training sets, but data.centres is "
            + $"{options.Data.Centres}; set data.centres to the number of sets.", nameof(examples));

    /// <summary>Builds the model, evaluator and strategy for examples that the caller has read.</summary>
    public static FederatedTask FromSites(FederationOptions options, SiteExamples examples, TrainingSecrets secrets)
    {
        RefuseClasses(options, examples.Train[0], dataDirectory: null);
        return Create(options, examples, secrets);
    }

    private static FederatedTask Create(FederationOptions options, SiteExamples examples, TrainingSecrets? secrets)
    {
        if (options.Model.IsOfProcess)
        {
            return ProcessTask.Create(options, examples, secrets ?? new TrainingSecrets(_ => SystemRandomness.Instance));
        }

        ModelSpec spec = ModelSpecs.Of(options.Model, examples.Train[0]);
        ModelVector first = FirstModel(options, spec);
        ModelPart? part = PartOf(options.Model, first);
        first = part?.First() ?? first;
        ISiteTrainers centres = new TrainedSites(spec, examples.Train, examples.LocalTest,
            secrets ?? new TrainingSecrets(_ => SystemRandomness.Instance), part)
        {
            Groups = examples.Groups, IsInTimeOrder = options.Data.TimeColumn is not null,
        };

        // Create one trainer now, so that a mismatch between the data and the model fails at start-up instead of in every
        // round.
        centres.TrainerOf(new ClientId(0));
        if (options.SyntheticTraining)
        {
            centres = new SyntheticSites(centres.ExamplesOf);
        }

        return FederatedTask.Of(options, centres, first) with
        {
            Evaluator = EvaluatorOf(options, spec, part, examples),
            Part = part,
            Rest = part?.Rest(),
            ClassNames = examples.ClassNames,
            Card = CardOf(options with { Data = options.Data with { AgreedSchema = examples.Schema } }, examples.HasGroups)
                with { Schema = examples.Schema },
            GroupSize = examples.GroupSize,
            IsInTimeOrder = options.Data.TimeColumn is not null,
            Picture = examples.Picture(),
            DataLines =
            [
                .. examples.Lines, .. ValidationSplit.NotesOn(options, examples),
                .. RunSplit.DescribeAssumption(options, examples.HasGroups),
            ],
            DataFindings = examples.CheckData(options),
            Comparisons = options.SyntheticTraining ? null : new NetworkComparisons(options, examples),
            Table = options.Data.IsTable || (options.ReadsSiteData && examples.Train[0].Picture is null)
                ? new TableExamples(spec, examples) : null,
        };
    }

    /// <summary>Creates a seed node's task: the initial model, the strategy, and any test examples.</summary>
    /// <exception cref="MalformedInputException">
    /// The data is missing, damaged, or cannot be partitioned as configured.
    /// </exception>
    public static SeedTask CreateForSeed(FederationOptions options)
    {
        options.Data.SchemaInForce?.RequireOrder(options.Data.ColumnOrder);
        if (options.Model.IsKnownToSites)
        {
            return ProcessTask.CreateForSeed(options);
        }

        if (options.Data.Source is DataSource.Declared or DataSource.None)
        {
            return SeedTask.Of(options, ModelWithoutExamples(options).Shape, () => ModelWithoutExamples(options), _ => null);
        }

        if (options.Model.IsOfProcess)
        {
            throw new MalformedInputException(
                $"model.kind = {SettingType.Kebab(options.Model.Kind)}",
                "a seed node can aggregate this kind of model but cannot load data for it. Change data.source from "
                + $"\"{SettingType.Kebab(options.Data.Source)}\" to \"declared\", and set data.declared.features and "
                + "data.declared.classes (for images, data.declared.picture replaces features).");
        }

        SiteExamples examples = ExampleLoader.Load(options, null);
        RefuseClasses(options, examples.Train[0], null);
        ModelSpec spec = ModelSpecs.Of(options.Model, examples.Train[0]);
        return SeedTask.Of(options, spec.Shape, () => FirstModel(options, spec), part => EvaluatorOf(options, spec, part, examples));
    }

    /// <exception cref="MalformedInputException">A tensor name pattern does not match any tensor of the model.</exception>
    internal static ModelPart? PartOf(ModelOptions model, ModelVector first)
    {
        try
        {
            return model.Trained.Count == 0 ? null : new ModelPart(first, model.Trained);
        }
        catch (ArgumentException error)
        {
            throw new MalformedInputException("training.parameters", $"{error.Message}.");
        }
    }

    private static ModelPartEvaluator? EvaluatorOf(FederationOptions options, ModelSpec spec, ModelPart? part, SiteExamples examples) =>
        options.SyntheticTraining ? null : TrainedSites.EvaluatorOn(spec, part, examples.Test, options.ThreadCount);

    private static ModelVector ModelWithoutExamples(FederationOptions options)
    {
        DeclaredOptions declared = options.Data.Declared;
        return options.Model.Kind == ModelKind.None ? new ModelVector(ModelShape.Flat(options.Model.Parameters))
            : options.Model.IsBuiltInNetwork ? FirstNetwork(options, declared)
            : FirstModel(options, options.Data.SchemaInForce is { } schema ? ModelSpecs.Of(options.Model, schema.FeatureCount, schema.OutputCount, schema.Label.IsClass)
                : ModelSpecs.Of(options.Model, declared.Features, Math.Max(1, declared.Classes), declared.Classes > 0));
    }

    private static ModelVector FirstNetwork(FederationOptions options, DeclaredOptions declared)
    {
        ModelVector drawn = options.Data.SchemaInForce is { } schema ? ProcessTask.FirstNetwork(options, schema.Picture, schema.FeatureCount, schema.Label.IsClass ? schema.OutputCount : 0)
            : ProcessTask.FirstNetwork(options, PictureShape.Of(declared.Picture) ?? (IsToldBySites(options) ? AnyPicture : null), declared.Features, declared.Classes);
        return GivenModel(options.Model, drawn.Shape) ?? drawn;
    }

    /// <summary>
    /// Whether the image shape is unknown until the sites report it. In the meantime, an untrained placeholder model is used.
    /// </summary>
    internal static bool IsToldBySites(FederationOptions options) => options is { SitesAgreeOnColumns: true, Data: { SchemaInForce: null, Declared: { Features: 1, Picture.Count: 0 } } };

    private static ModelVector FirstModel(FederationOptions options, ModelSpec spec) => GivenModel(options.Model, spec.Shape) ?? spec.Initialise(options.Seed);

    /// <summary>
    /// Loads the initial model from the configured file, if there is one. A node's configuration has no digest for this file,
    /// and a node needs the file only if part of the model is frozen.
    /// </summary>
    internal static ModelVector? GivenModel(ModelOptions model, ModelShape shape) =>
        model.From is { } from && (from.Digest is not null || model.Trained.Count > 0) ? from.Open(shape) : null;

    public static Strategy StrategyFor(FederationOptions options, ModelShape model)
    {
        Strategy strategy = options.Run.Automatic is { ChoosesOptimizer: true } may
            ? new AveragedAdam(isAdaptive: may.ChoosesLocalRate, isConvex: may.FitsConvex)
            : options.Strategy.Create(options.Run.Local);
        return (strategy.Flaw(model) ?? SharedLayout.SizeFlaw(model, strategy)) is { } flaw
            ? throw new MalformedInputException($"strategy.name = {options.Strategy.Name}", $"{flaw}. Choose another strategy, or another model.")
            : strategy;
    }

    /// <summary>
    /// Validates the number of classes, which is known only after the data has been read. The configuration reader has checked
    /// everything else.
    /// </summary>
    private static void RefuseClasses(FederationOptions options, ExampleSet examples, string? dataDirectory)
    {
        if (ManagedTrainer.FlawOf(options.Run.Local, examples) is { } flaw)
        {
            throw new MalformedInputException(options.Name, $"{flaw}.");
        }

        bool isOne = examples.ClassCount < 2, areMany = options.Model.Kind == ModelKind.Logistic && examples.ClassCount > 2;
        if (!examples.IsClassification || !(isOne || areMany))
        {
            return;
        }

        bool isCsv = options.Data.Source == DataSource.Csv;
        throw new MalformedInputException(
            isCsv ? options.Data.Csv.PathIn(dataDirectory) : $"data.source = {options.Data.Source.ToString().ToLowerInvariant()}",
            $"{(options.Data.IsTable ? $"column \"{options.Data.Label}\" has" : "the data have")} {examples.ClassCount} {(isOne ? "class" : "classes")}; "
            + (isOne
                ? "classification needs two or more. Specify another column in data.csv.label, or set data.csv.regression = "
                    + "true if it is a number."
                : "model.kind = logistic supports only 2. Set model.kind = softmax or mlp."));
    }

    /// <summary>
    /// Returns the model file metadata that is derived from the run's settings. The schema of a local table is added later,
    /// when the table is read.
    /// </summary>
    public static ModelCard CardOf(FederationOptions options, bool? hasGroups = null)
    {
        bool isClassification = options.Data.SchemaInForce?.Label.IsClass ?? options.Data.Source switch
        {
            DataSource.Linear => false,
            _ when options.Data.IsTable => !options.Data.IsRegression,
            DataSource.Declared => options.Data.Declared.Classes > 0,
            _ => true,
        };
        return new ModelCard
        {
            RunId = options.Run.RunId,
            Code = options.Model.Code?.Identity,
            Privacy = ExampleStatement.Describe(options.Run.Local),
            Settings = options.Model.IsOfSiteCode ? options.Model.Settings : null,
            BatchSize = options.Model.IsOfProcess ? options.Run.Local.BatchSize : 0,
            Architecture = options.Model.Kind == ModelKind.None || options.Model.IsKnownToSites ? null
                : options.Model.IsBuiltInNetwork ? new ModelArchitecture
                {
                    Kind = SettingType.Kebab(options.Model.Kind), Loss = Loss.CrossEntropy, Layers = options.Model.Layers.SequenceEqual(ConvolutionalNetwork.Usual) ? null : options.Model.Layers,
                }
                : ModelArchitecture.Of(ModelSpecs.Of(options.Model, features: 1, outputs: 2, isClassification)),
            Schema = options.Data.SchemaInForce,
            Split = options.Data.IsTable || options.Data.SchemaInForce is { Picture: null }
                ? RunSplit.ForRounds(options, hasGroups).Recorded
                : null,
        };
    }

    private static Func<ClientId, long> PretendedExamples(FederationOptions options)
    {
        ExampleCountOptions none = options.Data.None;
        long most = options.Run.ExamplesMax;
        return client =>
            Math.Min(most, client.Value < none.Sizes.Count ? none.Sizes[client.Value] : none.Spread == 0 ? none.Examples
            : (long)Math.Min(most, SeededRandom.ParetoOf(
                SeededRandom.FirstDouble(options.Seed, 0, client.Value, RandomPurpose.DataGeneration), none.Examples,
                1 / none.Spread)));
    }
}
