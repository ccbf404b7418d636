using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace FedActors.Actors;

/// <summary>
/// An Akka scheduler built on .NET timers. Akka's default scheduler wakes on every tick; with this one an idle actor system
/// sleeps, and timing does not depend on the tick length. Akka instantiates it by reflection with these parameters.
/// </summary>
internal sealed class TimerScheduler(Config config, ILoggingAdapter log) : SchedulerBase(config, log), IDateTimeOffsetNowTimeProvider, IDisposable
{
    private readonly long _began = TimeProvider.System.GetTimestamp();
    private readonly ConcurrentDictionary<Due, byte> _waiting = new();
    private volatile bool _isOver;

    public override TimeSpan MonotonicClock => HighResMonotonicClock;

    public override TimeSpan HighResMonotonicClock => TimeProvider.System.GetElapsedTime(_began);

    protected override DateTimeOffset TimeNow => TimeProvider.System.GetUtcNow();

    public void Dispose()
    {
        _isOver = true;
        foreach (Due due in _waiting.Keys)
        {
            due.End();
        }
    }

    protected override void InternalScheduleTellOnce(TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable? cancelable) =>
        Begin(delay, Timeout.InfiniteTimeSpan, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleTellRepeatedly(TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable? cancelable) =>
        Begin(initialDelay, interval, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable? cancelable) => Begin(delay, Timeout.InfiniteTimeSpan, action, cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable? cancelable) => Begin(delay, Timeout.InfiniteTimeSpan, action.Run, cancelable);

    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable? cancelable) =>
        Begin(initialDelay, interval, action, cancelable);

    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable? cancelable) =>
        Begin(initialDelay, interval, action.Run, cancelable);

    private void Begin(TimeSpan delay, TimeSpan interval, Action action, ICancelable? cancelable)
    {
        if (_isOver)
        {
            throw new SchedulerException("Cannot schedule work, because the actor system has terminated.");
        }

        if (cancelable?.IsCancellationRequested != true)
        {
            new Due(this, interval, action, cancelable).Wait(delay);
        }
    }

    /// <summary>A one-off or repeating scheduled action.</summary>
    private sealed class Due
    {
        // A .NET timer cannot wait for more than 49 days, so a longer delay passes in parts.
        private static readonly TimeSpan PartMax = TimeSpan.FromDays(49);

        private readonly TimerScheduler _scheduler;
        private readonly TimeSpan _interval;
        private readonly Action _action;
        private readonly ITimer _timer;
        private readonly CancellationTokenRegistration _cancelled;
        private TimeSpan _rest;

        public Due(TimerScheduler scheduler, TimeSpan interval, Action action, ICancelable? cancelable)
        {
            (_scheduler, _interval, _action) = (scheduler, interval, action);
            _timer = TimeProvider.System.CreateTimer(static due => ((Due)due!).Come(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            scheduler._waiting[this] = 0;
            _cancelled = cancelable?.Token.UnsafeRegister(static due => ((Due)due!).End(), this) ?? default;
        }

        public void Wait(TimeSpan delay)
        {
            _rest = delay > PartMax ? delay - PartMax : TimeSpan.Zero;

            // The timer's Change method returns false if the action was cancelled or the actor system has terminated.
            if (_scheduler._isOver || !_timer.Change(delay - _rest, Timeout.InfiniteTimeSpan))
            {
                End();
            }
        }

        public void End()
        {
            _scheduler._waiting.TryRemove(this, out _);
            _cancelled.Unregister();
            _timer.Dispose();
        }

        private void Come()
        {
            if (_rest > TimeSpan.Zero)
            {
                Wait(_rest);
                return;
            }

            try
            {
                _action();
            }
            catch (Exception error)
            {
                // As in Akka's scheduler, an exception in one action must not affect other timers.
                _scheduler.Log.Error(error, "A scheduled action failed.");
            }

            if (_interval == Timeout.InfiniteTimeSpan)
            {
                End();
            }
            else
            {
                Wait(_interval);
            }
        }
    }
}
