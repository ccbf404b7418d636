namespace FedActors.Export.Receivers;

/// <summary>Measures the duration of each site's tasks from a run's events. Not thread-safe.</summary>
internal sealed class TaskClock
{
    private const int AskedMax = 1 << 17;

    private readonly Dictionary<TaskKey, Instant> _asked = [];

    /// <summary>Resets the clock for a new run.</summary>
    public void Clear() => _asked.Clear();

    /// <summary>Processes an event.</summary>
    /// <returns>The duration of the task that this event ends, or null if the event ends no task.</returns>
    public TimeSpan? Hear(Instant now, RunEvent happened)
    {
        switch (happened)
        {
            case RunEvent.RoundStarted started: Ask(started.Plan, 0, now); break;
            case RunEvent.ClientsInvited invited: Ask(invited.Plan, invited.FirstSlot, now); break;
            case RunEvent.ClientAsked asked: _asked[asked.Key] = now; break;
            case RunEvent.Postponed moved: Postpone(moved.Delay, now); break;
            case RunEvent.SlotEnded ended when _asked.Remove(ended.Key, out Instant since): return now - since;
        }

        return null;
    }

    /// <summary>A standstill of the seed node is no part of a site's task.</summary>
    private void Postpone(TimeSpan delay, Instant now)
    {
        foreach ((TaskKey key, Instant since) in _asked.ToArray())
        {
            _asked[key] = since + delay < now ? since + delay : now;
        }
    }

    private void Ask(RoundPlan plan, int firstSlot, Instant now)
    {
        if (_asked.Count > AskedMax)
        {
            // Discard the start times of tasks whose attempt was abandoned without an event.
            _asked.Clear();
        }

        for (int slot = firstSlot; slot < plan.Slots.Count; slot++)
        {
            _asked[plan.KeyOf(slot)] = now;
        }
    }
}
