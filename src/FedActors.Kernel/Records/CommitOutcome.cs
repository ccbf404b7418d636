namespace FedActors.Core.Rounds;

/// <summary>The journal's answer to an append.</summary>
public enum CommitOutcome
{
    /// <summary>The record is durable. This includes the case in which the same record was already stored.</summary>
    Committed,

    /// <summary>
    /// A newer epoch holds the lease, or a different record exists for this round. This aggregator must step down.
    /// </summary>
    Fenced,

    /// <summary>It is unknown whether the record is durable. Appending it again is safe and resolves the outcome.</summary>
    Unknown,
}
