using Akka.Actor;
using Akka.Cluster;
using Akka.Remote;

namespace FedActors.Cluster.Membership;

/// <summary>Hears that the cluster has put this member out, and tells others that it has put them out.</summary>
internal sealed class PutOutListener : ReceiveActor
{
    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(Context.System);
    private readonly SeedSetup? _seed;

    /// <summary>Listens from its start.</summary>
    /// <param name="putOut">Told when this member is out.</param>
    /// <param name="seed">Null for a data centre.</param>
    public PutOutListener(Action putOut, SeedSetup? seed)
    {
        _seed = seed;
        Receive<ThisActorSystemQuarantinedEvent>(_ => putOut());
        Receive<ClusterEvent.CurrentClusterState>(_ => { });
        Receive<ClusterEvent.MemberDowned>(downed => OnDowned(downed.Member));

        // A seed that follows may hear of the removal alone.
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
            // A seed writes by itself, and hears of the quarantine when it does.
            ((IRemoteActorRefProvider)((ExtendedActorSystem)Context.System).Provider).Quarantine(member.Address, member.UniqueAddress.Uid);
        }
    }

    private void TellCentre(Member member)
    {
        // When a seed's own membership ends, Akka reports every member as removed.
        if (!_cluster.IsTerminated && MemberName.Of(member.Address) is { IsSeed: false } centre)
        {
            _seed?.Relay.TellPutOut(centre, member.UniqueAddress.Uid);
        }
    }
}
