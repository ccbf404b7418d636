namespace FedActors.Core.Runs;

/// <summary>
/// In which attempt each member was asked last. It is busy until its work for that one is over; an answer for an earlier one does
/// not free it.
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
    /// A member says that it is at work for an earlier attempt, which an aggregator before this one may have asked it for.
    /// </summary>
    /// <returns>False where it was asked for something else since: its greeting and that task have passed each other.</returns>
    public bool Resume(ClientId client, TaskKey working)
    {
        if (_last.TryGetValue(client, out (RoundNumber, int) asked) && asked.CompareTo((working.Round, working.Attempt)) > 0)
        {
            return false;
        }

        _last[client] = (working.Round, working.Attempt);
        return true;
    }

    /// <summary>That task has its answer.</summary>
    public void Free(ClientId client, TaskKey done)
    {
        if (_last.TryGetValue(client, out (RoundNumber, int) asked) && asked == (done.Round, done.Attempt))
        {
            roster.SetBusy(client, false);
        }
    }

    /// <summary>Updates of that attempt are refused from now on.</summary>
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
