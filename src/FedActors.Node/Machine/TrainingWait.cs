namespace FedActors.Node.Machine;

/// <summary>Measures how long a session's training waits for a training slot or a core. Thread-safe.</summary>
/// <param name="hasProcesses">Whether child processes do the training.</param>
internal sealed class TrainingWait(bool hasProcesses, TimeProvider time)
{
    // Listing the processes takes longer than a short task.
    private static readonly TimeSpan ListInterval = TimeSpan.FromSeconds(1);

    // The training threads add themselves and their waits, while the actor and the report read them.
    private readonly Lock _gate = new();

    // The counts of each training thread when it began its first task, by its folder.
    private readonly Dictionary<string, ThreadTimes> _threads = [];
    private readonly HashSet<int> _known = [];
    private List<string> _children = [];
    private long? _listedAt, _queuedAt;
    private double _queuedSeconds;

    /// <summary>Returns the same work, whose threads are measured.</summary>
    public ISiteWork Watch(ISiteWork work) => ThreadTimes.AreKept ? new WatchedWork(work, this) : work;

    /// <summary>Counts the time that <paramref name="enter"/> takes to get a training slot.</summary>
    public IDisposable Queue(Func<IDisposable> enter)
    {
        long began = time.GetTimestamp();
        _gate.Read(() => _queuedAt = began);
        try
        {
            return enter();
        }
        finally
        {
            _gate.Read(() => (_queuedSeconds, _queuedAt) = (_queuedSeconds + time.GetElapsedTime(began).TotalSeconds, null));
        }
    }

    /// <summary>Returns a function for the wait from now on. Its result is null if the system does not count waits.</summary>
    public Func<CoreWait?> Begin()
    {
        using Lock.Scope turn = _gate.EnterScope();
        if (!ThreadTimes.AreKept)
        {
            return () => null;
        }

        if (hasProcesses && (_listedAt is not { } listed || time.GetElapsedTime(listed) > ListInterval))
        {
            (_children, _listedAt) = (ThreadTimes.ListDescendants(), time.GetTimestamp());
        }

        Sample before = TakeSample();
        return () => _gate.Read(() => Compare(before, TakeSample()));
    }

    /// <summary>Converts the counts of several threads to the time that they have lost together.</summary>
    internal static double FindLostSeconds(ThreadTimes total, double seconds, int cores)
    {
        if (total.WaitedSeconds <= 0)
        {
            return 0;
        }

        // Threads wait at the same time, and those that outnumber the cores only wait for each other.
        double together = seconds * total.WaitedSeconds / (total.WaitedSeconds + total.RanSeconds);
        return Math.Max(0, Math.Min(Math.Min(total.WaitedSeconds, together), seconds - (total.RanSeconds / cores)));
    }

    private CoreWait Compare(Sample before, Sample now)
    {
        ThreadTimes total = default;
        foreach ((string thread, ThreadTimes last) in now.Threads)
        {
            if (before.Threads.TryGetValue(thread, out ThreadTimes first) || _threads.TryGetValue(thread, out first))
            {
                total = new ThreadTimes(
                    total.RanSeconds + last.RanSeconds - first.RanSeconds,
                    total.WaitedSeconds + last.WaitedSeconds - first.WaitedSeconds, total.Turns + last.Turns - first.Turns);
            }
        }

        double queued = now.QueuedSeconds - before.QueuedSeconds;
        double seconds = time.GetElapsedTime(before.At, now.At).TotalSeconds - queued;
        double lost = FindLostSeconds(total, seconds, Environment.ProcessorCount);
        return new CoreWait(queued + lost, Math.Min(lost, total.WaitedSeconds / Math.Max(1, total.Turns)));
    }

    private Sample TakeSample()
    {
        Dictionary<string, ThreadTimes> threads = [];
        foreach (string thread in _threads.Keys.Concat(_children))
        {
            if (ThreadTimes.Read(thread) is { } times)
            {
                threads[thread] = times;
            }
        }

        double queued = _queuedSeconds + (_queuedAt is { } since ? time.GetElapsedTime(since).TotalSeconds : 0);
        return new Sample(time.GetTimestamp(), queued, threads);
    }

    private void AddOwnThread()
    {
        using Lock.Scope turn = _gate.EnterScope();
        if (_known.Add(Environment.CurrentManagedThreadId) && ThreadTimes.FindOwnThread() is var thread
            && ThreadTimes.Read(thread) is { } times)
        {
            _threads[thread] = times;
        }
    }

    private sealed record Sample(long At, double QueuedSeconds, Dictionary<string, ThreadTimes> Threads);

    private sealed class WatchedWork(ISiteWork work, TrainingWait wait) : ISiteWork
    {
        public LocalUpdate Run(TrainingTask task, ModelVector model, CancellationToken cancellation)
        {
            wait.AddOwnThread();
            return work.Run(task, model, cancellation);
        }

        public void Settle(RoundNumber round) => work.Settle(round);
    }
}
