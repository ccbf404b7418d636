namespace FedActors.Seed.Runs;

/// <summary>Performs one <see cref="RunStep"/> with a <see cref="StepContext"/>. An exception fails only this run.</summary>
internal interface IRunStep
{
    /// <param name="cancellation">Cancelled when the life cycle interrupts the step, or the seed node loses leadership.</param>
    /// <returns>How the run has ended; null if it goes on to its next step.</returns>
    Task<RunEnd?> RunAsync(CancellationToken cancellation);
}

/// <summary>Thrown if an aggregator has crashed for a reason that a restart may cure.</summary>
internal sealed class AggregatorCrashedException(string reason) : Exception(reason);

/// <summary>
/// Thrown when this seed node abandons a run that continues elsewhere, for example because a region cannot train its parent's
/// model.
/// </summary>
internal sealed class RunAbandonedException(string reason) : Exception(reason)
{
    /// <summary>Whether the run was abandoned only because the parent run has advanced, which is not an error.</summary>
    public bool IsOutdated { get; init; }
}
