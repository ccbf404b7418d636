namespace FedActors.Core.Rounds;

/// <summary>How to handle an update that arrives after its round has closed. The sender is answered in both cases.</summary>
public enum LateUpdatePolicy
{
    /// <summary>The update is refused, and the straggler's task is cancelled as soon as its round closes.</summary>
    Refuse,

    /// <summary>
    /// The update is counted in the round that is open when it arrives, at a weight discounted by its staleness.
    /// </summary>
    Carry,
}
