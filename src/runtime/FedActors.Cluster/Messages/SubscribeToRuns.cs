using Akka.Actor;

namespace FedActors.Cluster.Messages;

/// <summary>
/// Subscribes an actor to <see cref="RunNotification"/>s until it stops or unsubscribes. Send it to the <c>AggregatorProxy</c> or
/// the <c>ClientSupervisor</c> of the subscriber's own member. The sender receives <see cref="SubscribedToRuns"/>.
/// </summary>
/// <param name="Subscriber">The actor that receives the events.</param>
/// <param name="Run">The name of one run, which need not exist yet; null for all runs.</param>
/// <param name="AfterRound">
/// The round after which past commits are replayed before new events are delivered; 0 replays all commits, and null replays
/// none.
/// </param>
public sealed record SubscribeToRuns(IActorRef Subscriber, string? Run = null, int? AfterRound = null)
    : INoSerializationVerificationNeeded
{
    /// <inheritdoc cref="SubscribeToRuns" path="/param[@name='Subscriber']"/>
    public IActorRef Subscriber { get; } = Subscriber ?? throw new ArgumentNullException(nameof(Subscriber));

    /// <inheritdoc cref="SubscribeToRuns" path="/param[@name='AfterRound']"/>
    public int? AfterRound { get; } = AfterRound is null or >= 0 ? AfterRound
        : throw new ArgumentOutOfRangeException(nameof(AfterRound), AfterRound, "Use 0 to replay all rounds, or null for none.");
}

/// <summary>Confirms that the subscription is active. The aggregator sends it once the leader has responded.</summary>
/// <param name="Run">The run named in <see cref="SubscribeToRuns"/>; null for all runs.</param>
public sealed record SubscribedToRuns(string? Run);

/// <summary>Ends all subscriptions that the subscriber has with the recipient of this message.</summary>
/// <param name="Subscriber">The actor that has subscribed.</param>
public sealed record UnsubscribeFromRuns(IActorRef Subscriber) : INoSerializationVerificationNeeded;
