using Akka.Actor;
using Akka.Cluster;

namespace FedActors.Cluster.Membership;

/// <summary>
/// Pushes membership changes to members immediately. Akka gossips to one random member at a time, and joins and leaves wait
/// until all have converged. With hundreds of nodes that can gossip only with seed nodes, that would take minutes or need a
/// permanently high gossip rate.
/// </summary>
internal sealed class PromptGossip : ReceiveActor, IWithTimers
{
    // Limits the total number of member entries gossiped at once. Each message lists all members, so the larger the cluster,
    // the fewer members are notified at once.
    private const int RowsAtOnceMax = 1000;

    // During a burst of joins, gossip would be out of date on arrival, so it is delayed until the joins pause briefly or the
    // maximum delay expires.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100), CalmMax = TimeSpan.FromSeconds(1), Patience = TimeSpan.FromSeconds(5);

    private readonly Dictionary<Address, (int Change, long At)> _told = [];
    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(Context.System);
    private readonly CoreDaemon _daemon = new(Context.System);
    private readonly MemberName _self;
    private readonly Relay _relay;
    private int _change;
    private long _changedAt, _calledAt;

    /// <param name="relay">Tracks the connected members. Disconnected members are updated when they reconnect.</param>
    public PromptGossip(MemberName self, Relay relay)
    {
        (_self, _relay) = (self, relay);
        Receive<Look>(_ => LookRound());

        // Notify the other seed nodes immediately, because the leaving member's connections may close soon.
        Receive<ClusterEvent.MemberLeft>(_ =>
        {
            _change++;
            LookSoon();
            foreach (Member seed in _cluster.State.Members.Where(member => member.HasRole(MemberName.SeedRole) && member.Address != _cluster.SelfAddress))
            {
                _daemon.Inform(seed.Address);
            }
        });

        Receive<ClusterEvent.IMemberEvent>(_ =>
        {
            _change++;
            _changedAt = Environment.TickCount64;
            LookSoon();
        });

        // Subscribes to all cluster events in order to catch SeenChanged, which is internal to Akka. A converged cluster raises
        // no events, so the timer stays off.
        Receive<ClusterEvent.IClusterDomainEvent>(_ => LookSoon());
        _cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.IClusterDomainEvent));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private void LookSoon()
    {
        if (!Timers.IsTimerActive(nameof(Look)))
        {
            Timers.StartSingleTimer(nameof(Look), new Look(), Pause);
        }
    }

    private void LookRound()
    {
        long now = Environment.TickCount64;
        ClusterEvent.CurrentClusterState state = _cluster.State;
        Member[] behind = [.. state.Members.Where(member => !state.SeenBy.Contains(member.Address) && MemberName.Of(member.Address) is { } name && _relay.ConnectedMembers.IsAt(name, _self))];
        if (behind.Length == 0)
        {
            _told.Clear();
            _calledAt = 0;
            return;
        }

        LookSoon();
        _calledAt = _calledAt == 0 ? now : _calledAt;
        if (now - _changedAt < Pause.TotalMilliseconds && now - _calledAt < CalmMax.TotalMilliseconds)
        {
            return;
        }

        // Notify Up members first, because joining members are admitted only after the Up members have converged.
        foreach (Member member in behind.Where(member => IsDue(member.Address, now)).OrderByDescending(member => member.Status == MemberStatus.Up).Take(1 + (RowsAtOnceMax / state.Members.Count)))
        {
            _told[member.Address] = (_change, now);
            _daemon.Inform(member.Address);
        }
    }

    private bool IsDue(Address member, long now) => !_told.TryGetValue(member, out (int Change, long At) told) || told.Change != _change || now - told.At > Patience.TotalMilliseconds;

    private sealed record Look;
}
