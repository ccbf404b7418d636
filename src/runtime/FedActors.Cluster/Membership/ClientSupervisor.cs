using Akka.Actor;

namespace FedActors.Cluster.Membership;

/// <summary>
/// <c>/user/client</c> on a node: it supervises one <c>ClientActor</c> per run. The node's own actors send it
/// <see cref="SubscribeToRuns"/> to receive <see cref="TrainingStarted"/> and <see cref="TaskEnded"/>.
/// </summary>
public sealed class ClientSupervisor : RunSupervisor
{
    /// <summary>The actor's path in a node's actor system.</summary>
    public const string Path = "/user/client";

    private readonly HashSet<SubscribeToRuns> _subscriptions = [];
    private readonly ActorBranch _runs;

    internal ClientSupervisor(ActorBranch runs)
        : base(runs)
    {
        _runs = runs;
        Receive<SubscribeToRuns>(Subscribe);
        Receive<UnsubscribeFromRuns>(ended => Unsubscribe(ended.Subscriber));
        Receive<Published>(published => Deliver(Notification(published.Run, published.Event)));
        Receive<Terminated>(stopped => Unsubscribe(stopped.ActorRef));
    }

    /// <inheritdoc/>
    protected override SupervisorStrategy SupervisorStrategy() => ClientActor.Supervision;

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _runs.Listener = null;
        base.PostStop();
    }

    private static RunNotification Notification(string run, object effect) => effect switch
    {
        ClientEffect.Train train => new TrainingStarted(run, train.Key.Round.Value),
        ClientEffect.TaskEnded ended => new TaskEnded(
            run, ended.Key.Round.Value, ended.Answer is UpdateAnswer.Counted or UpdateAnswer.CountedLate, ended.Detail),
        _ => throw new InvariantBrokenException($"The supervisor received an unexpected {effect.GetType().Name}."),
    };

    private void Subscribe(SubscribeToRuns wanted)
    {
        if (wanted.AfterRound is not null)
        {
            Sender.Tell(new Status.Failure(new ArgumentException(
                "A node does not keep past events. Omit AfterRound, or subscribe to the AggregatorProxy.")));
            return;
        }

        _runs.Listener = Published.To(Self, effect => effect is ClientEffect.Train or ClientEffect.TaskEnded);
        _subscriptions.Add(wanted);
        Context.Watch(wanted.Subscriber);
        Sender.Tell(new SubscribedToRuns(wanted.Run));
    }

    private void Unsubscribe(IActorRef subscriber)
    {
        _subscriptions.RemoveWhere(known => known.Subscriber.Equals(subscriber));
        Context.Unwatch(subscriber);
    }

    private void Deliver(RunNotification happened)
    {
        foreach (SubscribeToRuns wanted in _subscriptions.Where(wanted => wanted.Run is null || wanted.Run == happened.Run))
        {
            wanted.Subscriber.Tell(happened);
        }
    }
}
