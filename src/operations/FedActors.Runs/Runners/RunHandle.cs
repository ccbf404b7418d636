namespace FedActors.Runs.Runners;

/// <summary>A started run. Disposing the handle releases what this process holds; a cluster's run continues.</summary>
internal abstract class RunHandle : IDisposable
{
    /// <summary>Follows the run until it has ended and its model is scored. The result has its outcome.</summary>
    /// <param name="onRound">Receives each committed round once, in order, on any thread. It must return quickly.</param>
    /// <param name="cancellation">Ends the wait. A run that executes in this process then stops too.</param>
    public abstract RunResult Wait(Action<RoundRow>? onRound = null, CancellationToken cancellation = default);

    /// <summary>Asks the run to stop. Its committed rounds are kept. May be called while another thread waits.</summary>
    public abstract void Stop(CancellationToken cancellation = default);

    /// <summary>Lets the current round finish, and begins no other.</summary>
    /// <exception cref="UnsupportedByRunnerException">The run is not on a cluster.</exception>
    public abstract void Pause(CancellationToken cancellation = default);

    /// <summary>Continues a paused, failed or expired run.</summary>
    /// <param name="membersMin">The new <c>run.members-min</c>, or null to keep it.</param>
    /// <param name="uploadsMin">The new <c>run.uploads-min</c>, or null to keep it.</param>
    /// <exception cref="UnsupportedByRunnerException">The run is not on a cluster.</exception>
    public abstract void Resume(int? membersMin = null, int? uploadsMin = null, CancellationToken cancellation = default);

    /// <summary>Changes the quorum or the pacing while the run continues.</summary>
    /// <returns>All changes that are now in force.</returns>
    /// <exception cref="UnsupportedByRunnerException">The run is not on a cluster.</exception>
    public abstract Steering Steer(Steering change, CancellationToken cancellation = default);

    /// <summary>Writes the run's final model as a safetensors file, with all that a prediction needs.</summary>
    /// <exception cref="UsageException">The run has no model, or several.</exception>
    public abstract ModelPlace SaveModel(string file, CancellationToken cancellation = default);

    /// <summary>Returns the content of the file that <see cref="SaveModel"/> would write.</summary>
    /// <exception cref="UsageException">The run has no model, or several.</exception>
    public abstract byte[] ReadModel(CancellationToken cancellation = default);

    public virtual void Dispose()
    {
    }
}

/// <summary>How a run has ended. Each kind of run adds its scores or estimates.</summary>
internal abstract record RunResult(string Run, RunOutcome Outcome, int CommittedRounds);
