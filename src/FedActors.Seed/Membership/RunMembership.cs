namespace FedActors.Seed.Membership;

/// <summary>The last arrival or departure of a site that a run has logged.</summary>
internal sealed record RunMembership(bool IsMember, Instant ChangedAt)
{
    /// <summary>Whether the run is waiting for the member, and will log its return or departure.</summary>
    public bool IsSilent { get; init; }

    public bool HasRunEnded { get; init; }
}
