namespace FedActors.Daemon.Nodes;

/// <summary>What a node offers to the guard and the steps at one address. Thread-safe.</summary>
internal interface IRunHost
{
    NodeLane Lane { get; }

    ILogger Log { get; }

    /// <summary>Whether <c>node.exit-when-run-ends</c> lets the end or failure of this run end the node.</summary>
    bool EndsNode { get; }

    /// <summary>Whether a run had already failed in this process when the node began to follow the address.</summary>
    bool FollowsFailure { get; }

    /// <summary>Cancelled when the node gives the address up.</summary>
    CancellationToken Stopping { get; }

    /// <summary>Asks the site's life cycle whether a run must be reviewed. Returns null if the last review still holds.</summary>
    Task<SiteEffect.Review?> OfferAsync(SiteInput.Offered offer);

    void Tell(SiteInput.At news);

    void Tell(PartInput.RunMissed news);

    /// <summary>Polls the leader during a step, until the result is disposed of.</summary>
    IStepWatch WatchSteps();

    /// <summary>Takes part in a step's rounds until they are over for this site.</summary>
    /// <returns>Null, unless the task must be prepared again for the run's model.</returns>
    Task<ModelRequest?> RunSessionAsync(SessionPlan plan, ISessionGuard guard);
}

internal interface IStepWatch : IDisposable
{
    /// <summary>Completes when the leader has moved on to another step.</summary>
    Task Superseded { get; }
}

/// <param name="Shape">The tensors that the run trains.</param>
/// <param name="FetchesFrom">The run whose initial model has the other tensors; null if the site's own will do.</param>
internal sealed record ModelRequest(ModelShape Shape, string? FetchesFrom);
