namespace FedActors.Simulation.Cluster;

/// <summary>Plays a trace's changes after second 0. Only the next one is scheduled, so a long trace costs no events.</summary>
internal sealed class TracePlayer(EventLoop loop, IReadOnlyList<AvailabilityChange> trace, Action<ClientId, bool> setUp)
    : LoopEvent
{
    // Every change keeps this place among simultaneous events, as if all had been scheduled at the start.
    private readonly LoopMoment _start = loop.MomentAt(loop.Microseconds);
    private int _next = trace.TakeWhile(change => change.IsInitial).Count();

    public void Begin() => ScheduleNext();

    /// <summary>Plays all changes of this instant, so that no round begins between them.</summary>
    public override void Occur()
    {
        for (TimeSpan now = trace[_next].At; _next < trace.Count && trace[_next].At == now; _next++)
        {
            setUp(new ClientId(trace[_next].Centre), trace[_next].Up);
        }

        ScheduleNext();
    }

    private void ScheduleNext()
    {
        if (_next < trace.Count)
        {
            long delay = trace[_next].At.Ticks / TimeSpan.TicksPerMicrosecond;
            loop.At(_start with { Microseconds = _start.Microseconds + delay }, this);
        }
    }
}
