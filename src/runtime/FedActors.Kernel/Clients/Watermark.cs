namespace FedActors.Core.Clients;

/// <summary>Tells a reader how much of a buffer another thread has written. Thread-safe.</summary>
internal sealed class Watermark
{
    private readonly Lock _lock = new();
    private TaskCompletionSource? _changed;
    private long _level;
    private bool _isClosed;

    /// <summary>Raises the level, unless the watermark is closed.</summary>
    public void Raise(long level) => Change(level, closes: false);

    /// <summary>Fixes the level for good.</summary>
    public void Close() => Change(0, closes: true);

    /// <summary>Waits for a level. Returns false if the watermark was closed below it.</summary>
    public async ValueTask<bool> ReachAsync(long level, CancellationToken cancellation)
    {
        while (true)
        {
            Task changed;
            lock (_lock)
            {
                if (_level >= level || _isClosed)
                {
                    return _level >= level;
                }

                changed = (_changed ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            }

            await changed.WaitAsync(cancellation);
        }
    }

    private void Change(long level, bool closes)
    {
        lock (_lock)
        {
            (_level, _isClosed) = (_isClosed ? _level : Math.Max(_level, level), _isClosed || closes);
            _changed?.SetResult();
            _changed = null;
        }
    }
}
