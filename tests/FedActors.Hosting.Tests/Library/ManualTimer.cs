namespace FedActors.Hosting.Tests.Library;

internal sealed class ManualTimer : TimeProvider
{
    public Action Fire { get; private set; } = () => { };

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        Fire = () => callback(state);
        return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
    }
}
