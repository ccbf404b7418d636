using Akka.Actor;

namespace FedActors.Actors;

/// <summary>
/// Takes part in one run at <c>/user/client/RUN</c> on a site's node: it fetches the model, trains it and uploads the update.
/// <see cref="ClientMachine"/> decides, and <see cref="ClientExecutor"/> performs. Both survive a restart of the actor.
/// If the whole process dies, the aggregator receives <see cref="RunInput.SessionLost"/>. Follow-up queries change no state at a
/// site, so the session gives them directly to <c>FollowUpAnswerer</c> (decision 38).
/// </summary>
internal sealed class ClientActor : ExecutorActor<ClientInput>
{
    private readonly ClientExecutor _executor;

    /// <summary>Creates a stand-alone client.</summary>
    public ClientActor(ClientExecutor executor, ActorLimits seat)
        : base(seat) => _executor = executor;

    internal ClientActor(ClientExecutor executor, RunInbox<ClientInput> inbox)
        : base(inbox) => _executor = executor;

    /// <summary>
    /// The parent restarts a crashed client, up to ten times a minute. After that it stops the client, and the site declines the
    /// run as <see cref="DeclineCause.Unavailable"/> until <see cref="SiteLifecycle.Retry"/> has passed.
    /// </summary>
    internal static SupervisorStrategy Supervision { get; } =
        new OneForOneStrategy(ActorLimits.RestartsMax, ActorLimits.RestartsWithin, _ => Directive.Restart);

    /// <summary>The props of a stand-alone client.</summary>
    public static Props Props(ClientExecutor executor, ActorLimits seat) =>
        Akka.Actor.Props.Create(() => new ClientActor(executor, seat));

    /// <summary>Chooses the message for an input. The leader's inputs come from the session (<c>NodeLink</c>).</summary>
    internal static LocalMessage MessageOf(ClientInput input) =>
        input is ClientInput.FromAggregator or ClientInput.Connected ? new FromLeader(input) : new FromNode(input);

    /// <inheritdoc/>
    protected override void OnReceive(object message)
    {
        switch (message)
        {
            // A new session, a task, the answer to an update, or the end of the run.
            case FromLeader leader: Take(leader.Input); break;

            // The node starts or leaves, or its link or trainer replies that a download, training or an upload has ended.
            case FromNode node: Take(node.Input); break;

            // A heartbeat or a retry is due. ClientTimer.TrainingEnd makes a straggler send its partial result.
            case TimedOut timeout: Take(new ClientInput.TimerDue(timeout.Timer)); break;

            // The update has been masked or saved.
            case WorkDone done: Take(done.ToInput()); break;

            // After a crash, the client greets the aggregator again and repeats its current step.
            case Restarted restarted: _executor.GoOnAfter(restarted.Cause, this); break;
            default: base.OnReceive(message); break;
        }
    }

    /// <inheritdoc/>
    protected override void Take(ClientInput input) => _executor.Take(input, this);

    /// <summary>Recovers from a crash. A stand-alone client counts its restarts, because its parent may not.</summary>
    protected override void PostRestart(Exception reason)
    {
        if (Inbox.IsStandAlone && !Inbox.Limits.TryRestart())
        {
            Stop(reason);
            return;
        }

        Inbox.Send(new Restarted(reason));
    }

    private protected override void StartTimer(int key, TimeSpan due, ClientInput input) =>
        Timers.StartSingleTimer(key, new TimedOut(((ClientInput.TimerDue)input).Timer), due);

    private protected override void PipeBack<T>(Task<T> work, Func<T, ClientInput> toInput) =>
        work.PipeTo(Inbox, success: outcome => new WorkDone(() => toInput(outcome)));

    private sealed record FromLeader(ClientInput Input) : LocalMessage
    {
        public override bool IsBounded => true;
    }

    private sealed record FromNode(ClientInput Input) : LocalMessage;

    private sealed record TimedOut(ClientTimer Timer) : LocalMessage;

    private sealed record WorkDone(Func<ClientInput> ToInput) : LocalMessage;

    private sealed record Restarted(Exception Cause) : LocalMessage;
}
