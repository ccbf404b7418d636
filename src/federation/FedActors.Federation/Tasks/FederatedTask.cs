using FedActors.Analyses.SiteModels;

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

    /// <summary>A chart of how the examples are distributed over the sites; null if there are no examples.</summary>
    public PartitionChart? Picture { get; init; }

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

    /// <summary>The examples read from a table. Null if the data is not tabular or this process does not train on it.</summary>
    public TableExamples? Table { get; init; }

    /// <inheritdoc cref="SiteRows.SeriesColumn"/>
    public string? SeriesColumn { get => field ?? Table?.Examples.SeriesColumn; init; }

    /// <inheritdoc cref="ModelEvidence.GroupSize"/>
    public int GroupSize { get; init; } = 1;

    /// <inheritdoc cref="ModelEvidence.IsInTimeOrder"/>
    public bool IsInTimeOrder { get; init; }

    /// <summary>The sites' comparisons with their own models; null unless the model is built in and really trained.</summary>
    public NetworkComparisons? Comparisons { get; init; }

    /// <exception cref="MalformedInputException">The run's strategy is incompatible with the model.</exception>
    public static FederatedTask Of(FederationOptions options, ISiteTrainers sites, ModelVector first)
    {
        Strategy strategy = FederatedTaskFactory.StrategyFor(options, first.Shape);
        return new FederatedTask(sites, SharedLayout.Extended(first, strategy), strategy, options.Data.Centres);
    }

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
}

/// <param name="InitialModel">
/// Creates the model of round 0 from the run's random seed. Each call creates a new instance, so the model need not be kept in
/// memory.
/// </param>
/// <param name="Evaluator">Evaluates models on test examples; null if the seed node has no test examples.</param>
internal sealed record SeedTask(ModelShape Shape, Func<ModelVector> InitialModel, Strategy Strategy, IEvaluator? Evaluator)
{
    /// <summary>
    /// Creates the complete initial model. Null if the trained parameter vector fully describes the model, that is, if there
    /// are no additional tensors or tensor roles.
    /// </summary>
    public Func<TensorFile>? Whole { get; private init; }

    /// <summary>The digest of the frozen tensors, which is the same at all sites; null if all tensors are trained.</summary>
    public Sha256Digest? Rest { get; private init; }

    /// <summary>
    /// The digest of the model's integer and constant buffers; null if the initial model does not record this digest.
    /// </summary>
    public Sha256Digest? Kept { get; private init; }

    /// <summary>
    /// Creates the task for a run whose model is defined only by a file. Tensors that are not exchanged with the sites stay in
    /// the file.
    /// </summary>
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

    /// <summary>Creates the task for a run in which some of the model's tensors may be frozen.</summary>
    /// <exception cref="Core.MalformedInputException">
    /// The strategy is incompatible with the model, or the trained part is invalid.
    /// </exception>
    internal static SeedTask Of(FederationOptions options, ModelShape whole, Func<ModelVector> first, Func<ModelPart?, IEvaluator?> evaluatorOf)
    {
        // A large model is initialised only when it is needed.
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

/// <param name="LocalTest">Each site's held-out examples. A set may be empty.</param>
/// <param name="ClassNames">The name of each class; null if the classes are only numbered.</param>
internal sealed record SiteExamples(IReadOnlyList<ExampleSet> Train, ExampleSet Test, IReadOnlyList<ExampleSet> LocalTest, IReadOnlyList<string>? ClassNames)
{
    /// <summary>The schema that was used to read the table's rows; null if there is no table.</summary>
    public Schema? Schema { get; init; }

    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <inheritdoc cref="SiteRows.SeriesColumn"/>
    public string? SeriesColumn { get; init; }

    public RowWarnings Warnings { get; init; } = RowWarnings.None;

    /// <summary>Names the files that are skipped because they are damaged.</summary>
    public IReadOnlyList<string> FileWarnings { get; init; } = [];

    /// <summary>The notes and the warnings. The examples of several sites have each warning only once.</summary>
    public IReadOnlyList<string> Lines =>
    [
        .. Notes, .. FileWarnings.Select(warning => $"warning: {warning}"),
        .. Warnings.ToNotes().Concat(SeriesColumn is { } time ? [$"warning: {TimeSeries.Warning(time)}"] : []),
    ];

    /// <summary>See <see cref="ClippingCheck"/>. They are known only where the table is.</summary>
    public IReadOnlyList<string> ClippedColumns { get; init; } = [];

    /// <summary>What was found while the sites agreed on their columns; null if they have not described them.</summary>
    public IReadOnlyList<Finding>? AgreedFindings { get; init; }

    /// <summary>The sites or files for which <see cref="SiteRows.TestsOnCopies"/> holds.</summary>
    public IReadOnlyList<string> CopiedTables { get; init; } = [];

    /// <summary>The <c>data.csv.group</c> value of each site's training examples; null if that setting is not used.</summary>
    public IReadOnlyList<int[]>? Groups { get; init; }

    public bool HasGroups => Groups is not null;

    /// <summary>The sites' names, if each site corresponds to exactly one value of <c>data.csv.key</c>; otherwise null.</summary>
    public IReadOnlyList<string>? Names { get; init; }

    /// <summary>The <c>data.csv.key</c> of each example of <see cref="Test"/>, or null.</summary>
    public string[]? TestKeys { get; init; }

    /// <summary>Each site's rows in its table; empty if there is no table.</summary>
    public IReadOnlyList<OwnRows> OwnRows { get; init; } = [];

    /// <summary>The groups of <see cref="Test"/> and of each <see cref="LocalTest"/>; null without groups.</summary>
    public (int[] Pooled, int[][] Local)? HeldOutGroups { get; init; }

    /// <inheritdoc cref="ModelEvidence.GroupSize"/>
    public int GroupSize => HeldOutGroups is { Pooled: var groups } ? People.Of(groups).RowsTypical : 1;

    /// <summary>Compares the units of real sites. The parts of an artificial partition cannot differ in them.</summary>
    public Finding[] FindOtherUnits() => Schema is not { } schema || Names is not { Count: > 1 } ? [] : UnitCheck.Find(
        Names.Zip(Train, (name, rows) => (name, UnitCheck.MeasureMagnitudes(schema, rows))),
        schema.Columns.Select(each => each.Name));

    public Finding[] CheckData(FederationOptions run) =>
    [
        .. AgreedFindings
            ?? [.. FindOtherUnits(), .. Finding.CopiedRows.Find(CopiedTables), .. Finding.ClippedValues.Find([], ClippedColumns)],
        .. RunSplit.ForRounds(run, HasGroups).FindSeenRows(),
    ];

    /// <summary>Returns the examples that a site has held out or, if there are none, its part of the pooled ones.</summary>
    public (ExampleSet Rows, int[]? Groups) OwnTestOf(int site)
    {
        if (LocalTest[site].Count > 0)
        {
            return (LocalTest[site], HeldOutGroups?.Local[site]);
        }

        int[] own = [.. Enumerable.Range(0, Test.Count)
            .Where(row => Train.Count == 1 || (Names is not null && TestKeys![row] == Names[site]))];
        return (Test.Subset(own), HeldOutGroups is { Pooled: var groups } ? Array.ConvertAll(own, row => groups[row]) : null);
    }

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
