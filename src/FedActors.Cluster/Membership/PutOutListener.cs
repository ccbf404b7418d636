using Akka.Actor;
using Akka.Cluster;
using Akka.Remote;

namespace FedActors.Cluster.Membership;

/// <summary>Hears that the cluster has put this member out, and cuts off others that it has put out.</summary>
internal sealed class PutOutListener : ReceiveActor, IWithTimers
{
    // A data centre that begins anew in this time replaces its old member, without the warning that Akka gives of a quarantine.
    private static readonly TimeSpan RestartUsual = TimeSpan.FromSeconds(1);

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
        Receive<Member>(centre =>
        {
            if (_cluster.State is var state && state.Members.Except(state.Unreachable).Any(member => member.UniqueAddress == centre.UniqueAddress))
            {
                CutOff(centre);
            }
        });

        // A seed that follows may hear of the removal alone.
        Receive<ClusterEvent.MemberRemoved>(removed => TellCentre(removed.Member));
        Context.System.EventStream.Subscribe(Self, typeof(ThisActorSystemQuarantinedEvent));
        _cluster.Subscribe(Self, typeof(ClusterEvent.MemberDowned), typeof(ClusterEvent.MemberRemoved));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private void OnDowned(Member member)
    {
        if (member.HasRole(MemberName.SeedRole))
        {
            CutOff(member);
            return;
        }

        TellCentre(member);
        Timers.StartSingleTimer(member.UniqueAddress, member, RestartUsual);
    }

    private void TellCentre(Member member)
    {
        // When a seed's own membership ends, Akka reports every member as removed.
        if (!_cluster.IsTerminated && MemberName.Of(member.Address) is { IsSeed: false } centre)
        {
            _seed?.Relay.TellPutOut(centre, member.UniqueAddress.Uid);
        }
    }

    /// <summary>Akka removes a member that was put out only once it is away; its process may still be there, and begin anew. Data centres do not talk with each other.</summary>
    private void CutOff(Member member)
    {
        if (member.Address != _cluster.SelfAddress && (_seed is not null || member.HasRole(MemberName.SeedRole)))
        {
            ((IRemoteActorRefProvider)((ExtendedActorSystem)Context.System).Provider).Quarantine(member.Address, member.UniqueAddress.Uid);
        }
    }
}
