namespace FedActors.Sites.Exit;

/// <summary>Allows a session to start only for a run that the site has accepted.</summary>
internal abstract class RunGate : ISessionGate
{
    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The run of the current session; null before the first session.</summary>
    public SiteRun? Part { get; protected set; }

    /// <summary>
    /// Completes when the node must prepare its task again, because another run has started or the site no longer accepts this
    /// run.
    /// </summary>
    public Task Closed => _closed.Task;

    public abstract Task<bool> AdmitsAsync(Uri seed, WelcomeTerms terms, CancellationToken cancellation);

    public abstract Task WaitAsync(CancellationToken cancellation);

    protected void Close() => _closed.TrySetResult();
}

/// <summary>The session gate of a node that has prepared for one run and polls the seed nodes for the next step.</summary>
internal sealed class SingleRunGate : RunGate
{
    public SingleRunGate(SiteRun part) => Part = part;

    public override Task<bool> AdmitsAsync(Uri seed, WelcomeTerms terms, CancellationToken cancellation) =>
        Task.FromResult(Part is { IsAccepted: true } part && terms.Description == part.DescriptionDigest);

    public override Task WaitAsync(CancellationToken cancellation)
    {
        Close();
        return Task.Delay(Timeout.Infinite, cancellation);
    }
}
