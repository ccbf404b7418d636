namespace FedActors.Actors.Tests.Kit;

/// <summary>A clock that keeps pace with an actor system's scheduler.</summary>
internal sealed class SchedulerTime(IScheduler scheduler) : TimeProvider
{
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => scheduler.Now.UtcTicks;
}
