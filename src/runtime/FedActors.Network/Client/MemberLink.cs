namespace FedActors.Network.Client;

/// <summary>
/// A node's connection to the cluster for the lifetime of its process. It uses the session's channel, or a dedicated connection
/// before, between and after runs. Thread-safe.
/// </summary>
/// <param name="membership">The node's cluster membership; not disposed by this class.</param>
/// <param name="seeds">The https addresses of the seed nodes.</param>
/// <param name="refused">Called with the reason when this node is temporarily refused by the cluster.</param>
internal sealed class MemberLink(IClusterMembership membership, IReadOnlyList<string> seeds, Action<Refusal> refused) : IClusterMembership, IAsyncDisposable
{
    // How long to wait for the next session before opening a dedicated connection. During a run, the next session starts within
    // this time.
    private static readonly TimeSpan SessionWait = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private ClusterLink? _link;
    private int _carrying;

    /// <summary>Starts connecting. Call it only once.</summary>
    public void Begin(PeerTransport transport)
    {
        lock (_lock)
        {
            _link = new ClusterLink(transport) { Refused = refused };
            Seek();
        }
    }

    public Func<ChannelQueue, IChannelEnd> PrepareAttach()
    {
        Func<ChannelQueue, IChannelEnd> attach = membership.PrepareAttach();
        return outgoing => new SessionEnd(attach(outgoing), this);
    }

    public Task LeaveAsync(TimeSpan timeMax) => membership.LeaveAsync(timeMax);

    public async ValueTask DisposeAsync()
    {
        ClusterLink? link;
        lock (_lock)
        {
            (link, _link) = (_link, null);
        }

        await (link?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    private void OnCarrying()
    {
        lock (_lock)
        {
            _carrying++;
            _link?.Rest();
        }
    }

    private void OnSessionOver()
    {
        lock (_lock)
        {
            if (--_carrying == 0)
            {
                Seek();
            }
        }
    }

    private void Seek() => _link?.Seek(seeds, membership.PrepareAttach, SessionWait);

    /// <summary>
    /// The receiver for a session's cluster channel. The session replaces the previous connection only after the seed node's
    /// first frame has arrived.
    /// </summary>
    private sealed class SessionEnd(IChannelEnd end, MemberLink link) : IChannelEnd
    {
        private bool _isCarrying;

        public void Receive(ReadOnlyMemory<byte> frame)
        {
            end.Receive(frame);
            if (!_isCarrying)
            {
                _isCarrying = true;
                link.OnCarrying();
            }
        }

        public void ReceiveTooLong(long bytes) => end.ReceiveTooLong(bytes);

        public void End()
        {
            end.End();
            if (_isCarrying)
            {
                link.OnSessionOver();
            }
        }
    }
}
