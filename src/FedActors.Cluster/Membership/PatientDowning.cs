using Akka.Actor;
using Akka.Cluster;

namespace FedActors.Cluster.Membership;

/// <summary>
/// A member that is away stays one for long and holds up nobody: the others join and leave without it. Only the side of a divided cluster that has the seed
/// with the lease changes anything. Akka makes it by its name, with these parameters.
/// </summary>
internal sealed class PatientDowning(ActorSystem system, Akka.Cluster.Cluster cluster) : IDowningProvider
{
    public TimeSpan DownRemovalMargin => TimeSpan.Zero;

    public Props? DowningActorProps => system.Settings.Setup.Get<SeedSetup>() is { HasValue: true } setup ? ActorProps.Of(() => new Judge(cluster, setup.Value)) : null;

    private sealed class Judge : ReceiveActor, IWithTimers
    {
        // Gossip reaches whoever is there within this time; who has not seen it by then is silent, busy or away.
        private static readonly TimeSpan UnseenMax = TimeSpan.FromSeconds(3);

        private readonly Dictionary<UniqueAddress, long> _here = [], _seen = [];
        private readonly Akka.Cluster.Cluster _cluster;
        private readonly CoreDaemon _daemon = new(Context.System);
        private readonly SeedSetup _setup;

        public Judge(Akka.Cluster.Cluster cluster, SeedSetup setup)
        {
            (_cluster, _setup) = (cluster, setup);
            Receive<Look>(_ => OnLook(cluster.State));

            // One that the cluster has once gone on without is removed at once when it leaves, and would never hear that it has left.
            Receive<ClusterEvent.MemberExited>(exited => _daemon.Inform(exited.Member.Address));
        }

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart()
        {
            Timers.StartPeriodicTimer(nameof(Look), new Look(), TimeSpan.FromSeconds(1));
            _cluster.Subscribe(Self, typeof(ClusterEvent.MemberExited));
        }

        protected override void PostStop() => _cluster.Unsubscribe(Self);

        private void OnLook(ClusterEvent.CurrentClusterState state)
        {
            foreach (UniqueAddress gone in _here.Keys.Except(state.Members.Select(member => member.UniqueAddress)).ToArray())
            {
                _ = _here.Remove(gone) && _seen.Remove(gone);
            }

            // Akka has made a data centre its leader, whom no seed believes: nobody would let this seed in. It starts anew, and begins a cluster.
            if (_setup.Leads && _cluster.SelfMember.Status is MemberStatus.Joining or MemberStatus.WeaklyUp && state.Leader is { } first && MemberName.Of(first) is { IsSeed: false })
            {
                _cluster.Down(_cluster.SelfAddress);
            }

            bool isWithLeader = _setup.Leader is { } leader && state.Unreachable.All(member => member.Address != leader.Address);
            foreach (Member member in state.Members.Where(member => member.Address != _cluster.SelfAddress))
            {
                bool isAway = state.Unreachable.Contains(member);
                TimeSpan away = Since(_here, member, !isAway), unseen = Since(_seen, member, state.SeenBy.Contains(member.Address));
                if (isWithLeader && (isAway || unseen > UnseenMax))
                {
                    _daemon.GoOnWithout(member.UniqueAddress);
                }

                // Akka removes a member that was put out only once it is away, and lets no successor join before. Its connection may stand all the while.
                if (member.Status == MemberStatus.Down && !isAway)
                {
                    _daemon.MarkEnded(member.UniqueAddress);
                }

                // One that was leaving when its connection ended has left.
                bool isOut = away > _setup.AwayMax || member.Status is MemberStatus.Leaving or MemberStatus.Exiting
                    || (MemberName.Of(member.Address) is { } name && _setup.Relay.ConnectedMembers.IsExpelled(name));
                if (_setup.Leads && isAway && isOut)
                {
                    _cluster.Down(member.Address);
                }
            }
        }

        /// <summary>For how long something has not been so of a member.</summary>
        private static TimeSpan Since(Dictionary<UniqueAddress, long> last, Member member, bool isNow)
        {
            long now = Environment.TickCount64;
            if (isNow || !last.TryGetValue(member.UniqueAddress, out long then))
            {
                last[member.UniqueAddress] = then = now;
            }

            return TimeSpan.FromMilliseconds(now - then);
        }

        private sealed record Look;
    }
}
