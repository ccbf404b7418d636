using Akka.Actor.Setup;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;

namespace FedActors.Cluster.Membership;

/// <summary>The state that a seed node's actor system needs for failure detection and downing.</summary>
/// <param name="leader">Returns the last known lease holder, which is the only seed node that may evict members.</param>
/// <param name="awayMax">How long a member may be unreachable before it is evicted.</param>
internal sealed class SeedSetup(Relay relay, MemberName self, Func<MemberName?> leader, TimeSpan awayMax) : Setup
{
    /// <summary>The default time for which a member may be unreachable before it is evicted.</summary>
    public static readonly TimeSpan AwayUsual = TimeSpan.FromMinutes(2);

    internal Relay Relay => relay;

    internal MemberName? Leader => leader();

    internal bool Leads => Leader == self;

    internal TimeSpan AwayMax => awayMax;

    /// <summary>Starts failure detection and immediate gossip of membership changes for a seed node's new actor system.</summary>
    internal static void Begin(ActorSystem system, Relay relay)
    {
        ConnectionDetector.Follow(system, relay);
        MemberName self = MemberName.Of(Akka.Cluster.Cluster.Get(system).SelfAddress)!.Value;
        system.ActorOf(ActorProps.Of(() => new PromptGossip(self, relay)), "gossip");
    }
}

/// <summary>
/// A failure detector based on connection state, so that a busy node or one with queued messages is not marked unreachable.
/// Sites' nodes never mark a member unreachable, because they can reach only seed nodes. Akka instantiates it by reflection
/// with these parameters.
/// </summary>
internal sealed class ConnectionDetector : PhiAccrualFailureDetector
{
    // The grace period for switching to another relay. A member that is disconnected for longer is marked unreachable.
    private static readonly TimeSpan ChangeMax = TimeSpan.FromSeconds(3);
    private static readonly ConditionalWeakTable<EventStream, Relay> s_relays = [];

    private readonly EventStream _events;

    public ConnectionDetector(Config config, EventStream events)
        : base(config, events) => _events = events;

    public override bool IsAvailable => !s_relays.TryGetValue(_events, out Relay? relay) || Member is not { } member || relay.ConnectedMembers.AwayFor(member) < ChangeMax;

    private MemberName? Member => Akka.Actor.Address.Parse(Address) is { } address ? MemberName.Of(address) : null;

    /// <summary>
    /// Registers the relay that an actor system's failure detection uses. Without one, all members count as available.
    /// </summary>
    public static void Follow(ActorSystem system, Relay relay) => s_relays.AddOrUpdate(system.EventStream, relay);
}
