namespace FedActors.Federation.Tasks;

/// <summary>The inputs of a run: the model, the sites' trainers with their data, the test examples and the strategy.</summary>
/// <param name="Sites">The sites' trainers.</param>
/// <param name="InitialModel">
/// The model of round 0, initialised from the run's random seed. Any data that the strategy shares with the sites is appended
/// to the vector. Callers must not modify it.
/// </param>
/// <param name="Strategy">The strategy that computes the next model from the updates.</param>
/// <param name="Centres">The number of sites, which are numbered from 0 to Centres - 1.</param>
internal sealed record FederatedTask(ISiteTrainers Sites, ModelVector InitialModel, Strategy Strategy, int Centres)
{
    public ModelShape Shape => InitialModel.Shape;

    /// <summary>Evaluates models on the pooled test examples; null if there are none.</summary>
    public IEvaluator? Evaluator { get; init; }

    /// <summary>Who has the test examples of <see cref="Evaluator"/>.</summary>
    public TestOwner TestOwner { get; init; }

    /// <summary>Passes the final scores through the rules of real sites; null if no site withholds any.</summary>
    public ScoreDisclosing? Disclose { get; init; }

    /// <summary>The names of the real sites that decline the run. They have no examples.</summary>
    public IReadOnlyList<string> Declining { get; init; } = [];

    /// <summary>The class names in the data; null if the classes are only numbered or there are none.</summary>
    public IReadOnlyList<string>? ClassNames { get; init; }

    /// <summary>The metadata that is written into the run's model files.</summary>
    public ModelCard Card
    {
        get => Processes?.Scoring.OfOwnLoader is { } rows ? field with { BatchSize = rows } : field;
        init;
    } = new();

    /// <summary>Charts how the examples are distributed, which reads those of all sites; null if there are none.</summary>
    public Func<PartitionChart>? ChartPartition { get; init; }

    /// <summary>A few lines that summarise the data that was read; empty if there is no table.</summary>
    public IReadOnlyList<string> DataLines { get; init; } = [];

    /// <inheritdoc cref="ProcessModel.Omissions"/>
    public IReadOnlyList<string> Omissions { get; init; } = [];

    /// <summary>The findings on the sites' tables, for the run's summary.</summary>
    public IReadOnlyList<Finding> DataFindings { get; init; } = [];

    /// <summary>
    /// The trainable part of the model. Null unless this process holds the whole model and trains only part of it.
    /// </summary>
    public ModelPart? Part { get; init; }

    /// <summary>
    /// The additional tensors that are written to model files along with the trained parameters; null if there are none.
    /// </summary>
    public ModelRest? Rest { get; init; }

    /// <summary>
    /// The trainer processes; null if training runs in this process. The code that creates the task must dispose of them.
    /// </summary>
    public TrainerProcesses? Processes { get; init; }

    /// <summary>Null unless the model is built in and this process has its examples.</summary>
    public TaskInputs? Inputs { get; init; }

    /// <summary>The names that the data give to real sites; null unless a dense model trains on their rows.</summary>
    public IReadOnlyList<string>? SiteNames { get; init; }

    /// <inheritdoc cref="ModelEvidence.Confirmations"/>
    public IReadOnlyList<Confirmation>? Confirmations { get; init; }

    /// <inheritdoc cref="SiteExamples.SeriesWarning"/>
    public string? SeriesWarning { get; init; }

    /// <inheritdoc cref="ModelEvidence.GroupSize"/>
    public int GroupSize { get; init; } = 1;

    /// <inheritdoc cref="ModelEvidence.IsInTimeOrder"/>
    public bool IsInTimeOrder { get; init; }

    /// <summary>Gets the examples from the run's source, and builds the model, evaluator and strategy.</summary>
    /// <param name="dataDirectory">Overrides the configured location of the files; null uses the configuration.</param>
    /// <param name="secrets">
    /// The randomness for private training; null uses the operating system's generator, so such runs are not reproducible.
    /// </param>
    /// <exception cref="MalformedInputException">
    /// The data is missing, damaged, or cannot be partitioned as configured.
    /// </exception>
    public static FederatedTask Create(FederationOptions options, string? dataDirectory = null, TrainingSecrets? secrets = null)
    {
        if (options.Model.Kind == ModelKind.None)
        {
            return Of(options, SyntheticSites.Pretend(options), FirstModel.CreateFlat(options.Model));
        }

        if (options is { SyntheticTraining: true, Data.Source: DataSource.Declared })
        {
            InputShape inputs = ExampleSources.Find(options).FindShape(options)!;
            return Of(options, SyntheticSites.Pretend(options), FirstModel.Create(options, inputs));
        }

        if (options.Model.IsOfProcess)
        {
            return ProcessTask.Create(options, dataDirectory, OrSystem(secrets));
        }

        SiteExamples examples = ExampleSources.Require(ImageChannels.Settle(options, dataDirectory), dataDirectory);
        DenseTask.RequireClasses(options, examples.Train[0], dataDirectory);
        return DenseTask.Create(options, examples, OrSystem(secrets));
    }

    /// <summary>Builds the task for examples in memory. Only the number of sites is taken from <c>data</c>.</summary>
    /// <exception cref="ArgumentException">The number of example sets differs from the number of sites.</exception>
    /// <exception cref="MalformedInputException">The strategy is incompatible with the model.</exception>
    public static FederatedTask FromExamples(FederationOptions options, SiteSets examples, TrainingSecrets? secrets = null) =>
        examples.Train.Count == options.Data.Centres
            ? Build(options, SiteExamples.Wrap(examples), OrSystem(secrets))
            : throw new ArgumentException($"There are {examples.Train.Count} training sets, but data.centres is "
                + $"{options.Data.Centres}; set data.centres to the number of sets.", nameof(examples));

    /// <summary>Builds the task for examples that the caller has read.</summary>
    public static FederatedTask FromSites(FederationOptions options, SiteExamples examples, TrainingSecrets secrets)
    {
        DenseTask.RequireClasses(options, examples.Train[0], dataDirectory: null);
        return Build(options, examples, secrets);
    }

    /// <exception cref="MalformedInputException">The run's strategy is incompatible with the model.</exception>
    public static FederatedTask Of(FederationOptions options, ISiteTrainers sites, ModelVector first)
    {
        Strategy strategy = RunStrategy.Create(options, first.Shape);
        return new FederatedTask(sites, SharedLayout.Extended(first, strategy), strategy, options.Data.Centres);
    }

    public static TestOwner FindTestOwner(SiteExamples examples) => examples.TestsAtSites ? TestOwner.Sites : TestOwner.NoSite;

    /// <summary>Returns a task with the same data, model and evaluator, but with the strategy from the given options.</summary>
    public FederatedTask WithStrategyOf(FederationOptions options)
    {
        ModelShape shape = SharedLayout.ModelOf(Shape);
        FederatedTask other = Of(options, Sites, new ModelVector(shape, InitialModel.Values[..shape.Dimension].ToArray()));
        return this with { InitialModel = other.InitialModel, Strategy = other.Strategy };
    }

    public ITrainer TrainerOf(ClientId client) => Sites.TrainerOf(client);

    public IEvaluator? EvaluatorOf(ClientId client) => Sites.EvaluatorOf(client);

    public IEvaluator? FitOf(ClientId client) => Sites.FitOf(client);

    public ITrainer MisledTrainerOf(ClientId client) => Sites.MisledTrainerOf(client);

    public long ExamplesOf(ClientId client) => Sites.ExamplesOf(client);

    /// <summary>
    /// Returns an estimate, available before training starts, of a site's number of examples. In contrast,
    /// <see cref="ExamplesOf"/> may return only an upper bound.
    /// </summary>
    public long ExpectedExamplesOf(ClientId client) => Sites is ProcessSites own ? own.ExpectedExamplesOf(client) : ExamplesOf(client);

    public IReadOnlyList<long>? ExamplesPerClassOf(ClientId client) => Sites.ExamplesPerClassOf(client);

    /// <summary>Unlike <see cref="ExamplesPerClassOf"/>, this also has the user's code read its own examples.</summary>
    public IReadOnlyList<long>? CountClasses(ClientId client) =>
        Sites is ProcessSites && TrainerOf(client) is DatasetTrainer own ? own.CountClasses() : ExamplesPerClassOf(client);

    private static FederatedTask Build(FederationOptions options, SiteExamples examples, TrainingSecrets secrets) =>
        options.Model.IsOfProcess ? ProcessTask.Create(options, examples, secrets) : DenseTask.Create(options, examples, secrets);

    private static TrainingSecrets OrSystem(TrainingSecrets? secrets) => secrets ?? new(_ => SystemRandomness.Instance);
}
