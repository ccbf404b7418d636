using Akka.Actor;

namespace FedActors.Actors;

/// <summary>Hosts an executor in an actor. Each message, timer and completed work item is delivered as one input.</summary>
public abstract class ExecutorActor<TInput> : UntypedActor, IExecutorHost<TInput>
    where TInput : class
{
    /// <summary>
    /// Creates a stand-alone actor, outside the actor tree of a seed node or node. Queued inputs are discarded when the actor
    /// stops.
    /// </summary>
    /// <param name="seat">The resources and limits, which survive a restart.</param>
    protected ExecutorActor(ActorLimits seat)
        : this(seat.MailboxOf<TInput>()) => Mailbox.Take = Take;

    private protected ExecutorActor(RunMailbox<TInput> mailbox)
    {
        Mailbox = mailbox;
        mailbox.Attach(Self);
    }

    IInbox<TInput> IExecutorHost<TInput>.Self => Mailbox;

    private protected RunMailbox<TInput> Mailbox { get; }

    private protected bool IsStandAlone => Mailbox.Registry is null;

    void IExecutorHost<TInput>.StartTimer(int key, TimeSpan due, TInput input) => Mailbox.StartTimer(key, due, input);

    void IExecutorHost<TInput>.CancelTimer(int key) => Mailbox.CancelTimer(key);

    void IExecutorHost<TInput>.RunWork<TResult>(Func<TResult> work, Func<WorkOutcome<TResult>, TInput> toInput) =>
        Mailbox.RunWork(work, toInput);

    void IExecutorHost<TInput>.Stop() => Mailbox.Stop();

    /// <summary>Processes one input.</summary>
    protected abstract void Take(TInput input);

    /// <inheritdoc/>
    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Turn or TInput when Mailbox.HasEnded: Context.Stop(Self); break;
            case Turn: Mailbox.TakeTurn(); break;

            // Only a stand-alone actor accepts inputs as direct messages. An actor in the actor tree must not, because other
            // cluster members can reach it by its path.
            case TInput input when IsStandAlone: Take(input); break;
            default: Unhandled(message); break;
        }
    }

    /// <inheritdoc/>
    protected override void PostStop() => Mailbox.Detach(Self);

    /// <summary>A restart preserves the queued inputs and cancels the timers.</summary>
    protected override void PreRestart(Exception reason, object message) => Mailbox.Recover();
}
