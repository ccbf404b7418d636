using Akka.Actor;

namespace FedActors.Cluster.Subscriptions;

/// <summary>
/// The subscriptions that one member's actors hold with the aggregator. This class runs within the <c>/user/aggregator</c>
/// actor.
/// </summary>
/// <param name="leader">Returns the current target for requests, or null if no leader is known.</param>
internal sealed class Subscribers(IActorContext context, Func<ICanTell?> leader)
{
    // After the first retries, the retry interval increases, because a seed node of an earlier release logs every request that
    // it cannot read.
    private const int PromptRepeatsMax = 20, TicksPerSlowRepeat = 10;

    private readonly Dictionary<long, Subscription> _byRequest = [];

    // Ids start at a random value, so that replies to a previous actor system's requests do not match.
    private long _lastId = Random.Shared.NextInt64(long.MaxValue / 2);
    private int _ticksWithoutReply;

    public bool Any => _byRequest.Count > 0;

    public void Add(SubscribeToRuns wanted, IActorRef sender)
    {
        void Confirm() => sender.Tell(new SubscribedToRuns(wanted.Run), context.Self);
        if (_byRequest.Values.Any(known => known.Wanted == wanted && known.IsConfirmed))
        {
            Confirm();
            return;
        }

        Remove(known => known == wanted);
        context.Watch(wanted.Subscriber);
        _ticksWithoutReply = 0;
        Continue(new Subscription(wanted, happened => wanted.Subscriber.Tell(happened, context.Self), Confirm));
    }

    public void Remove(IActorRef subscriber)
    {
        Remove(known => known.Subscriber.Equals(subscriber));
        context.Unwatch(subscriber);
    }

    /// <summary>Handles a reply. Duplicate replies to a resent request are ignored.</summary>
    public void Take(FeedReply reply)
    {
        _ticksWithoutReply = 0;
        if (_byRequest.Remove(reply.Id, out Subscription? subscription))
        {
            subscription.Take(reply);
            Continue(subscription);
        }
    }

    /// <summary>Resends the unanswered requests, because the leader may have changed or a message may have been lost.</summary>
    public void Tick()
    {
        bool isSlow =
            leader() is not null && ++_ticksWithoutReply > PromptRepeatsMax && _ticksWithoutReply % TicksPerSlowRepeat != 0;
        foreach ((long id, Subscription subscription) in _byRequest.Where(open => open.Value.IsConfirmed || !isSlow))
        {
            leader()?.Tell(subscription.Request(id), context.Self);
        }
    }

    private void Continue(Subscription subscription)
    {
        _byRequest[++_lastId] = subscription;
        leader()?.Tell(subscription.Request(_lastId), context.Self);
    }

    private void Remove(Func<SubscribeToRuns, bool> matches)
    {
        foreach ((long id, _) in _byRequest.Where(open => matches(open.Value.Wanted)))
        {
            _byRequest.Remove(id);
        }
    }
}
