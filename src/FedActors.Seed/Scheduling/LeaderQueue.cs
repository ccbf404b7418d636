namespace FedActors.Seed.Scheduling;

/// <summary>Runs a leader's store work in order on one thread, and polls between the work. It ends with the term.</summary>
internal sealed class LeaderQueue(LeaderTerm term)
{
    // Operators can also send commands to standby seed nodes, which only write them to the store.
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private readonly BlockingCollection<Action> _work = [];
    private bool _isPollDue;

    /// <summary>Queues work. If the store fails, the work is repeated until it succeeds, so it must be idempotent.</summary>
    public void Post(Action work) => _work.Add(work);

    /// <summary>Runs work once, after the queued work, and waits for its result.</summary>
    public T Ask<T>(Func<T> work)
    {
        var task = new Task<T>(work);
        Post(task.RunSynchronously);
        try
        {
            return task.WaitAsync(term.Over).GetAwaiter().GetResult();
        }
        catch (OperationCanceledException)
        {
            throw new IOException("this seed node is no longer the leader.");
        }
    }

    public void PollNow()
    {
        if (!Interlocked.Exchange(ref _isPollDue, true))
        {
            Post(() => { });
        }
    }

    /// <param name="trouble">Receives the reason why the store rejects work, and null when it accepts work again.</param>
    /// <exception cref="OperationCanceledException">The term is over.</exception>
    public void Run(Action poll, Action<string?> trouble)
    {
        for (long polled = TimeProvider.System.GetTimestamp(); ;)
        {
            if (_work.TryTake(out Action? work, (int)PollInterval.TotalMilliseconds, term.Over))
            {
                Repeat(work, trouble);
            }

            if ((_work.Count == 0 && Interlocked.Exchange(ref _isPollDue, false)) || work is null
                || TimeProvider.System.GetElapsedTime(polled) >= PollInterval)
            {
                Repeat(poll, trouble);
                polled = TimeProvider.System.GetTimestamp();
            }
        }
    }

    private void Repeat(Action work, Action<string?> trouble)
    {
        for (; ; term.Over.WaitHandle.WaitOne(PollInterval))
        {
            term.Over.ThrowIfCancellationRequested();
            try
            {
                work();
                trouble(null);
                return;
            }
            catch (IOException error)
            {
                trouble(error.Message);
            }
        }
    }
}
