namespace FedActors.Cluster.Membership;

/// <summary>
/// The cluster membership of a site's node. Its actor system starts immediately and joins when a seed node's greeting frame
/// arrives.
/// </summary>
internal sealed class CentreMembership : IClusterMembership, IAsyncDisposable
{
    // The timeout for leaving the cluster while connected. Leaving takes several round trips, and the seed node may wait four
    // seconds for another, unresponsive node.
    private static readonly TimeSpan LeaveConnectedMax = TimeSpan.FromSeconds(5);

    private readonly AssociationTable _port;

    public CentreMembership(PeerIdentity identity, Action<string> say, MemberOptions? options = null)
    {
        AkkaInternals.Require(AkkaInternals.OfCluster);
        _port = new AssociationTable(MemberName.Of(identity)!.Value, new AssociationOptions(), TimeProvider.System)
        {
            Ended = (peer, reason) => say($"the cluster connection with {peer} has ended: {reason}"),
            Refused = (by, reason) => say($"{by} refused a cluster message: {reason}"),
        };
        Member = new ClusterMember(_port, seed: null, say, options);
        _ = Member.BeginAsync();
    }

    public ClusterMember Member { get; }

    public Func<ChannelQueue, IChannelEnd> PrepareAttach() =>
        new Uplink(_port) { Connected = Member.GreetingHandler(), PutOut = Member.OnPutOut }.Attach;

    public Task LeaveAsync(TimeSpan timeMax) => Member.LeaveAsync(timeMax, LeaveConnectedMax);

    public ValueTask DisposeAsync() => Member.DisposeAsync();
}
