namespace FedActors.Core.Execution;

/// <summary>The external services that the aggregator of a training run uses.</summary>
internal sealed record AggregatorPorts : RoundPorts
{
    /// <summary>The store of global models, keyed by digest.</summary>
    public required IModelStore Models { get; init; }

    /// <summary>
    /// The store for the strategy's server state, by digest. Required if the strategy has <see cref="Strategy.ServerVectors"/>.
    /// </summary>
    public IModelStore? ServerVectors { get; init; }

    /// <summary>The privacy ledger. Required if the run has client-level privacy.</summary>
    public IPrivacyLedgerStore? Ledger { get; init; }

    /// <summary>The source of privacy noise. Required if the run has client-level privacy.</summary>
    public ISecretRandomness? Secrets { get; init; }

    /// <summary>
    /// The directory to which a robust rule spills updates that do not fit into memory; null for the system's temporary
    /// directory.
    /// </summary>
    public string? StackDirectory { get; init; }

    /// <summary>The strategy that computes the next model from the updates.</summary>
    public required Strategy Strategy { get; init; }

    /// <summary>
    /// Returns the initial model. Called once, after <see cref="RoundPorts.Lead"/>, and only if no round is committed. With
    /// several seed nodes, the function must return the model that the first leader stored, because initialisation may differ
    /// between machines.
    /// </summary>
    public required Func<ModelVector> InitialModel { get; init; }

    /// <summary>
    /// Whether the next model overwrites the current one in place, so that a round needs no memory beyond the model and the
    /// sum. The model store must then keep no references to the model's array, and must be able to reload the current model if
    /// an attempt fails. The same holds for <see cref="ServerVectors"/>.
    /// </summary>
    public bool ClosesInPlace { get; init; }

    /// <summary>
    /// The source of a computation's queries; null for a training run. The computation's state is stored in
    /// <see cref="ServerVectors"/>.
    /// </summary>
    internal IQuerySource? Queries { get; init; }

    /// <summary>The connection to the parent run if this aggregator leads a region; otherwise null.</summary>
    internal RegionBridge? Above { get; init; }

    /// <summary>
    /// Stores the records of rounds whose sums a region sends to its parent run. Required if <see cref="Above"/> is set.
    /// </summary>
    public IClosedRounds? Closed { get; init; }

    /// <summary>Evaluates each new model; null if the aggregator has no test examples.</summary>
    public IEvaluator? Evaluator { get; init; }

    /// <summary>The worker threads used to sum updates; null for a single thread.</summary>
    public IRangeRunner? Ranges { get; init; }

    /// <summary>
    /// Called with each compressed model difference that nodes can download instead of the next model. The arguments are the
    /// previous model's digest, the next model's digest and the difference.
    /// </summary>
    public Action<Sha256Digest, Sha256Digest, CodedUpdate>? Stepped { get; init; }

    internal SumPorts ForSums => new(Journal, Ranges, Ledger, Secrets, OpenBook);

    /// <summary>Returns the model that the last committed round produced, or the initial model if there is none.</summary>
    internal ModelVector ModelAfter(RoundRecord? last)
    {
#if FEDACTORS_PLANTED_BUG
        last = PlantedBugs.Selected == PlantedBug.ResumeForgetsModel ? null : last;
#endif
        return last is null ? InitialModel() : Models.Find(last.NextModel) ?? throw new MalformedInputException(
            $"run {last.RunId}", $"round {last.Round} is committed, but its model {last.NextModel.Short} is not in the store.");
    }

    /// <summary>Retains a committed round's next model, and those that the run may export.</summary>
    internal void KeepModels(RoundRecord committed)
    {
        if (committed.ListFinalists() is [_, ..] finalists)
        {
            // Mark them first, so that retaining the next model cannot evict them.
            Models.KeepFinalists(finalists);
        }

        Models.Keep(committed.NextModel);
    }
}
