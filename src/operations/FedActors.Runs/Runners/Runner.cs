namespace FedActors.Runs.Runners;

/// <summary>A place where runs execute: this process, the simulator or a cluster.</summary>
internal abstract class Runner
{
    /// <exception cref="UsageException">The job is invalid, or this place cannot execute it.</exception>
    /// <exception cref="HoconException">A setting is invalid or unknown.</exception>
    public abstract RunHandle Start(RunJob job, CancellationToken cancellation = default);
}

/// <summary>The operation is valid elsewhere, but the place of this run cannot perform it.</summary>
internal sealed class UnsupportedByRunnerException(string message) : UsageException(message);
