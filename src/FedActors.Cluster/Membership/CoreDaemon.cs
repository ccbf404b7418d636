using Akka.Actor;
using Akka.Cluster;
using Akka.Remote;

namespace FedActors.Cluster.Membership;

/// <summary>Tells Akka.Cluster's own actor what there is no public method for.</summary>
/// <param name="system">A member's actor system.</param>
internal sealed class CoreDaemon(ActorSystem system)
{
    private const string Actions = "Akka.Cluster.InternalClusterAction";

    private readonly ActorSelection _daemon = system.ActorSelection("/system/cluster/core/daemon");

    /// <summary>
    /// Joining, leaving and removal wait no longer until that member has seen them too. Akka does without those that have confirmed their exit, and keeps them
    /// as they are unless they are leaving. It never asks for a member again that was named here.
    /// </summary>
    public void GoOnWithout(UniqueAddress member) => _daemon.Tell(ExitingConfirmed(member));

    /// <summary>
    /// That actor system counts as away for good, whoever answers at its address. A quarantine by Akka.Remote has this effect only while nothing has been
    /// written to a successor.
    /// </summary>
    public void MarkEnded(UniqueAddress member) => _daemon.Tell(new QuarantinedEvent(member.Address, member.Uid));

    /// <summary>Sends a member the newest state of the cluster at once.</summary>
    public void Inform(Address member) => _daemon.Tell(SendGossipTo(member));

    [UnsafeAccessor(UnsafeAccessorKind.Constructor)]
    [return: UnsafeAccessorType($"{Actions}+ExitingConfirmed, Akka.Cluster")]
    private static extern object ExitingConfirmed(UniqueAddress address);

    [UnsafeAccessor(UnsafeAccessorKind.Constructor)]
    [return: UnsafeAccessorType($"{Actions}+SendGossipTo, Akka.Cluster")]
    private static extern object SendGossipTo(Address address);
}

/// <summary>Tells the seeds that this data centre leaves. Akka has a member that it draws by lot told, and a data centre reaches only seeds.</summary>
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
