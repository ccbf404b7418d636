namespace FedActors.Node.Exit;

/// <summary>Lets a session begin only for a run that the site has accepted.</summary>
internal abstract class RunGate : ISessionGate
{
    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The run of the present session; null before the first.</summary>
    public SiteRun? Part { get; protected set; }

    /// <summary>
    /// Completes if the node has to prepare again, because another run is led or this one is not accepted any longer.
    /// </summary>
    public Task Closed => _closed.Task;

    public abstract Task<bool> AdmitsAsync(Uri seed, WelcomeTerms terms, CancellationToken cancellation);

    public abstract Task WaitAsync(CancellationToken cancellation);

    protected void Close() => _closed.TrySetResult();
}

/// <summary>The gate of a node that has prepared for one run, and asks the seeds itself what comes next.</summary>
internal sealed class SingleRunGate : RunGate
{
    /// <param name="part">Null admits nothing.</param>
    public SingleRunGate(SiteRun? part) => Part = part;

    public override Task<bool> AdmitsAsync(Uri seed, WelcomeTerms terms, CancellationToken cancellation) =>
        Task.FromResult(Part is { IsAccepted: true } part && terms.Description == part.DescriptionDigest);

    public override Task WaitAsync(CancellationToken cancellation)
    {
        Close();
        return Task.Delay(Timeout.Infinite, cancellation);
    }
}
