namespace FedActors.Simulation.Workloads;

/// <summary>The inputs to one run's training: the sites' examples and trainers, the model and the strategy.</summary>
internal sealed record ClusterTask
{
    public required int Centres { get; init; }

    public required Func<ClientId, long> ExamplesOf { get; init; }

    /// <summary>
    /// Returns the example count that is used to compute the duration of a site's task. This count differs from the site's
    /// reported count if the reported count is only an upper bound.
    /// </summary>
    internal Func<ClientId, long> ExpectedExamplesOf { get => field ?? ExamplesOf; init; }

    /// <summary>Returns a site's example count per class, or null if there are no classes.</summary>
    public Func<ClientId, IReadOnlyList<long>?> ExamplesPerClassOf { get; init; } = _ => null;

    public required Func<ClientId, ITrainer> TrainerOf { get; init; }

    /// <summary>
    /// Returns a trainer that uses a site's examples with deliberately wrong labels, for attacks; null if the run does no
    /// training.
    /// </summary>
    public Func<ClientId, ITrainer>? MisledTrainerOf { get; init; }

    public required ModelVector InitialModel { get; init; }

    public required Strategy Strategy { get; init; }

    public StrategyCatalogue Strategies { get; init; } = StrategyCatalogue.BuiltIn;

    /// <summary>Evaluates each new model; null if there are no test examples.</summary>
    public IEvaluator? Evaluator { get; init; }

    /// <summary>Whether training takes negligible real time, in which case it runs on the event loop's thread.</summary>
    public bool IsSynthetic { get; init; }

    /// <summary>The computation that the run performs instead of training; null for training.</summary>
    public SimulatedComputation? Computation { get; init; }

    public Sha256Digest Configuration { get; init; }

    internal TaskDemand Demand => new(TrainerKind, InitialModel.Dimension);

    internal const string TrainerKind = "simulated";

    /// <summary>
    /// The number of blobs stored per round. Server state adds a second blob, because it is kept in the same simulated store as
    /// the models.
    /// </summary>
    internal int BlobsPerRound => Strategy.ServerVectors.Count > 0 || Computation is not null ? 2 : 1;

    public long ModelBytes => 4L * InitialModel.Dimension;
}
