namespace FedActors.Simulation.Engine;

/// <summary>
/// A one-shot timer on one machine's clock. The timer is reset far more often than it fires, so a reset does not remove the old
/// event from the event queue. Instead, when the old event occurs, the timer checks whether its due time has actually been
/// reached.
/// </summary>
internal abstract class ClockTimer(DriftingTime time) : LoopEvent
{
    private long _dueByClock;
    private LoopMoment _due;
    private LoopMoment _looksAt;
    private bool _willLook;

    public bool IsSet { get; private set; }

    /// <summary>
    /// Sets the timer to fire after the delay, measured on its machine's clock, replacing any earlier due time.
    /// </summary>
    public void Set(TimeSpan due)
    {
        Cancel();
        IsSet = true;
        _dueByClock = time.Microseconds + (due.Ticks / TimeSpan.TicksPerMicrosecond);
        time.Enter(this);
        Schedule();
    }

    public void Cancel()
    {
        if (IsSet)
        {
            IsSet = false;
            time.Leave(this);
        }
    }

    /// <summary>
    /// Converts the due time to the simulation's reference time and schedules a check for that time. The result of the
    /// conversion changes if the clock drifts or jumps.
    /// </summary>
    public void Schedule()
    {
        _due = time.Loop.MomentAt(time.WorldTimeOf(_dueByClock));
        if (!_willLook || _due.IsBefore(_looksAt))
        {
            LookAtDue();
        }
    }

    public override void Occur()
    {
        if (!_willLook || time.Loop.Present != _looksAt)
        {
            // This event is stale: the timer has since been set to an earlier time, and was checked at that time.
            return;
        }

        _willLook = false;
        if (IsSet && _due == _looksAt)
        {
            Cancel();
            Ring();
        }
        else if (IsSet)
        {
            LookAtDue();
        }
    }

    protected abstract void Ring();

    private void LookAtDue()
    {
        (_looksAt, _willLook) = (_due, true);
        time.Loop.At(_due, this);
    }
}
