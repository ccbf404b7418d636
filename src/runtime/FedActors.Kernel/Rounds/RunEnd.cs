namespace FedActors.Core.Rounds;

/// <summary>How a run ended.</summary>
/// <param name="CommittedRounds">The number of rounds in the journal.</param>
/// <param name="Model">Digest of the last committed global model.</param>
/// <param name="Detail">A human-readable description.</param>
internal sealed record RunEnd(RunEndReason Reason, int CommittedRounds, Sha256Digest Model, string Detail)
{
    /// <summary>Whether the run was cut short after it had committed a round.</summary>
    internal bool IsPartial => Reason.IsCutShort() && CommittedRounds > 0;
}
