namespace FedActors.Simulation.Chaos;

/// <summary>
/// Schedules the timers with which nodes repeat themselves. A run can wait for the rest of a simulation, so these timers are
/// held back while nothing changes, and resume with the next change.
/// </summary>
internal sealed class PollTimers(LifecycleCluster cluster)
{
    // Longer than a node needs to notice a change and to report what follows from it: a long poll, a head start and a review.
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(4);

    private readonly List<(TimeSpan Delay, Action Action)> _held = [];
    private Instant _changedAt;

    public void After(TimeSpan delay, Action action)
    {
        if (cluster.Now - _changedAt < SettleTime)
        {
            cluster.After(delay, action);
            return;
        }

        _held.Add((delay, action));
    }

    public void NoteChange()
    {
        _changedAt = cluster.Now;
        foreach ((TimeSpan delay, Action action) in _held)
        {
            cluster.Within(delay.TotalSeconds, action);
        }

        _held.Clear();
    }
}
