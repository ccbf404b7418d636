using Akka.Actor;
using Akka.Cluster;
using Akka.Remote;

namespace FedActors.Cluster.Membership;

/// <summary>Detects this member's eviction from the cluster, and notifies other members when they are evicted.</summary>
internal sealed class PutOutListener : ReceiveActor
{
    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(Context.System);
    private readonly SeedSetup? _seed;

    /// <param name="putOut">Called when this member has been evicted.</param>
    /// <param name="seed">The seed node's failure detection state; null on a site's node.</param>
    public PutOutListener(Action putOut, SeedSetup? seed)
    {
        _seed = seed;
        Receive<ThisActorSystemQuarantinedEvent>(_ => putOut());
        Receive<ClusterEvent.CurrentClusterState>(_ => { });
        Receive<ClusterEvent.MemberDowned>(downed => OnDowned(downed.Member));

        // A standby seed node may receive only the MemberRemoved event, without the preceding MemberDowned event.
        Receive<ClusterEvent.MemberRemoved>(removed => TellCentre(removed.Member));
        Context.System.EventStream.Subscribe(Self, typeof(ThisActorSystemQuarantinedEvent));
        _cluster.Subscribe(Self, typeof(ClusterEvent.MemberDowned), typeof(ClusterEvent.MemberRemoved));
    }

    private void OnDowned(Member member)
    {
        if (!member.HasRole(MemberName.SeedRole))
        {
            TellCentre(member);
        }
        else if (member.Address != _cluster.SelfAddress)
        {
            // An evicted seed node needs no separate notification, because it learns of the quarantine when it next sends a
            // message.
            ((IRemoteActorRefProvider)((ExtendedActorSystem)Context.System).Provider).Quarantine(member.Address, member.UniqueAddress.Uid);
        }
    }

    private void TellCentre(Member member)
    {
        // When a seed node's own membership ends, Akka reports every member as removed.
        if (!_cluster.IsTerminated && MemberName.Of(member.Address) is { IsSeed: false } centre)
        {
            _seed?.Relay.TellPutOut(centre, member.UniqueAddress.Uid);
        }
    }
}
