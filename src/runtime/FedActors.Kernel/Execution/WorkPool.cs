namespace FedActors.Core.Execution;

/// <summary>
/// A pool with a fixed number of dedicated threads for long-running work, so that such work cannot starve the actors.
/// </summary>
internal sealed class WorkPool : IWorkPool, IDisposable
{
    private readonly Queue<IWorkItem> _waiting = new();
    private readonly int _threadsMax;
    private readonly int _waitingMax;
    private readonly WorkOverflow _overflow;
    private readonly Action<Thread> _start;
    private int _threads;
    private int _resting;
    private bool _closed;

    /// <summary>Creates a pool of at most <paramref name="threadsMax"/> threads, each started when first needed.</summary>
    /// <param name="threadsMax">The maximum number of concurrently running items; at least 1.</param>
    /// <param name="waitingMax">The maximum number of queued items; at least 1.</param>
    /// <param name="overflow">How to handle a new item when the queue is full.</param>
    public WorkPool(int threadsMax, int waitingMax = 1024, WorkOverflow overflow = WorkOverflow.Reject)
        : this(threadsMax, waitingMax, overflow, thread => thread.Start())
    {
    }

    internal WorkPool(int threadsMax, int waitingMax, WorkOverflow overflow, Action<Thread> start)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(threadsMax, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(waitingMax, 1);
        (_threadsMax, _waitingMax, _overflow, _start) = (threadsMax, waitingMax, overflow, start);
    }

    public void Queue(IWorkItem item)
    {
        ArgumentNullException.ThrowIfNull(item);
        IWorkItem? discarded = null;
        lock (_waiting)
        {
            if (_closed || (_waiting.Count >= _waitingMax && _overflow == WorkOverflow.Reject))
                discarded = item;
            else
                discarded = Enqueue(item);
        }

        discarded?.Discard();
    }

    /// <summary>Discards queued items and lets each thread exit after its current item. Does not wait for the threads.</summary>
    public void Dispose()
    {
        IWorkItem[] left;
        lock (_waiting)
        {
            _closed = true;
            left = [.. _waiting];
            _waiting.Clear();
            Monitor.PulseAll(_waiting);
        }

        foreach (var item in left)
            item.Discard();
    }

    private IWorkItem? Enqueue(IWorkItem item)
    {
        var oldest = _waiting.Count >= _waitingMax ? _waiting.Dequeue() : null;
        _waiting.Enqueue(item);
        if (_waiting.Count <= _resting)
            Monitor.Pulse(_waiting);
        else if (_threads < _threadsMax && !TryStart() && _threads == 0)
            return _waiting.Dequeue();
        return oldest;
    }

    /// <summary>
    /// Tries to start a thread. If that fails, the existing threads do the work. If the pool has no threads, the item is
    /// rejected and the caller may retry.
    /// </summary>
    private bool TryStart()
    {
        try
        {
            _start(new Thread(Work) { IsBackground = true, Name = $"work-{_threads + 1}" });
            _threads++;
            return true;
        }
        catch (Exception error) when (error is OutOfMemoryException or ThreadStartException)
        {
            return false;
        }
    }

    private void Work()
    {
        while (Take() is { } item)
            item.Execute();
    }

    private IWorkItem? Take()
    {
        lock (_waiting)
        {
            while (_waiting.Count == 0 && !_closed)
            {
                _resting++;
                Monitor.Wait(_waiting);
                _resting--;
            }

            return _waiting.TryDequeue(out var item) ? item : null;
        }
    }
}
