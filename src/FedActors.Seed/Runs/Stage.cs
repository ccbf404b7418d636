namespace FedActors.Seed.Runs;

/// <summary>What a run asks of the sites at present. A module adds the stages of its own steps.</summary>
/// <param name="Run">The name of the run, or of the sub-run that has this stage.</param>
internal abstract record Stage(string Run)
{
    /// <param name="Detail">What the run is waiting for, as a clause.</param>
    public sealed record Waiting(string Run, string? Detail = null) : Stage(Run);

    public sealed record Training(FederationOptions Options) : Stage(Options.Name);

    /// <summary>The sites may evaluate the last model.</summary>
    public sealed record Ended(string Run, string Detail, RunOutcome Outcome) : Stage(Run);

    /// <summary>No run has been started.</summary>
    public sealed record Idle(string Detail) : Stage("");
}
