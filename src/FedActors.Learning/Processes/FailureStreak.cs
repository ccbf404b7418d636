namespace FedActors.Learning.Processes;

/// <summary>
/// A script with a mistake fails at every task, and for each a process has to start. When that has gone alike ten times in a row before anything was trained, tasks fail at once for a while.
/// </summary>
internal sealed class FailureStreak(TimeProvider time)
{
    private const int FailuresMax = 10;
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private TrainerException? _last;
    private long _lastAt;
    private int _count;
    private bool _isOver;

    /// <summary>Something has been trained: from now on each failure is one of its own.</summary>
    public void End() => Volatile.Write(ref _isOver, true);

    /// <summary>A process has ended at its task.</summary>
    public void Add(TrainerException error)
    {
        lock (_gate)
        {
            if (!ReferenceEquals(error, _last))
            {
                (_count, _last, _lastAt) = (error.Message == _last?.Message ? _count + 1 : 1, error, time.GetTimestamp());
            }
        }
    }

    /// <summary>To be asked before a process is started.</summary>
    /// <exception cref="TrainerException">It would fail like those before it.</exception>
    public void Check()
    {
        lock (_gate)
        {
            if (!Volatile.Read(ref _isOver) && _count >= FailuresMax && time.GetElapsedTime(_lastAt) < Rest)
            {
                throw _last!;
            }
        }
    }
}

/// <summary>A trainer process gives no answer.</summary>
/// <param name="message">Why, for people at this site: it may quote what the process has printed.</param>
/// <param name="isOver">Whether the process is of no use any more.</param>
/// <param name="told">What of it may leave the site, because it has nothing of the data; null for nothing.</param>
internal sealed class TrainerException(string message, bool isOver, string? told = null) : Exception(message)
{
    /// <summary>Whether the process is of no use any more; the next task needs another one.</summary>
    public bool IsOver { get; } = isOver;

    /// <summary>What of it may leave the site; null for nothing.</summary>
    public string? Told { get; } = told;

    /// <summary>Whether a script has failed at a trial start after it asked for settings or arguments.</summary>
    public bool NeedsSettings { get; init; }
}
