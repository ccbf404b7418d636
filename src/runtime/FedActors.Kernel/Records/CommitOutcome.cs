namespace FedActors.Core.Rounds;

/// <summary>The result of appending a record to the journal.</summary>
internal enum CommitOutcome
{
    /// <summary>The record is durable. This is also the result if an identical record was already stored.</summary>
    Committed,

    /// <summary>
    /// The lease is held at a newer epoch, or a different record exists for this round. This aggregator must step down.
    /// </summary>
    Fenced,

    /// <summary>The record may or may not be durable. Appending the record again is safe and resolves the outcome.</summary>
    Unknown,
}
