using Akka.Actor;
using Akka.Cluster;
using Akka.Remote;

namespace FedActors.Cluster.Membership;

/// <summary>Sends Akka.Cluster's core daemon the commands that have no public API.</summary>
/// <param name="system">A member's actor system.</param>
internal sealed class CoreDaemon(ActorSystem system)
{
    private const string Actions = "Akka.Cluster.InternalClusterAction";

    private readonly ActorSelection _daemon = system.ActorSelection("/system/cluster/core/daemon");

    /// <summary>
    /// Permanently excludes a member from gossip convergence, so that joins, leaves and removals no longer wait for it. This is
    /// done by sending an ExitingConfirmed message for the member: Akka then skips the member when checking convergence, and
    /// changes its status only if it is leaving.
    /// </summary>
    public void GoOnWithout(UniqueAddress member) => _daemon.Tell(ExitingConfirmed(member));

    /// <summary>
    /// Marks an actor system as permanently unreachable, even if a new actor system responds at the same address. An
    /// Akka.Remote quarantine has this effect only until a message is sent to the new actor system.
    /// </summary>
    public void MarkEnded(UniqueAddress member) => _daemon.Tell(new QuarantinedEvent(member.Address, member.Uid));

    /// <summary>Immediately gossips the latest cluster state to a member.</summary>
    public void Inform(Address member) => _daemon.Tell(SendGossipTo(member));

    [UnsafeAccessor(UnsafeAccessorKind.Constructor)]
    [return: UnsafeAccessorType($"{Actions}+ExitingConfirmed, Akka.Cluster")]
    private static extern object ExitingConfirmed(UniqueAddress address);

    [UnsafeAccessor(UnsafeAccessorKind.Constructor)]
    [return: UnsafeAccessorType($"{Actions}+SendGossipTo, Akka.Cluster")]
    private static extern object SendGossipTo(Address address);
}

/// <summary>
/// Notifies the seed nodes that this node is leaving. Akka would gossip the change to a random member, but a site's node can
/// reach only seed nodes.
/// </summary>
internal sealed class Farewell : ReceiveActor
{
    public Farewell()
    {
        var cluster = Akka.Cluster.Cluster.Get(Context.System);
        var daemon = new CoreDaemon(Context.System);
        Receive<ClusterEvent.CurrentClusterState>(_ => { });
        Receive<ClusterEvent.MemberLeft>(left =>
        {
            foreach (Member seed in cluster.State.Members.Where(member => left.Member.Address == cluster.SelfAddress && member.HasRole(MemberName.SeedRole)))
            {
                daemon.Inform(seed.Address);
            }
        });
        cluster.Subscribe(Self, typeof(ClusterEvent.MemberLeft));
    }
}
