namespace FedActors.Seed.Runs;

/// <summary>A kind of run that a seed node can lead. The kind that was registered last takes a run that several handle.</summary>
internal interface IRunKind
{
    bool Handles(FederationOptions run);

    /// <summary>Checks the run in a seed node's own file when the process starts.</summary>
    /// <exception cref="MalformedInputException">This seed node cannot lead the run.</exception>
    void CheckOwnRun(FederationOptions run, ILogger log)
    {
    }

    /// <summary>Returns the run's steps in order. The last one before any scoring must end the run.</summary>
    IReadOnlyList<RunStep> ListSteps(FederationOptions run) => [RunStep.Compute];

    /// <summary>Returns the factory of one run's steps. A new leader opens the run again, at its first step.</summary>
    Func<RunStep, IRunStep> Open(StepContext run);

    /// <summary>Returns what a run has produced. It may read the store.</summary>
    RunDelivery Deliver(StepContext run, RunEnd end) => new(end.Model);

    /// <summary>Deletes whatever this kind's steps have stored for a run, which may be of another kind.</summary>
    void Delete(FederationStore store, string run)
    {
    }
}

/// <summary>What an ended run leaves to its sites, its exporters and the log.</summary>
/// <param name="Model">The digest that the log and the exporters name.</param>
internal sealed record RunDelivery(Sha256Digest Model)
{
    /// <summary>The scores of the final model, if the run's result has them.</summary>
    public Measurement? Scores { get; init; }

    /// <summary>What the status shows from now on, if the run counts iterations.</summary>
    public IterationReport? LastIteration { get; init; }

    /// <summary>A clause that tells the operator where the result is; null for none.</summary>
    public string? Clause { get; init; }

    /// <summary>The number of models that each site fetches.</summary>
    public int Models { get; init; }

    /// <summary>Whether the sites evaluate the last model after the run's end.</summary>
    public bool IsEvaluatedBySites { get; init; }
}

internal sealed class RegisteredKinds(IEnumerable<IRunKind> registered)
{
    public IReadOnlyList<IRunKind> All { get; } = [.. registered];

    /// <exception cref="MalformedInputException">No registered kind handles the run.</exception>
    public PlannedRun Plan(FederationOptions run) => new(
        run,
        All.LastOrDefault(kind => kind.Handles(run)) ?? throw new MalformedInputException(
            $"run {run.Name}", $"this seed node has no steps for a run of the kind {RunFilter.WordFor(run.Kind)}."));
}
