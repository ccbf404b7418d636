namespace FedActors.Seed.Runs;

/// <summary>What only the leader may do for a run. The store refuses these writes once another seed node leads.</summary>
internal sealed class StepLease(LeaderTerm term, RunProgress progress, ILogger log)
{
    private readonly SeedServices _seed = term.Seed;

    public Epoch Epoch => term.Epoch;

    /// <summary>Whether a failover would disturb no other run.</summary>
    public bool LeadsNoOtherRun => term.Runs.Count == 1;

    /// <inheritdoc cref="LeaderTerm.WhileLeading"/>
    public void WhileLeading(Action change) => term.WhileLeading(change);

    public IRoundJournal OpenJournal() => _seed.Store.OpenJournal(_seed.Self);

    public IModelStore OpenModels(string run, ModelShape shape) =>
        _seed.Store.OpenModels(run, shape, _seed.Self, Epoch, _seed.Options.ModelsKept);

    public IModelStore OpenServerVectors(SeedTask task) => _seed.Store.OpenServerVectors(
        progress.RunId, SharedLayout.ServerOf(task.Shape.Dimension, task.Strategy), _seed.Self, Epoch);

    /// <summary>Records a sub-run before its first round.</summary>
    public void AddSubRun(string name, RunKind kind, int? round = null)
    {
        RunRecord parent = progress.Record!;
        term.Save(new RunRecord(name, kind)
        {
            Parent = parent.Name, ParentRound = round, Owner = parent.Owner, Project = parent.Project, State = parent.State,
            Since = _seed.Clock(),
        });
    }

    public void LogFailure(string reason) => log.Event(
        LogLevel.Error, "aggregator-failed", $"the aggregator of epoch {Epoch} failed: {reason}",
        ("epoch", Epoch.Value), ("reason", reason));

    /// <inheritdoc cref="LeaderTerm.ResignAsync"/>
    public Task ResignAsync(string reason)
    {
        LogFailure(reason);
        return term.ResignAsync(reason);
    }
}
