namespace FedActors.Learning.Processes;

/// <summary>
/// A circuit breaker for broken scripts, which would otherwise start a new process for every task. After ten identical
/// consecutive failures before any successful training, tasks fail immediately for a while.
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

    /// <summary>Disables the circuit breaker permanently, after a successful training.</summary>
    public void End() => Volatile.Write(ref _isOver, true);

    /// <summary>Records that a process ended during its task.</summary>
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

    /// <summary>Call this before starting a process.</summary>
    /// <exception cref="TrainerException">The circuit breaker is open. The exception is that of the last failure.</exception>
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

/// <summary>A trainer process failed to answer a request.</summary>
/// <param name="message">The reason, for this site only. It may quote the process's output.</param>
/// <param name="isOver">Whether the process is no longer usable.</param>
/// <param name="told">A version of the reason that contains no data and may leave the site; null for none.</param>
internal sealed class TrainerException(string message, bool isOver, string? told = null) : Exception(message)
{
    /// <summary>Whether the process is no longer usable, so that the next task needs a new one.</summary>
    public bool IsOver { get; } = isOver;

    /// <summary>A version of the reason that may leave the site; null for none.</summary>
    public string? Told { get; } = told;

    /// <summary>Whether a script failed during a trial start after it had read its settings or arguments.</summary>
    public bool NeedsSettings { get; init; }
}
