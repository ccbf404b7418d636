namespace FedActors.Core.Rounds;

/// <summary>The phase of an attempt at a round.</summary>
internal enum RoundPhase
{
    /// <summary>Clients are training, and updates are accepted.</summary>
    Collecting,

    /// <summary>
    /// No more updates are accepted. The round is waiting until the accepted updates have been added to the sum.
    /// </summary>
    Draining,

    /// <summary>The remaining clients sign the survivor list and reveal the secret shares that unmask the sum.</summary>
    Unmasking,

    /// <summary>
    /// The aggregator is waiting for the store: either to record the privacy cost before noise is drawn, or to confirm its
    /// leadership before the sum is unmasked.
    /// </summary>
    Charging,

    /// <summary>The next model is being computed.</summary>
    Closing,

    /// <summary>The record is being appended to the journal.</summary>
    Committing,

    /// <summary>The record is durable.</summary>
    Committed,

    /// <summary>The attempt failed, and none of its results count.</summary>
    Failed,

    /// <summary>The journal refused the record because the lease is held at a newer epoch.</summary>
    Fenced,
}

internal static class RoundPhases
{
    /// <summary>Whether the round may still be waiting for clients in the given phase.</summary>
    public static bool AwaitsClients(this RoundPhase phase) =>
        phase is RoundPhase.Collecting or RoundPhase.Draining or RoundPhase.Unmasking;
}
