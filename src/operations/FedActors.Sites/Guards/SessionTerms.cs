namespace FedActors.Sites.Guards;

/// <summary>What the site's guard must know of a session, beyond its <see cref="SessionPlan"/>.</summary>
/// <param name="Gate">Decides which run the session may join.</param>
internal sealed record SessionTerms(RunGate Gate)
{
    /// <summary>Describes the updates if they are sums of statistics; null for training.</summary>
    public SumRelease? Sum { get; init; }

    /// <summary>Whether the leader waits to hear that the site has evaluated the run's model.</summary>
    public bool ReportsEvaluation { get; init; }

    /// <summary>Null if the site's own trainer is used.</summary>
    public IRunningCode? Code { get; init; }
}

/// <summary>The code that a run has brought, while it trains.</summary>
internal interface IRunningCode
{
    Task<NodeTask> StartAsync(NodeOptions options);

    /// <summary>Called when the run has ended, before the last evaluation.</summary>
    void OnRunEnded();

    /// <summary>Replaces a refusal that could quote the code's own words.</summary>
    RunRefusal Conceal(RunRefusal misfit);
}
