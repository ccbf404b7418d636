using Akka.Actor;
using Akka.Cluster;

namespace FedActors.Cluster.Membership;

/// <summary>
/// A downing provider that tolerates an unreachable member for a long time, while other members can still join and leave. In a
/// network partition, only the side with the lease holder changes the membership. Akka instantiates this class by reflection
/// with these parameters.
/// </summary>
internal sealed class PatientDowning(ActorSystem system, Akka.Cluster.Cluster cluster) : IDowningProvider
{
    public TimeSpan DownRemovalMargin => TimeSpan.Zero;

    public Props? DowningActorProps => system.Settings.Setup.Get<SeedSetup>() is { HasValue: true } setup ? ActorProps.Of(() => new Judge(cluster, setup.Value)) : null;

    private sealed class Judge : ReceiveActor, IWithTimers
    {
        // Gossip reaches every healthy member within this time. A member that has not seen the latest state by then is busy or
        // unreachable.
        private static readonly TimeSpan UnseenMax = TimeSpan.FromSeconds(3);

        private readonly Dictionary<UniqueAddress, long> _here = [], _seen = [];
        private readonly Akka.Cluster.Cluster _cluster;
        private readonly CoreDaemon _daemon = new(Context.System);
        private readonly SeedSetup _setup;

        public Judge(Akka.Cluster.Cluster cluster, SeedSetup setup)
        {
            (_cluster, _setup) = (cluster, setup);
            Receive<Look>(_ => OnLook(cluster.State));

            // A member that is excluded from gossip convergence is removed as soon as it leaves, so send it the final cluster
            // state explicitly.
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

            // Akka has elected a site's node as cluster leader. Seed nodes ignore gossip from sites, so this seed node would
            // never be admitted. Down this seed node so that it restarts and forms a new cluster.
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

                // Akka removes a downed member, and admits a new actor system at the same address, only after the member
                // becomes unreachable. The connection may still be open, so mark the member as unreachable explicitly.
                if (member.Status == MemberStatus.Down && !isAway)
                {
                    _daemon.MarkEnded(member.UniqueAddress);
                }

                // A member that was already leaving when it became unreachable is downed immediately.
                bool isOut = away > _setup.AwayMax || member.Status is MemberStatus.Leaving or MemberStatus.Exiting
                    || (MemberName.Of(member.Address) is { } name && _setup.Relay.ConnectedMembers.IsExpelled(name));
                if (_setup.Leads && isAway && isOut)
                {
                    _cluster.Down(member.Address);
                }
            }
        }

        /// <summary>
        /// Returns the time since a condition was last true for a member, or since the first call for that member if it has
        /// never been true.
        /// </summary>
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
