namespace FedActors.Seed.Runs;

/// <summary>A run that the leader is about to lead.</summary>
internal sealed record PlannedRun(FederationOptions Options)
{
    /// <summary>The run's model and strategy, if they have already been created.</summary>
    public SeedTask? Task { get; init; }

    /// <summary>
    /// How the run ended, if the store shows that it has ended. Such a run is not trained or offered to sites again.
    /// </summary>
    public RunEnd? End { get; init; }

    /// <summary>Whether a leader has opened the run before.</summary>
    public bool HasBegun { get; init; }

    /// <summary>Adjusts the quorum and cohort size. They are changed only in a region.</summary>
    public Func<RunOptions, RunOptions> Asking { get; init; } = run => run;
}
