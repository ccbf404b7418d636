namespace FedActors.Simulation.Engine;

/// <summary>
/// One machine's monotonic clock, which drives its timers. It has an arbitrary origin and its own rate, and may jump forward,
/// as after a suspension.
/// </summary>
internal sealed class DriftingTime
{
    private readonly List<ClockTimer>? _timers;
    private long _anchor;
    private long _anchorOwn;
    private double _rate;

    /// <summary>Creates the simulation's reference clock. It never drifts, so it need not track its timers.</summary>
    public DriftingTime(EventLoop loop) => (Loop, _rate) = (loop, 1);

    /// <summary>
    /// Creates a clock that is ahead of the simulation's reference clock by the offset and runs at the given rate.
    /// </summary>
    public DriftingTime(EventLoop loop, TimeSpan offset, double rate)
    {
        (Loop, _timers, _rate) = (loop, [], rate);
        (_anchor, _anchorOwn) = (loop.Microseconds, loop.Microseconds + (offset.Ticks / TimeSpan.TicksPerMicrosecond));
    }

    public EventLoop Loop { get; }

    public long Microseconds => _anchorOwn + (_rate == 1 ? Loop.Microseconds - _anchor : (long)((Loop.Microseconds - _anchor) * _rate));

    public Instant Now => new(Microseconds);

    /// <summary>The clock's rate relative to the simulation's reference clock.</summary>
    public double Rate
    {
        get => _rate;
        set => SetAnchor(Microseconds, value);
    }

    /// <summary>
    /// Moves the clock by the given amount, so that any timers in the skipped interval become due. Only a clock without timers
    /// may move backwards.
    /// </summary>
    public void Jump(TimeSpan forward) => SetAnchor(Microseconds + (forward.Ticks / TimeSpan.TicksPerMicrosecond), _rate);

    /// <summary>Converts a time on this clock to the simulation's reference time.</summary>
    public long WorldTimeOf(long own)
    {
        double left = (own - _anchorOwn) / _rate;
        return left > long.MaxValue / 4 ? long.MaxValue / 4 : _anchor + (_rate == 1 ? own - _anchorOwn : (long)Math.Ceiling(left));
    }

    public void Enter(ClockTimer timer) => _timers?.Add(timer);

    public void Leave(ClockTimer timer) => _timers?.Remove(timer);

    private void SetAnchor(long own, double newRate)
    {
        Invariant.Require(_timers is not null);
        (_anchor, _anchorOwn, _rate) = (Loop.Microseconds, own, newRate);
        foreach (ClockTimer timer in _timers)
        {
            timer.Schedule();
        }
    }
}
