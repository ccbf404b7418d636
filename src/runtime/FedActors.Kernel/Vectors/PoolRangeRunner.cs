using System.Runtime.ExceptionServices;

namespace FedActors.Core.Vectors;

/// <summary>Runs parts on the calling thread and on any free thread-pool threads.</summary>
/// <remarks>
/// The caller also runs parts, so a call completes even if the pool has no free thread. A concurrent or nested call runs
/// entirely on its calling thread, which prevents deadlock.
/// </remarks>
internal sealed class PoolRangeRunner : IRangeRunner, IThreadPoolWorkItem
{
    private readonly ManualResetEventSlim _ended = new();
    private readonly Lock _failures = new();
    private Action<int>? _body;
    private Exception? _failure;
    private int _failedPart;
    private int _busy, _unclaimed, _unfinished, _helpersQueued;

    /// <summary>Creates a runner with the given degree of parallelism.</summary>
    /// <param name="width">The number of threads that work concurrently, including the caller's; at least 1.</param>
    public PoolRangeRunner(int width)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(width);
        Width = width;
    }

    public int Width { get; }

    public void Run(int parts, Action<int> body)
    {
        if (parts <= 1 || Width == 1 || Interlocked.CompareExchange(ref _busy, 1, 0) != 0)
        {
            InlineRangeRunner.Instance.Run(parts, body);
            return;
        }

        Exception? failure;
        try
        {
            _ended.Reset();
            (_body, _failure, _unfinished) = (body, null, parts);
            Volatile.Write(ref _unclaimed, parts);
            QueueHelpers(Math.Min(parts, Width) - 1);
            WorkWhileThereAreParts();
            _ended.Wait();
            (failure, _failure, _body) = (_failure, null, null);
        }
        finally
        {
            Volatile.Write(ref _busy, 0);
        }

        if (failure is not null)
        {
            ExceptionDispatchInfo.Throw(failure);
        }
    }

    void IThreadPoolWorkItem.Execute()
    {
        Interlocked.Decrement(ref _helpersQueued);
        WorkWhileThereAreParts();
    }

    private void QueueHelpers(int wanted)
    {
        // Work items that are still queued from an earlier call will pick up this call's parts too, so at most Width - 1 items
        // are ever queued in the pool.
        while (Volatile.Read(ref _helpersQueued) < wanted)
        {
            Interlocked.Increment(ref _helpersQueued);
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    private void WorkWhileThereAreParts()
    {
        while (TryClaim(out int part))
        {
            // A call to Run cannot return while one of its parts is claimed, so the delegate read here belongs to the same call
            // as the claimed part.
            try
            {
                _body!(part);
            }
            catch (Exception exception)
            {
                KeepLowest(part, exception);
            }

            if (Interlocked.Decrement(ref _unfinished) == 0)
            {
                _ended.Set();
            }
        }
    }

    private bool TryClaim(out int part)
    {
        while (true)
        {
            int unclaimed = Volatile.Read(ref _unclaimed);
            part = unclaimed - 1;
            if (unclaimed == 0)
            {
                return false;
            }

            if (Interlocked.CompareExchange(ref _unclaimed, part, unclaimed) == unclaimed)
            {
                return true;
            }
        }
    }

    private void KeepLowest(int part, Exception exception)
    {
        lock (_failures)
        {
            if (_failure is null || part < _failedPart)
            {
                (_failure, _failedPart) = (exception, part);
            }
        }
    }
}

/// <summary>Runs all parts one after another on the calling thread.</summary>
internal sealed class InlineRangeRunner : IRangeRunner
{
    private InlineRangeRunner()
    {
    }

    public static InlineRangeRunner Instance { get; } = new();

    public int Width => 1;

    public void Run(int parts, Action<int> body)
    {
        Exception? first = null;
        for (int part = 0; part < parts; part++)
        {
            try
            {
                body(part);
            }
            catch (Exception exception)
            {
                // Keep running the remaining parts after a failure, as a multi-threaded runner would.
                first ??= exception;
            }
        }

        if (first is not null)
        {
            ExceptionDispatchInfo.Throw(first);
        }
    }
}
