namespace FedActors.Export.Receivers;

/// <summary>How long sites take for their tasks, from a run's events. Used by one thread at a time.</summary>
internal sealed class TaskClock
{
    private const int AskedMax = 1 << 17;

    private readonly Dictionary<TaskKey, Instant> _asked = [];

    /// <summary>Another run begins.</summary>
    public void Clear() => _asked.Clear();

    /// <summary>Something happened.</summary>
    /// <returns>How long the site had a task whose slot has ended with this event; null for other events.</returns>
    public TimeSpan? Hear(Instant now, RunEvent happened)
    {
        switch (happened)
        {
            case RunEvent.RoundStarted started: Ask(started.Plan, 0, now); break;
            case RunEvent.ClientsInvited invited: Ask(invited.Plan, invited.FirstSlot, now); break;
            case RunEvent.ClientAsked asked: _asked[asked.Key] = now; break;
            case RunEvent.SlotEnded ended when _asked.Remove(ended.Key, out Instant since): return now - since;
        }

        return null;
    }

    private void Ask(RoundPlan plan, int firstSlot, Instant now)
    {
        if (_asked.Count > AskedMax)
        {
            // What an attempt has left that was given up without a word.
            _asked.Clear();
        }

        for (int slot = firstSlot; slot < plan.Slots.Count; slot++)
        {
            _asked[plan.KeyOf(slot)] = now;
        }
    }
}
