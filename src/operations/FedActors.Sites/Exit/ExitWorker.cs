using System.Runtime.ExceptionServices;

namespace FedActors.Sites.Exit;

/// <summary>
/// Runs a session's steps that wait for the disk, in order, on a thread of its own. The client's actor only queues them.
/// Thread-safe.
/// </summary>
internal sealed class ExitWorker
{
    private readonly Queue<Action> _steps = [];
    private Task? _thread;
    private ExceptionDispatchInfo? _fault;
    private bool _isEnding;

    /// <summary>Queues a step. After <see cref="EndAsync"/>, the session's link is closing, and the step is dropped.</summary>
    public void Queue(Action step)
    {
        lock (_steps)
        {
            if (_isEnding)
            {
                return;
            }

            _steps.Enqueue(step);
            _thread ??= BackgroundWork.OnOwnThread(Work);
            Monitor.Pulse(_steps);
        }
    }

    /// <summary>Rethrows what a step has thrown, once, so that the actor's supervisor handles it.</summary>
    public void ThrowIfFaulted() => Interlocked.Exchange(ref _fault, null)?.Throw();

    /// <summary>Completes when all queued steps have run.</summary>
    public Task EndAsync()
    {
        lock (_steps)
        {
            _isEnding = true;
            Monitor.Pulse(_steps);
            return _thread ?? Task.CompletedTask;
        }
    }

    private void Work()
    {
        while (TakeStep() is { } step)
        {
            try
            {
                step();
            }
            catch (Exception error)
            {
                Volatile.Write(ref _fault, ExceptionDispatchInfo.Capture(error));
            }
        }
    }

    private Action? TakeStep()
    {
        lock (_steps)
        {
            while (_steps.Count == 0 && !_isEnding)
            {
                Monitor.Wait(_steps);
            }

            return _steps.TryDequeue(out Action? step) ? step : null;
        }
    }
}
