using Akka.Actor;

namespace FedActors.Actors;

/// <summary>
/// Takes part in one run for one site: fetches the model, trains it and uploads the update. <see cref="ClientMachine"/> makes
/// the decisions and <see cref="ClientExecutor"/> carries them out; both objects survive an actor restart. The actor's path is
/// <c>/user/client/RUN</c> on a node.
/// </summary>
/// <remarks>
/// <para>Messages (<see cref="ClientInput"/>):</para>
/// <list type="bullet">
/// <item><see cref="ClientInput.Connected"/> starts a session, possibly with a new leader.</item>
/// <item><see cref="ClientInput.FromAggregator"/> carries a task, the answer to an update, or the end of the run.</item>
/// <item>
/// <see cref="ClientInput.Fetched"/>, <see cref="ClientInput.Trained"/>, <see cref="ClientInput.Masked"/> and
/// <see cref="ClientInput.Uploaded"/> return a task's background work. Each has a counterpart for a failure.
/// </item>
/// <item><see cref="ClientInput.Leave"/> says goodbye and stops the actor.</item>
/// </list>
/// <para>Time-outs (<see cref="ClientInput.TimerDue"/>):</para>
/// <list type="bullet">
/// <item><see cref="ClientTimer.Heartbeat"/> tells the aggregator that the site is alive.</item>
/// <item><see cref="ClientTimer.Retry"/> repeats a download, an upload or an unanswered offer.</item>
/// <item><see cref="ClientTimer.TrainingEnd"/> makes a straggler stop training and send its partial result.</item>
/// </list>
/// <para>Supervision: the parent restarts a failed client; see <see cref="SiteActor.Supervision"/>.</para>
/// </remarks>
public sealed class ClientActor : ExecutorActor<ClientInput>
{
    private readonly ClientExecutor _executor;

    /// <summary>Creates a stand-alone client.</summary>
    public ClientActor(ClientExecutor executor, ActorLimits seat)
        : base(seat) => _executor = executor;

    internal ClientActor(ClientExecutor executor, RunMailbox<ClientInput> mailbox)
        : base(mailbox) => _executor = executor;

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
