namespace FedActors.Simulation.Network;

/// <summary>The queues of the sites' links, in which control messages wait behind bulk data.</summary>
internal sealed class LinkQueues(EventLoop loop)
{
    // When the data in each queue will have passed, in microseconds.
    private readonly Dictionary<(int Centre, LinkDirection Direction), long> _transfers = [];
    private readonly Dictionary<int, long> _bursts = [];

    /// <summary>Notes that the site's own transfer fills one direction from now on. Zero ends the transfer.</summary>
    public void Transfer(int centre, LinkDirection direction, TimeSpan duration) =>
        _transfers[(centre, direction)] = In(duration);

    /// <summary>Puts a burst of other traffic ahead of everything that the site sends or receives from now on.</summary>
    public void Congest(int centre, TimeSpan duration) =>
        _bursts[centre] = Math.Max(_bursts.GetValueOrDefault(centre), In(duration));

    public void Clear() => _bursts.Clear();

    /// <summary>Returns how long something that is sent now waits.</summary>
    /// <param name="depth">How much of a transfer the queue holds at a time.</param>
    public TimeSpan Wait(int centre, LinkDirection direction, TimeSpan depth) => TimeSpan.FromMicroseconds(Math.Max(0,
        Math.Max(_bursts.GetValueOrDefault(centre), Math.Min(_transfers.GetValueOrDefault((centre, direction)), In(depth)))
        - loop.Microseconds));

    private long In(TimeSpan duration) => loop.Microseconds + (duration.Ticks / TimeSpan.TicksPerMicrosecond);
}
