namespace FedActors.Cluster.Membership;

/// <summary>
/// A seed in the cluster. Its relay and its actor system start at once; the seeds form a cluster when the first member node connects.
/// The others join the seed that holds the lease. Safe for many threads.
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

    /// <summary>A seed that neither leads nor follows.</summary>
    /// <param name="awayMax">How long a member may be away before it is put out.</param>
    /// <param name="options">What an operator or a program adds to the actor system; a program's own actors do not wait for data centres.</param>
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

    /// <summary>Everybody, as this seed sees it; nobody in a federation of guests.</summary>
    public IReadOnlyList<MemberView> Members => _member.Members;

    /// <summary>Who is connected with this seed or another one, members or not yet.</summary>
    public IEnumerable<MemberName> Connected => _relay.ConnectedMembers.All;

    /// <summary>The membership, and the actor system.</summary>
    public ClusterMember Member => _member;

    /// <summary>A node or another seed is connected.</summary>
    public IChannelEnd Attach(PeerIdentity who, ChannelQueue outgoing) => _relay.Attach(MemberName.Of(who)!.Value, outgoing);

    /// <summary>A member's certificate was revoked: it is put out without waiting whether it comes back.</summary>
    public void Expel(PeerIdentity who) => _relay.ConnectedMembers.Expel(MemberName.Of(who)!.Value);

    /// <summary>This seed has the lease.</summary>
    public void Lead() => Settle(_port.Self, null);

    /// <summary>Another seed has the lease.</summary>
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
                _link.Seek([address.AbsoluteUri], outgoing => _relay.Attach(leader, outgoing));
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
    /// Two seeds may each have begun a cluster when the lead has changed while the first members joined. The one of the seed that leads stays: its followers, and
    /// their data centres, hear that it does not know them, and join it anew.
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
