namespace FedActors.Core.Runs;

/// <summary>
/// Tracks each member's latest assigned attempt. A member is busy until its work for that attempt ends; an answer for an
/// earlier attempt does not free it.
/// </summary>
internal sealed class Assignments(Roster roster)
{
    private readonly Dictionary<ClientId, (RoundNumber Round, int Attempt)> _last = [];

    public void Ask(ClientId client, RoundNumber round, int attempt)
    {
        roster.SetBusy(client, true);
        _last[client] = (round, attempt);
    }

    /// <summary>Records that a member reports working on an earlier attempt, possibly for a previous aggregator.</summary>
    /// <returns>False if the member has since been given a newer task, which crossed with its heartbeat.</returns>
    public bool Resume(ClientId client, TaskKey working)
    {
        if (_last.TryGetValue(client, out (RoundNumber, int) asked) && asked.CompareTo((working.Round, working.Attempt)) > 0)
        {
            return false;
        }

        _last[client] = (working.Round, working.Attempt);
        return true;
    }

    /// <summary>Frees the member if the answered task is its latest one.</summary>
    public void Free(ClientId client, TaskKey done)
    {
        if (_last.TryGetValue(client, out (RoundNumber, int) asked) && asked == (done.Round, done.Attempt))
        {
            roster.SetBusy(client, false);
        }
    }

    /// <summary>Frees the members of an attempt whose updates are no longer accepted.</summary>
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
