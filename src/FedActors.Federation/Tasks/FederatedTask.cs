namespace FedActors.Federation.Tasks;

/// <summary>What a run works on: the model, the centres' data behind their trainers, the test examples, the strategy.</summary>
/// <param name="Sites">The centres' trainers.</param>
/// <param name="InitialModel">The model of round 0, drawn from the run's seed, with what the strategy shares beside it; not to be written to.</param>
/// <param name="Strategy">How updates make the next model.</param>
/// <param name="Centres">How many centres hold data; 0, ..., Centres - 1 are their numbers.</param>
internal sealed record FederatedTask(ISiteTrainers Sites, ModelVector InitialModel, Strategy Strategy, int Centres)
{
    public ModelShape Shape => InitialModel.Shape;

    /// <summary>Measures models on the pooled test examples; null where there are none.</summary>
    public IEvaluator? Evaluator { get; init; }

    /// <summary>What the data call the classes; null where they are numbered, or there are none.</summary>
    public IReadOnlyList<string>? ClassNames { get; init; }

    /// <summary>What the files of its models say of them.</summary>
    public ModelCard Card { get; init; } = new();

    /// <summary>Who holds what, for people; null where there are no examples.</summary>
    public PartitionChart? Picture { get; init; }

    /// <summary>What was read, in a few lines; none where there is no table.</summary>
    public IReadOnlyList<string> DataLines { get; init; } = [];

    /// <summary>What is trained of a model that this process holds whole; null otherwise.</summary>
    public ModelPart? Part { get; init; }

    /// <summary>What files hold beside the vector; null for nothing.</summary>
    public ModelRest? Rest { get; init; }

    /// <summary>The processes that train; null where this one does. Whoever made the task ends them.</summary>
    public TrainerProcesses? Processes { get; init; }

    /// <summary>Its examples, if they are the rows of a table and this process trains on them; otherwise null.</summary>
    public TableExamples? Table { get; init; }

    /// <exception cref="MalformedInputException">The run's strategy does not go with the model.</exception>
    public static FederatedTask Of(FederationOptions options, ISiteTrainers sites, ModelVector first)
    {
        Strategy strategy = FederatedTaskFactory.StrategyFor(options, first.Shape);
        return new FederatedTask(sites, SharedLayout.Extended(first, strategy), strategy, options.Data.Centres);
    }

    /// <summary>The same data, model and measure under another strategy.</summary>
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

    /// <summary>What is known before training, if <see cref="ExamplesOf"/> is only a bound.</summary>
    public long ExpectedExamplesOf(ClientId client) => Sites is ProcessSites own ? own.ExpectedExamplesOf(client) : ExamplesOf(client);

    public IReadOnlyList<long>? ExamplesPerClassOf(ClientId client) => Sites.ExamplesPerClassOf(client);
}

/// <param name="InitialModel">Draws the model of round 0 from the run's seed; made anew each time, so that nobody keeps it.</param>
/// <param name="Evaluator">Measures models on test examples; null where the seed has none.</param>
internal sealed record SeedTask(ModelShape Shape, Func<ModelVector> InitialModel, Strategy Strategy, IEvaluator? Evaluator)
{
    /// <summary>Makes the whole first model, if it has more than the vector: other tensors, or roles. Null otherwise.</summary>
    public Func<TensorFile>? Whole { get; private init; }

    /// <summary>The digest of what is not trained, which is the same at all sites; null where all is trained.</summary>
    public Sha256Digest? Rest { get; private init; }

    /// <summary>The same of integer and constant buffers; null if the first model does not say.</summary>
    public Sha256Digest? Kept { get; private init; }

    /// <summary>That of a run whose model only a file describes. The tensors that do not travel stay in the file.</summary>
    internal static SeedTask Of(FederationOptions options, WeightsFile first)
    {
        ModelShape shape = first.Travelling(options.Model.Trained);
        Strategy strategy = FederatedTaskFactory.StrategyFor(options, shape);
        return new SeedTask(SharedLayout.Of(shape, strategy), () => SharedLayout.Extended(first.Read(shape), strategy), strategy, null)
        {
            Whole = first.Roles is null && options.Model.Trained.Count == 0 && first.Stored.Tensors.Count == shape.Tensors.Count ? null : () => first.Stored,
            Rest = first.FrozenDigest(shape.Tensors.Select(tensor => tensor.Name)),
            Kept = ModelRest.Of(first).KeptDigest,
        };
    }

    /// <summary>That of a run, which may train only a part of its model.</summary>
    /// <exception cref="Core.MalformedInputException">The strategy does not go with the model, or the part is none.</exception>
    internal static SeedTask Of(FederationOptions options, ModelShape whole, Func<ModelVector> first, Func<ModelPart?, IEvaluator?> evaluatorOf)
    {
        // A large model is drawn only where it is needed.
        ModelPart? part = options.Model.Trained.Count == 0 ? null : FederatedTaskFactory.PartOf(options.Model, first());
        ModelShape shape = part?.Shape ?? whole;
        Strategy strategy = FederatedTaskFactory.StrategyFor(options, shape);
        return new SeedTask(SharedLayout.Of(shape, strategy), () => SharedLayout.Extended(Trained(first()), strategy), strategy, evaluatorOf(part))
        {
            Whole = part is null ? null : () => TensorFile.Of(first()), Rest = part?.Rest().FrozenDigest,
        };

        ModelVector Trained(ModelVector made) => FederatedTaskFactory.PartOf(options.Model, made)?.First() ?? made;
    }
}

/// <param name="LocalTest">What each centre keeps for testing; sets may be empty.</param>
/// <param name="ClassNames">A name per class, or null to number them.</param>
internal sealed record SiteExamples(IReadOnlyList<ExampleSet> Train, ExampleSet Test, IReadOnlyList<ExampleSet> LocalTest, IReadOnlyList<string>? ClassNames)
{
    /// <summary>How the rows of the table were read; null where there is none.</summary>
    public Schema? Schema { get; init; }

    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The <c>data.csv.group</c> of each site's training examples; null without one.</summary>
    public IReadOnlyList<int[]>? Groups { get; init; }

    /// <summary>The sites' names, if each site has one value of <c>data.csv.key</c> to itself; otherwise null.</summary>
    public IReadOnlyList<string>? Names { get; init; }

    public PartitionChart Picture()
    {
        PartitionInput input = Train[0].IsClassification
            ? PartitionInput.Labelled([.. Train.SelectMany(set => set.Labels.ToArray())], Train[0].ClassCount)
            : PartitionInput.Unlabelled(Train.Sum(set => set.Count));
        var held = new int[Train.Count][];
        int next = 0;
        for (int centre = 0; centre < held.Length; centre++)
        {
            held[centre] = [.. Enumerable.Range(next, Train[centre].Count)];
            next += Train[centre].Count;
        }

        return new PartitionChart(new PartitionSummary(input, held), ClassNames);
    }
}
