namespace FedActors.Simulation.Workloads;

/// <summary>What one run trains: the sites' examples and trainers, the model and the strategy.</summary>
internal sealed record ClusterTask
{
    public required int Centres { get; init; }

    public required Func<ClientId, long> ExamplesOf { get; init; }

    /// <summary>The examples that decide how long a task takes. They differ from the announced ones if those are only a bound.</summary>
    internal Func<ClientId, long> ExpectedExamplesOf { get => field ?? ExamplesOf; init; }

    public required Func<ClientId, ITrainer> TrainerOf { get; init; }

    /// <summary>A trainer of the same centre whose examples have wrong answers, for attacks; null where nothing is trained.</summary>
    public Func<ClientId, ITrainer>? MisledTrainerOf { get; init; }

    public required ModelVector InitialModel { get; init; }

    public required Strategy Strategy { get; init; }

    public StrategyCatalogue Strategies { get; init; } = StrategyCatalogue.BuiltIn;

    /// <summary>Measures each new model; null where there are no test examples.</summary>
    public IEvaluator? Evaluator { get; init; }

    /// <summary>Whether training costs nothing in reality, so that it is done on the loop's own thread.</summary>
    public bool IsSynthetic { get; init; }

    /// <summary>What the run computes instead of training; null for training.</summary>
    public SimulatedComputation? Computation { get; init; }

    public Sha256Digest Configuration { get; init; }

    internal TaskDemand Demand => new(TrainerKind, InitialModel.Dimension);

    internal const string TrainerKind = "simulated";

    /// <summary>What a strategy's server keeps lies among the models of the virtual store.</summary>
    internal int BlobsPerRound => Strategy.ServerVectors.Count > 0 || Computation is not null ? 2 : 1;

    public long ModelBytes => 4L * InitialModel.Dimension;
}
