using Akka.Actor.Setup;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;

namespace FedActors.Cluster.Membership;

/// <summary>What a seed's actor system judges others by.</summary>
/// <param name="leader">Who holds the lease of the run, as far as is known: one seed at a time decides who is out.</param>
/// <param name="awayMax">How long a member may be away before it is put out.</param>
internal sealed class SeedSetup(Relay relay, MemberName self, Func<MemberName?> leader, TimeSpan awayMax) : Setup
{
    /// <summary>How long a member may be away unless a test says otherwise.</summary>
    public static readonly TimeSpan AwayUsual = TimeSpan.FromMinutes(2);

    internal Relay Relay => relay;

    internal MemberName? Leader => leader();

    internal bool Leads => Leader == self;

    internal TimeSpan AwayMax => awayMax;

    /// <summary>A seed's actor system has started: it judges others by the relay's connections, and tells them at once what is new.</summary>
    internal static void Begin(ActorSystem system, Relay relay)
    {
        ConnectionDetector.Follow(system, relay);
        MemberName self = MemberName.Of(Akka.Cluster.Cluster.Get(system).SelfAddress)!.Value;
        system.ActorOf(ActorProps.Of(() => new PromptGossip(self, relay)), "gossip");
    }
}

/// <summary>
/// Whether another member is there. A seed goes by connections: a data centre that is busy, or whose messages wait behind others, is not away. Data
/// centres judge nobody, because they reach only seeds. Akka makes it by its name, with these parameters.
/// </summary>
internal sealed class ConnectionDetector : PhiAccrualFailureDetector
{
    // A change of relay takes less; who is away for longer is shown as away.
    private static readonly TimeSpan ChangeMax = TimeSpan.FromSeconds(3);
    private static readonly ConditionalWeakTable<EventStream, Relay> s_relays = [];

    private readonly EventStream _events;

    public ConnectionDetector(Config config, EventStream events)
        : base(config, events) => _events = events;

    public override bool IsAvailable => !s_relays.TryGetValue(_events, out Relay? relay) || Member is not { } member || relay.ConnectedMembers.AwayFor(member) < ChangeMax;

    private MemberName? Member => Akka.Actor.Address.Parse(Address) is { } address ? MemberName.Of(address) : null;

    /// <summary>Names the relay by which an actor system judges; one without any judges nobody.</summary>
    public static void Follow(ActorSystem system, Relay relay) => s_relays.AddOrUpdate(system.EventStream, relay);
}
