using Akka.Actor;

namespace FedActors.Cluster.Subscriptions;

/// <param name="Event">An aggregator's <see cref="RunEvent"/> or a client's <see cref="ClientEffect"/>.</param>
internal sealed record Published(string Run, object Event) : LocalMessage
{
    /// <summary>Creates a listener that sends the wanted events to an actor.</summary>
    public static Action<string, object> To(IActorRef actor, Predicate<object> wants) => (run, happened) =>
    {
        if (wants(happened))
        {
            actor.Tell(new Published(run, happened), ActorRefs.NoSender);
        }
    };
}
