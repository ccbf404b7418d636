namespace FedActors.Node.Training;

/// <summary>
/// The training slots that all of a node's runs share. A task's thread blocks here until the <see cref="FairQueue{T}"/> grants
/// it a slot. Thread-safe.
/// </summary>
internal sealed class TrainingQueue(int slots, TimeProvider time)
{
    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(5);

    private readonly FairQueue<Turn> _queue = new(slots);
    private readonly long _began = time.GetTimestamp();

    private TimeSpan Now => time.GetElapsedTime(_began);

    /// <summary>Waits for a training slot. The slot is held until the returned object is disposed.</summary>
    /// <param name="waitsLong">Called once if the wait is long enough to be logged.</param>
    /// <exception cref="OperationCanceledException">The task was cancelled while it waited.</exception>
    public IDisposable Enter(string lane, Action waitsLong, CancellationToken cancellation)
    {
        var turn = new Turn(this, lane);
        lock (_queue)
        {
            _queue.Add(lane, turn, Now);
            StartTurns();
            if (turn.StartedAt is not null)
            {
                return turn;
            }
        }

        using CancellationTokenRegistration waking = cancellation.Register(Wake);
        if (!Wait(turn, Now + LongWait, cancellation))
        {
            waitsLong();
            Wait(turn, until: null, cancellation);
        }

        return turn;
    }

    /// <summary>Removes the scheduling state of a run that has ended.</summary>
    public void Forget(string lane)
    {
        lock (_queue)
        {
            _queue.Forget(lane);
            StartTurns();
        }
    }

    /// <returns>False if no slot was granted by the deadline.</returns>
    private bool Wait(Turn turn, TimeSpan? until, CancellationToken cancellation)
    {
        lock (_queue)
        {
            for (; turn.StartedAt is null && !(Now >= until); StartTurns())
            {
                if (cancellation.IsCancellationRequested)
                {
                    _queue.Remove(turn);
                    StartTurns();
                    throw new OperationCanceledException(cancellation);
                }

                TimeSpan? left = (_queue.ReservedUntil ?? until) - Now;
                Monitor.Wait(_queue, left is { } wait ? (int)Math.Max(0, wait.TotalMilliseconds) + 1 : Timeout.Infinite);
            }

            return turn.StartedAt is not null;
        }
    }

    private void Wake()
    {
        lock (_queue)
        {
            Monitor.PulseAll(_queue);
        }
    }

    /// <summary>
    /// Grants free slots to waiting tasks. The caller must hold the lock. Waiting threads are also woken if their timeout has
    /// changed.
    /// </summary>
    private void StartTurns()
    {
        (TimeSpan? reserved, bool hasStarted) = (_queue.ReservedUntil, false);
        while (_queue.TryStart(Now, out Turn? next))
        {
            (next.StartedAt, hasStarted) = (Now, true);
        }

        if (hasStarted || reserved != _queue.ReservedUntil)
        {
            Monitor.PulseAll(_queue);
        }
    }

    private sealed class Turn(TrainingQueue owner, string lane) : IDisposable
    {
        public TimeSpan? StartedAt { get; set; }

        public void Dispose()
        {
            lock (owner._queue)
            {
                owner._queue.Finish(lane, owner.Now - StartedAt!.Value, owner.Now);
                owner.StartTurns();
            }
        }
    }
}
