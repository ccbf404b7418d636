namespace FedActors.Cluster.Membership;

/// <summary>A node in the cluster. Its actor system starts at once, and joins when a seed has greeted it.</summary>
internal sealed class CentreMembership : IClusterMembership, IAsyncDisposable
{
    // Leaving takes several exchanges with the seed, which may wait four seconds for another data centre that is silent.
    private static readonly TimeSpan LeaveConnectedMax = TimeSpan.FromSeconds(5);

    private readonly Uplink _uplink;

    public CentreMembership(PeerIdentity identity, Action<string> say, MemberOptions? options = null)
    {
        AkkaInternals.Require(AkkaInternals.OfCluster);
        var port = new AssociationTable(MemberName.Of(identity)!.Value, new AssociationOptions(), TimeProvider.System)
        {
            Ended = (peer, reason) => say($"the connection with {peer} in the cluster has ended: {reason}"),
            Refused = (by, reason) => say($"refused by {by} in the cluster: {reason}"),
        };
        Member = new ClusterMember(port, seed: null, say, options);
        _uplink = new Uplink(port) { Connected = Member.OnGreeting, PutOut = Member.OnPutOut };
        _ = Member.BeginAsync();
    }

    public ClusterMember Member { get; }

    public IChannelEnd Attach(ChannelQueue outgoing) => _uplink.Attach(outgoing);

    public void Leave(TimeSpan timeMax) => Member.LeaveAsync(timeMax, LeaveConnectedMax).GetAwaiter().GetResult();

    public ValueTask DisposeAsync() => Member.DisposeAsync();
}
