namespace FedActors.Simulation.Engine;

/// <summary>
/// Runs pure functions on real threads. The number of threads affects only the wall-clock time. A training job is started at
/// its virtual start time, and the event loop blocks on the result only when the simulation needs it.
/// </summary>
internal sealed class ParallelJobs : IDisposable
{
    private readonly BlockingCollection<Job> _waiting = [];
    private readonly Job?[] _running;
    private readonly Thread[] _threads;
    private volatile bool _isOver;

    /// <param name="threads">The number of concurrent jobs, including the loop's own thread; at least 1.</param>
    public ParallelJobs(int threads)
    {
        _running = new Job?[threads - 1];
        _threads = [.. _running.Select((_, place) => new Thread(() => Work(place)) { IsBackground = true, Name = $"training-{place + 1}" })];
        Array.ForEach(_threads, thread => thread.Start());
    }

    public Job<TResult> Start<TResult>(Func<CancellationToken, TResult> work)
    {
        var job = new Job<TResult>(work);
        if (_threads.Length > 0)
        {
            _waiting.Add(job);
        }

        return job;
    }

    public void Dispose()
    {
        _waiting.CompleteAdding();
        _isOver = true;
        Interlocked.MemoryBarrier();
        Array.ForEach(_running, job => job?.Cancel());
        Array.ForEach(_threads, thread => thread.Join());
    }

    private void Work(int place)
    {
        foreach (Job job in _waiting.GetConsumingEnumerable())
        {
            // Publish the job before checking the shutdown flag, so that either this thread sees the shutdown or Dispose
            // cancels the job.
            Interlocked.Exchange(ref _running[place], job);
            if (_isOver)
            {
                return;
            }

            job.Run();
        }
    }

    internal abstract class Job
    {
        private readonly CancellationTokenSource _cancellation = new();

        protected CancellationToken Cancellation => _cancellation.Token;

        /// <summary>Cancels the job when its result is no longer needed.</summary>
        public void Cancel() => _cancellation.Cancel();

        internal abstract void Run();
    }

    internal sealed class Job<TResult> : Job
    {
        private readonly Lazy<(TResult? Result, Exception? Error)> _outcome;

        public Job(Func<CancellationToken, TResult> work) => _outcome = new(() =>
        {
            try
            {
                return (work(Cancellation), null);
            }
            catch (Exception error) when (error is not OutOfMemoryException)
            {
                // Save the exception for the loop's thread, because only that thread may end the run.
                return (default, error);
            }
        });

        /// <summary>
        /// Returns the job's result. The job runs on the calling thread unless another thread has already started it.
        /// </summary>
        /// <exception cref="InvariantBrokenException">
        /// The job threw an exception. Trainers must return a failure instead of throwing.
        /// </exception>
        public TResult Wait() => _outcome.Value is { Error: { } error }
            ? throw new InvariantBrokenException($"A job threw {error.GetType().Name}: {error.Message}\n{error.StackTrace}")
            : _outcome.Value.Result!;

        internal override void Run() => _ = _outcome.Value;
    }
}
