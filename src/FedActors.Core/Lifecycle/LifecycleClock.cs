namespace FedActors.Core.Lifecycle;

/// <summary>The time of one input. It remembers the earliest time-out that is pending, so that one timer serves all.</summary>
internal sealed class LifecycleClock(Instant now)
{
    public Instant Now => now;

    public TimeSpan? NextDue { get; private set; }

    public bool HasPassed(Instant since, TimeSpan span)
    {
        TimeSpan left = since + span - now;
        NextDue = left > TimeSpan.Zero && !(NextDue < left) ? left : NextDue;
        return left <= TimeSpan.Zero;
    }
}
