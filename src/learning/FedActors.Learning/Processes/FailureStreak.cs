namespace FedActors.Learning.Processes;

/// <summary>
/// A circuit breaker for broken scripts, which would otherwise start a new process for every task. After ten identical
/// consecutive failures with no successful training so far, tasks fail immediately for 30 seconds.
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

    /// <summary>Disables the circuit breaker permanently. Called after a task has trained successfully.</summary>
    public void End() => Volatile.Write(ref _isOver, true);

    /// <summary>Records that a trainer process exited while running a task.</summary>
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

    /// <summary>Throws if the circuit breaker is open. Call this before starting a process.</summary>
    /// <exception cref="TrainerException">The circuit breaker is open. The exception describes the last failure.</exception>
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

/// <summary>Thrown when a trainer process fails to answer a request.</summary>
/// <param name="message">The full reason. It may quote the process's output, so it must not leave the site.</param>
/// <param name="isOver">Whether the process is no longer usable.</param>
/// <param name="told">A version of the reason that contains no data and may leave the site; null for none.</param>
internal sealed class TrainerException(string message, bool isOver, string? told = null) : Exception(message)
{
    /// <summary>Whether the process is no longer usable, so that the next task needs a new one.</summary>
    public bool IsOver { get; } = isOver;

    /// <summary>A version of the failure reason that contains no data and may leave the site; null for none.</summary>
    public string? Told { get; } = told;

    public TrainerFailure Kind { get; init; }

    /// <summary>Null unless the node has terminated the process.</summary>
    public Termination? Termination { get; init; }

    /// <summary>The exception of a trainer in this process; otherwise null.</summary>
    public Exception? Cause { get; init; }

    /// <summary>The last lines that the process printed, such as a traceback. They must not leave the site.</summary>
    public IReadOnlyList<string> Output { get; init; } = [];

    /// <summary>Everything that is known about the failure, for the site's steward.</summary>
    public string Details => string.Join('\n', Output.Prepend(Message));

    /// <summary>
    /// Whether the script had read its settings or arguments before it failed during a trial start. A trial start tests the
    /// script before there is a run, so the settings may be missing.
    /// </summary>
    public bool NeedsSettings { get; init; }

    /// <summary>
    /// Whether a client's adapter reported a missing Python module, which can be installed while the node runs.
    /// </summary>
    public bool LacksModule { get; init; }

    public static TrainerException OfModel(string flaw) => new(flaw, isOver: true) { Kind = TrainerFailure.Model };
}
