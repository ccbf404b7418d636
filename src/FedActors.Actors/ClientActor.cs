using Akka.Actor;

namespace FedActors.Actors;

/// <summary>
/// Takes part in one run for one site: fetches the model, trains it and uploads the update. <see cref="ClientMachine"/> makes
/// the decisions and <see cref="ClientExecutor"/> carries them out; both objects survive an actor restart. The actor's path is
/// <c>/user/client/RUN</c> on a node.
/// </summary>
public sealed class ClientActor : ExecutorActor<ClientInput>
{
    private readonly ClientExecutor _executor;

    /// <summary>Creates a stand-alone client.</summary>
    public ClientActor(ClientExecutor executor, ActorLimits seat)
        : base(seat) => _executor = executor;

    internal ClientActor(ClientExecutor executor, RunMailbox<ClientInput> mailbox)
        : base(mailbox) => _executor = executor;

    /// <summary>A failed client is restarted, up to ten times a minute.</summary>
    internal static SupervisorStrategy Supervision =>
        new OneForOneStrategy(ActorLimits.RestartsMax, ActorLimits.RestartsWithin, _ => Directive.Restart);

    /// <summary>The props of a stand-alone client.</summary>
    public static Props Props(ClientExecutor executor, ActorLimits seat) =>
        Akka.Actor.Props.Create(() => new ClientActor(executor, seat));

    /// <inheritdoc/>
    protected override void Take(ClientInput input) => _executor.Take(input, this);

    /// <summary>After a restart, sends a heartbeat to the aggregator and repeats the client's current step.</summary>
    protected override void PostRestart(Exception reason)
    {
        if (IsStandAlone && !Mailbox.Limits.TryRestart(TimeProvider.System))
        {
            Mailbox.Fail(reason);
            return;
        }

        Mailbox.Post(() => _executor.GoOnAfter(reason, Mailbox));
    }
}
