namespace FedActors.Core.Execution;

/// <summary>The clock of a real run: the wall-clock time at its start plus the elapsed monotonic time.</summary>
internal sealed class WallClock(TimeProvider time)
{
    private readonly long _started = time.GetTimestamp();
    private readonly Instant _origin = new((time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond);

    /// <summary>Returns the current time, which never decreases.</summary>
    public Instant Now() => _origin + time.GetElapsedTime(_started);
}
