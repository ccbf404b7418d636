namespace FedActors.Seed.Runs;

/// <summary>A run that is to be led.</summary>
internal sealed record PlannedRun(FederationOptions Options)
{
    /// <summary>Its model and strategy, if they have been made already.</summary>
    public SeedTask? Task { get; init; }

    /// <summary>How it has ended, if the store shows that; it is not trained or offered to sites again then.</summary>
    public RunEnd? End { get; init; }

    /// <summary>Whether a leader has opened it before.</summary>
    public bool HasBegun { get; init; }

    /// <summary>Gives the quorum and cohort with which sites are asked. Only a region changes them.</summary>
    public Func<RunOptions, RunOptions> Asking { get; init; } = run => run;
}
