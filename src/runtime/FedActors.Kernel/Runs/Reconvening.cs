namespace FedActors.Core.Runs;

/// <summary>
/// After a failover, tracks the wait for the last committed round's cohort to reconnect. Members reconnect within a second or
/// two, each with its finished update. Starting a round with only the first members to reconnect would waste the other members'
/// work.
/// </summary>
/// <param name="Cohort">The last committed round's cohort.</param>
/// <param name="Until">The time at which the run stops waiting for missing members.</param>
internal sealed record Reconvening(IReadOnlyList<ClientId> Cohort, Instant Until)
{
    public Reconvening Postpone(TimeSpan delay) => this with { Until = Until + delay };

    /// <summary>Whether a member is still missing and the wait has not expired.</summary>
    public bool Waits(Roster roster, Instant now)
    {
        if (now >= Until)
        {
            return false;
        }

        foreach (ClientId client in Cohort)
        {
            if (!roster.IsMember(client, roster.IncarnationOf(client)))
            {
                return true;
            }
        }

        return false;
    }
}
