namespace FedActors.Core.Execution;

/// <summary>
/// A clock that notices the standstills of its process. Its owner reads it every <see cref="Interval"/>, so a long gap between
/// two readings shows that the process did not run. Thread-safe.
/// </summary>
internal sealed class StandstillWatch(Func<Instant> clock)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private volatile Standstill[] _all = [];
    private Instant? _readAt;

    /// <summary>The standstills up to the last reading, oldest first.</summary>
    public IReadOnlyList<Standstill> All => _all;

    /// <summary>Call it when the regular readings begin.</summary>
    public void Start() => _gate.Read(() => _readAt = clock());

    public Instant Now()
    {
        lock (_gate)
        {
            Instant now = clock();
            if (_readAt is not { } before)
            {
                return now;
            }

            if (now - before >= Standstill.LengthMin)
            {
                _all = [.. _all.TakeLast(Standstill.KeptMax - 1), new Standstill(before.Microseconds, now.Microseconds)];
            }

            _readAt = now;
            return now;
        }
    }
}
