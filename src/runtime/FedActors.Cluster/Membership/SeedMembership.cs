namespace FedActors.Cluster.Membership;

/// <summary>
/// The cluster membership of a seed node. Its relay and actor system start immediately. When the first site's node connects as
/// a member, the seed nodes form a cluster by joining the seed node that holds the lease. Thread-safe.
/// </summary>
internal sealed class SeedMembership : IAsyncDisposable
{
    private readonly AssociationTable _port;
    private readonly Relay _relay;
    private readonly ClusterMember _member;
    private readonly ClusterLink _link;
    private readonly Lock _lock = new();
    private MemberName? _leader;
    private bool _hasCentres;

    /// <summary>Creates the cluster membership for a seed node that is not yet a leader or a standby.</summary>
    /// <param name="awayMax">How long a member may be unreachable before it is evicted.</param>
    /// <param name="options">
    /// Extra settings and actors for the actor system. If they include a host program's actors, the cluster forms without
    /// waiting for nodes.
    /// </param>
    public SeedMembership(PeerIdentity identity, PeerTransport transport, Action<string> say, RefusalHandler refused, TimeSpan? awayMax = null, MemberOptions? options = null)
    {
        AkkaInternals.Require(AkkaInternals.OfCluster);
        _port = new AssociationTable(MemberName.Of(identity)!.Value, new AssociationOptions(), TimeProvider.System) { Refused = (by, detail) => refused(by, Reasons.WrongRole, $"refused by {by}: {detail}") };
        _relay = new Relay(_port, refused) { CentreSeen = OnCentre, ProcessOf = name => _member!.ProcessOf(name), Greeted = OnGreeting };
        _member = new ClusterMember(_port, new SeedSetup(_relay, _port.Self, () => Leader, awayMax ?? SeedSetup.AwayUsual), say, options) { IsUp = _relay.Greet };
        _link = new ClusterLink(transport);
        _hasCentres = options?.Actors is not null;
        _ = _member.BeginAsync();
    }

    private MemberName? Leader
    {
        get
        {
            lock (_lock)
            {
                return _leader;
            }
        }
    }

    /// <summary>All members as this seed node sees them; empty until a cluster has formed.</summary>
    public IReadOnlyList<MemberView> Members => _member.Members;

    /// <summary>The peers connected to any seed node, including those that have not joined yet.</summary>
    public IEnumerable<MemberName> Connected => _relay.ConnectedMembers.All;

    /// <summary>The cluster member and its actor system.</summary>
    public ClusterMember Member => _member;

    /// <summary>Attaches the connection of a node or another seed node.</summary>
    public IChannelEnd Attach(PeerIdentity who, ChannelQueue outgoing) => _relay.Attach(MemberName.Of(who)!.Value, outgoing);

    /// <summary>Evicts a member whose certificate was revoked, without waiting for it to reconnect.</summary>
    public void Expel(PeerIdentity who) => _relay.ConnectedMembers.Expel(MemberName.Of(who)!.Value);

    /// <summary>Records that this seed node holds the lease.</summary>
    public void Lead() => Settle(_port.Self, null);

    /// <summary>Records that another seed node holds the lease.</summary>
    public void Follow(string name, Uri address) => Settle(new MemberName(PeerRole.Seed, name), address);

    public async ValueTask DisposeAsync()
    {
        await _member.LeaveAsync(TimeSpan.FromSeconds(1));
        await _link.DisposeAsync();
        await _member.DisposeAsync();
    }

    private void Settle(MemberName leader, Uri? address)
    {
        lock (_lock)
        {
            _leader = leader;
            if (address is null)
            {
                _link.Rest();
            }
            else
            {
                _link.Seek([address.AbsoluteUri], () => outgoing => _relay.Attach(leader, outgoing));
            }

            Join();
        }
    }

    private void OnCentre()
    {
        lock (_lock)
        {
            if (!_hasCentres)
            {
                _hasCentres = true;
                Join();
            }
        }
    }

    /// <summary>
    /// If leadership changes while the first members join, two seed nodes may each have formed a cluster. Only the leader's
    /// cluster is kept: the standbys and their nodes detect that they are not members of that cluster, and join it.
    /// </summary>
    private void OnGreeting(Greeting greeting)
    {
        if (greeting.Known is not null && greeting.Seed == Leader)
        {
            _member.OnGreeting(greeting);
        }
    }

    private void Join()
    {
        if (_hasCentres && _leader is { } leader)
        {
            _ = _member.JoinAsync(leader);
        }
    }
}
