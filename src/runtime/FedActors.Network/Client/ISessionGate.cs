namespace FedActors.Network.Client;

/// <summary>
/// Decides whether a node continues with a new session. The decision is made before the node sends anything other than its
/// first frame.
/// </summary>
internal interface ISessionGate
{
    /// <summary>Whether the site has accepted the run that the seed node leads.</summary>
    Task<bool> AdmitsAsync(Uri seed, WelcomeTerms terms, CancellationToken cancellation);

    /// <summary>Completes when the node should reconnect after the gate has rejected a run.</summary>
    Task WaitAsync(CancellationToken cancellation);
}
