namespace FedActors.Network.Client;

/// <summary>Decides whether a node stays in a session, before it has sent anything except its first frame.</summary>
internal interface ISessionGate
{
    /// <summary>Whether the site has accepted the run that the seed node leads.</summary>
    Task<bool> AdmitsAsync(Uri seed, WelcomeTerms terms, CancellationToken cancellation);

    /// <summary>Completes when the node should reconnect after a run was not admitted.</summary>
    Task WaitAsync(CancellationToken cancellation);
}
