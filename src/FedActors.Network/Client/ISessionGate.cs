namespace FedActors.Network.Client;

/// <summary>
/// Decides whether a node stays in a new session. The decision is made when the node has sent only its first frame.
/// </summary>
internal interface ISessionGate
{
    /// <summary>Whether the site has accepted the run that the seed node leads.</summary>
    Task<bool> AdmitsAsync(Uri seed, WelcomeTerms terms, CancellationToken cancellation);

    /// <summary>Completes when the node should reconnect after the gate has rejected a run.</summary>
    Task WaitAsync(CancellationToken cancellation);
}
