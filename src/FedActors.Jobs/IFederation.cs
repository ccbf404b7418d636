namespace FedActors;

/// <summary>A place where jobs run: this process, the simulator or a cluster.</summary>
public interface IFederation
{
    /// <summary>Checks the job and starts it. Dispose the run when you have its result.</summary>
    /// <param name="job">What to compute.</param>
    /// <param name="cancellationToken">Cancels only the start.</param>
    /// <exception cref="InvalidJobException">Settings are unknown or contradict each other, or do not fit the sites.</exception>
    /// <exception cref="ClusterException">The cluster is unreachable, or refuses the run.</exception>
    Task<Run> StartAsync(Job job, CancellationToken cancellationToken = default);
}

/// <summary>Operations that every federation has.</summary>
public static class FederationExtensions
{
    /// <summary>Starts a job, and waits for its result.</summary>
    /// <param name="federation">Where the job runs.</param>
    /// <param name="job">What to compute.</param>
    /// <param name="cancellationToken">Ends the wait. A local or simulated run stops too, but a cluster's run continues.</param>
    /// <exception cref="FedActorsException">The job is invalid, or its run has failed.</exception>
    public static async Task<RunResult> RunAsync(
        this IFederation federation, Job job, CancellationToken cancellationToken = default)
    {
        Run run = await federation.StartAsync(job, cancellationToken).ConfigureAwait(false);
        await using (run.ConfigureAwait(false))
        {
            return await run.GetResultAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}
