using FedActors.Core.Rounds;

namespace FedActors.Promises.Tests.Running;

/// <summary>A clock that stands still until a check advances it. Thread-safe.</summary>
internal sealed class HeldClock
{
    private long _microseconds = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() * TimeSpan.MicrosecondsPerMillisecond;

    public Instant Read() => new(Interlocked.Read(ref _microseconds));

    public void Advance(TimeSpan span) => Interlocked.Add(ref _microseconds, (long)span.TotalMicroseconds);
}
