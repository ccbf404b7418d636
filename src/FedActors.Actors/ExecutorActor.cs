using System.Runtime.ExceptionServices;
using Akka.Actor;

namespace FedActors.Actors;

/// <summary>
/// Hosts an executor in an actor. Each message, timer and completed work item is delivered as one input. If the actor stops
/// before its executor, its successor inherits the executor, the unreceived messages and the timers.
/// </summary>
internal abstract class ExecutorActor<TInput> : UntypedActor, IExecutorHost<TInput>, IWithTimers
    where TInput : class
{
    /// <summary>
    /// Creates a stand-alone actor, outside the actor tree of a seed node or node. Queued inputs are discarded when the actor
    /// stops.
    /// </summary>
    /// <param name="seat">The resources and limits, which survive a restart.</param>
    protected ExecutorActor(ActorLimits seat)
        : this(seat.InboxOf<TInput>())
    {
    }

    private protected ExecutorActor(RunInbox<TInput> inbox) => Inbox = inbox;

    IInbox<TInput> IExecutorHost<TInput>.Self => Inbox;

    ITimerScheduler IWithTimers.Timers { get; set; } = null!;

    private protected ITimerScheduler Timers => ((IWithTimers)this).Timers;

    private protected RunInbox<TInput> Inbox { get; }

    private protected IExecutorHost<TInput> Host => this;

    /// <summary>Starts the executor, or takes it over from the previous actor.</summary>
    public override void AroundPreStart()
    {
        try
        {
            base.AroundPreStart();
        }
        catch (Exception error)
        {
            Stop(error);
            return;
        }

        if (Inbox.Failure is { } failure)
        {
            Self.Tell(new Unsupervised(failure));
        }

        Inbox.Attach(Self);
        foreach ((int key, (long started, TimeSpan due, TInput input)) in Inbox.Timeouts)
        {
            TimeSpan left = due - Inbox.Limits.Time.GetElapsedTime(started);
            StartTimer(key, left > TimeSpan.Zero ? left : TimeSpan.Zero, input);
        }
    }

    /// <summary>Leaves the timers that have neither fired nor been cancelled to the successor.</summary>
    public override void AroundPostStop()
    {
        foreach (int key in Inbox.Timeouts.Keys.Where(key => !Timers.IsTimerActive(key)))
        {
            Inbox.Timeouts.Remove(key);
        }

        base.AroundPostStop();
    }

    void IExecutorHost<TInput>.StartTimer(int key, TimeSpan due, TInput input)
    {
        Inbox.Timeouts[key] = (Inbox.Limits.Time.GetTimestamp(), due, input);
        StartTimer(key, due, input);
    }

    void IExecutorHost<TInput>.CancelTimer(int key)
    {
        Inbox.Timeouts.Remove(key);
        Timers.Cancel(key);
    }

    void IExecutorHost<TInput>.RunWork<TResult>(Func<TResult> work, Func<WorkOutcome<TResult>, TInput> toInput) =>
        PipeBack(Inbox.Limits.Work.RunAsync(work), toInput);

    void IExecutorHost<TInput>.Stop() => Stop();

    internal static LocalMessage Wrap(TInput input) => new Delivered(input);

    /// <summary>Processes one input.</summary>
    protected abstract void Take(TInput input);

    /// <inheritdoc/>
    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Delivered delivered: Take(delivered.Input); break;
            case Completed completed: Take(completed.ToInput()); break;
            case CatchUp request: request.Reply.SetResult(true); break;
            case HandOver: Context.Stop(Self); break;
            case Finish: Stop(); break;
            case Unsupervised inherited: inherited.Failure.Throw(); break;

            // An actor in the actor tree must not accept bare inputs, because other cluster members can reach its path.
            case TInput input when Inbox.IsStandAlone: Take(input); break;
            default: Unhandled(message); break;
        }
    }

    /// <summary>Acknowledges the message, and keeps an exception for the parent, which reports it to the run.</summary>
    protected override bool AroundReceive(Receive receive, object message)
    {
        Inbox.Acknowledge(message);
        try
        {
            return base.AroundReceive(receive, message);
        }
        catch (Exception error)
        {
            Inbox.Failure = ExceptionDispatchInfo.Capture(error);
            throw;
        }
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        Inbox.Detach();
        if (Inbox.IsStandAlone)
        {
            Inbox.End();
        }
    }

    /// <summary>A restart preserves the queued inputs and cancels the timers.</summary>
    protected override void PreRestart(Exception reason, object message) => Inbox.Failure = null;

    private protected virtual void StartTimer(int key, TimeSpan due, TInput input) =>
        Timers.StartSingleTimer(key, new Delivered(input), due);

    /// <remarks>The result goes to the inbox and not to <c>Self</c>, because the work may outlive this actor.</remarks>
    private protected virtual void PipeBack<T>(Task<T> work, Func<T, TInput> toInput) =>
        work.PipeTo(Inbox, success: outcome => new Completed(() => toInput(outcome)));

    /// <summary>Stops the actor and its executor for good.</summary>
    private protected void Stop(Exception? cause = null)
    {
        Context.Stop(Self);
        Inbox.End(cause);
    }

    private sealed record Delivered(TInput Input) : LocalMessage
    {
        public override bool IsBounded => true;
    }

    private sealed record Completed(Func<TInput> ToInput) : LocalMessage;

    /// <summary>The previous actor failed, and its actor system stopped before the supervisor had decided.</summary>
    private sealed record Unsupervised(ExceptionDispatchInfo Failure) : LocalMessage;
}
