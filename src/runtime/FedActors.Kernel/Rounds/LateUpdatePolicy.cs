namespace FedActors.Core.Rounds;

/// <summary>
/// How to handle an update that arrives after its round has closed. The sender receives an answer under either policy.
/// </summary>
internal enum LateUpdatePolicy
{
    /// <summary>The update is refused, and the straggler's task is cancelled as soon as its round closes.</summary>
    Refuse,

    /// <summary>
    /// The update is counted in whichever round is open when it arrives, with its weight discounted for staleness.
    /// </summary>
    Carry,
}
