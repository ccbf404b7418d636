namespace FedActors.Core.Runs;

/// <summary>
/// Tracks the latest task assigned to each member. A member is busy until that task ends; a reply for a task from an earlier
/// attempt does not free the member.
/// </summary>
internal sealed class Assignments(Roster roster)
{
    private readonly Dictionary<ClientId, (RoundNumber Round, int Attempt)> _last = [];

    public void Ask(ClientId client, RoundNumber round, int attempt)
    {
        roster.SetBusy(client, true);
        _last[client] = (round, attempt);
    }

    /// <summary>
    /// Records that a member is still working on a task from an earlier attempt, which a previous aggregator may have sent.
    /// </summary>
    /// <returns>False if the member was given a newer task while its heartbeat was in transit.</returns>
    public bool Resume(ClientId client, TaskKey working)
    {
        if (_last.TryGetValue(client, out (RoundNumber, int) asked) && asked.CompareTo((working.Round, working.Attempt)) > 0)
        {
            return false;
        }

        _last[client] = (working.Round, working.Attempt);
        return true;
    }

    /// <summary>Marks the member as free if the finished task is the member's latest task.</summary>
    public void Free(ClientId client, TaskKey done)
    {
        if (_last.TryGetValue(client, out (RoundNumber, int) asked) && asked == (done.Round, done.Attempt))
        {
            roster.SetBusy(client, false);
        }
    }

    /// <summary>
    /// Marks the members that took part in an attempt as free, once the attempt's updates are no longer accepted.
    /// </summary>
    public void FreeAll(PastAttempt ended)
    {
        foreach (PlannedSlot slot in ended.Slots)
        {
            if (_last.TryGetValue(slot.Client, out (RoundNumber, int) asked) && asked == (ended.Round, ended.Attempt))
            {
                _last.Remove(slot.Client);
                roster.SetBusy(slot.Client, false);
            }
        }
    }
}
