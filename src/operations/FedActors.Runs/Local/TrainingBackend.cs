namespace FedActors.Runs.Local;

/// <summary>The loaded data of a training run, and the way in which its rounds are executed.</summary>
internal abstract class TrainingBackend : IDisposable
{
    public abstract FederationOptions Options { get; }

    public abstract FederatedTask Task { get; }

    public abstract bool IsVirtualTime { get; }

    /// <summary>A chart of how the examples are distributed over the sites; null if the run has no data.</summary>
    public abstract string? PartitionSvg { get; }

    /// <summary>What was drawn for the simulated machines.</summary>
    public virtual IEnumerable<string> FleetLines => [];

    /// <summary>The sites that the scenario names.</summary>
    public virtual IReadOnlyList<FleetSite> Fleet => [];

    /// <summary>The number of rounds that were committed before the run was resumed.</summary>
    public virtual int CommittedBefore => 0;

    /// <summary>The file to which <see cref="Train"/> writes the final model, or null if it writes none.</summary>
    public virtual string? ModelPath => null;

    public abstract UnscoredRun Train(RunLog log, CancellationToken stop);

    /// <summary>Trains on the rows of all folds but one, and stores nothing.</summary>
    public abstract (RunEnd End, ModelVector? Model) TrainFold(FederatedTask fold, RunLog log, CancellationToken stop);

    /// <summary>Lets the trainer processes end in order. It is not called if the run was interrupted.</summary>
    public virtual void Finish()
    {
    }

    public virtual void Dispose()
    {
    }
}
