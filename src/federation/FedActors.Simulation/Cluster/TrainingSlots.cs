namespace FedActors.Simulation.Cluster;

/// <summary>
/// The training slots of one site process: the <see cref="FairQueue{T}"/> that real nodes use, driven in virtual time.
/// </summary>
internal sealed class TrainingSlots(SiteProcess process, EventLoop loop, int slots) : ClockTimer(loop.Time)
{
    private readonly FairQueue<SiteTraining> _queue = new(slots);

    private TimeSpan Now => TimeSpan.FromMicroseconds(loop.Microseconds);

    public void Add(SiteTraining training)
    {
        _queue.Add(training.Client.Run.Name, training, Now);
        StartNext();
    }

    public void Remove(SiteTraining training, bool hadSlot)
    {
        if (hadSlot)
        {
            _queue.Finish(training.Client.Run.Name, training.Elapsed, Now);
        }
        else
        {
            _queue.Remove(training);
        }

        StartNext();
    }

    /// <summary>Called when a slot's reservation expires.</summary>
    protected override void Ring() => StartNext();

    private void StartNext()
    {
        Cancel();
        if (!process.IsAlive)
        {
            return;
        }

        while (_queue.TryStart(Now, out SiteTraining? training))
        {
            training.Begin();
        }

        if (_queue.ReservedUntil is { } until)
        {
            // Virtual time has microsecond resolution, and the timer must not fire early.
            Set(until - Now + TimeSpan.FromMicroseconds(1));
        }
    }
}
