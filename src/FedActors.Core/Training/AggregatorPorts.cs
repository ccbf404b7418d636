namespace FedActors.Core.Execution;

/// <summary>Everything outside the actor that the aggregator of a training run works with.</summary>
public sealed record AggregatorPorts : RoundPorts
{
    /// <summary>Global models by digest.</summary>
    public required IModelStore Models { get; init; }

    /// <summary>
    /// What the strategy's server keeps from round to round, by digest; needed where it has <see cref="Strategy.ServerVectors"/>.
    /// </summary>
    public IModelStore? ServerVectors { get; init; }

    /// <summary>What releases have cost; needed where the run promises privacy.</summary>
    public IPrivacyLedgerStore? Ledger { get; init; }

    /// <summary>Where privacy noise comes from; needed where the run promises privacy.</summary>
    public ISecretRandomness? Secrets { get; init; }

    /// <summary>
    /// Where a robust rule keeps the updates of a round that memory has no room for; null for the system's directory for
    /// temporary files.
    /// </summary>
    public string? StackDirectory { get; init; }

    /// <summary>How updates make the next model.</summary>
    public required Strategy Strategy { get; init; }

    /// <summary>
    /// The model a run starts from; called once, after <see cref="RoundPorts.Lead"/>, and only for a run without a committed
    /// round. Where several machines may lead, the one that the first of them has stored: drawn on another machine it need not be
    /// the same bit for bit.
    /// </summary>
    public required Func<ModelVector> InitialModel { get; init; }

    /// <summary>
    /// Whether a round's next model is written over the present one, so that a round needs no memory beyond model and sum. Only
    /// for a model store that keeps no array it was given or gave out, and reads the present model again where an attempt is not
    /// committed.
    /// </summary>
    public bool ClosesInPlace { get; init; }

    /// <summary>Chooses the queries of a computation, whose states go to <see cref="ServerVectors"/>; null for training.</summary>
    internal IQuerySource? Queries { get; init; }

    /// <summary>The run above, where this aggregator is that of a region; else null.</summary>
    internal RegionBridge? Above { get; init; }

    /// <summary>Where a region keeps what it hands up; needed with <see cref="Above"/>.</summary>
    public IClosedRounds? Closed { get; init; }

    /// <summary>Measures each new model; null where the aggregator has no test examples.</summary>
    public IEvaluator? Evaluator { get; init; }

    /// <summary>The threads a fold may use; null for one.</summary>
    public IRangeRunner? Ranges { get; init; }

    /// <summary>
    /// Told of each step that can be fetched in the place of the model it leads to: the model before, that one, and the step.
    /// </summary>
    public Action<Sha256Digest, Sha256Digest, CodedUpdate>? Stepped { get; init; }

    internal SumPorts ForSums => new(Journal, Ranges, Ledger, Secrets, OpenBook);

    /// <summary>The model that the last committed round has made, or the initial one if there is none.</summary>
    internal ModelVector ModelAfter(RoundRecord? last)
    {
#if FEDACTORS_PLANTED_BUG
        last = PlantedBugs.Selected == PlantedBug.ResumeForgetsModel ? null : last;
#endif
        return last is null ? InitialModel() : Models.Find(last.NextModel) ?? throw new MalformedInputException(
            $"run {last.RunId}", $"round {last.Round} is committed, but its model {last.NextModel.Short} is not in the store.");
    }

    /// <summary>The models that a committed round leaves: its own, and the best one where the run keeps one.</summary>
    internal void KeepModels(RoundRecord committed)
    {
        if (committed.Best is { } best)
        {
            // First, so that it does not make room for the other.
            Models.KeepBest(best.Model);
        }

        Models.Keep(committed.NextModel);
    }
}
