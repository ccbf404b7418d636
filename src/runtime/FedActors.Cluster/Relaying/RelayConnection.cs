namespace FedActors.Cluster.Relaying;

/// <summary>One member's connection to a seed node's relay.</summary>
internal sealed class RelayConnection : IChannelEnd
{
    /// <summary>
    /// The per-second limit on a node's association requests and Akka.Cluster messages. Each one can trigger a reply with the
    /// full cluster state, and gossip to all members.
    /// </summary>
    public const int NewsPerSecond = 50;
    private const int NewsBurst = 10 * NewsPerSecond, NoticesPerSecond = 5, NoticesBurst = 20;

    private static readonly TimeSpan RemindAfter = TimeSpan.FromSeconds(10);

    private readonly Relay _relay;
    private readonly InboundLimiter? _inflow;
    private readonly TokenBucket _notices, _news;
    private readonly TimeProvider _time;
    private long? _remindedAt;

    public RelayConnection(Relay relay, MemberName peer, ChannelQueue outgoing, TimeProvider time)
    {
        (_relay, Peer, Outgoing, _time) = (relay, peer, outgoing, time);
        _notices = new TokenBucket(NoticesPerSecond, NoticesBurst, time);
        _news = new TokenBucket(NewsPerSecond, NewsBurst, time);

        // Seed nodes are not rate-limited, because they forward the traffic of all their nodes.
        _inflow = peer.IsSeed ? null : new InboundLimiter(frame => relay.Take(this, frame), time);
    }

    public MemberName Peer { get; }

    public ChannelQueue Outgoing { get; }

    public void Receive(ReadOnlyMemory<byte> frame)
    {
        if (_inflow is null)
        {
            _relay.Take(this, frame);
        }
        else if (_inflow.Take(frame) is { } isKept && (_remindedAt is not { } last || _time.GetElapsedTime(last) > RemindAfter))
        {
            _remindedAt = _time.GetTimestamp();
            _relay.Refuse(this, Reasons.RateLimited, $"{Peer} exceeds the limit of {InboundLimiter.BytesPerSecond / 1_000_000} "
                + $"MB or {InboundLimiter.BytesPerSecond / InboundLimiter.FrameBytes} messages per second that a seed node "
                + "accepts from one cluster member: "
                + $"{(isKept ? "the sender is being throttled" : "excess messages are dropped while the sender ignores flow control")}.");
        }
    }

    public void ReceiveTooLong(long bytes) =>
        _relay.Refuse(this, Reasons.TooLarge, $"{Peer} sent a frame of {bytes} bytes to the cluster; the limit is "
            + $"{Frame.BytesMax}.");

    public void End()
    {
        Outgoing.Close();
        _inflow?.Dispose();
        _relay.Detach(this);
    }

    /// <summary>Returns false if the frame would exceed the <see cref="NewsPerSecond"/> rate limit.</summary>
    public bool MayTell(in Frame frame) =>
        Peer.IsSeed || frame.Kind != FrameKind.Data || !AkkaMessage.TryRead(frame.Payload.Span, out AkkaMessage message)
            || !(message.IsOfCluster || message.IsInstruction) || _news.Take(1) == TimeSpan.Zero;

    /// <summary>Notifies the member that one of its frames was refused. These notices are rate-limited.</summary>
    public void Tell(MemberName from, string reason)
    {
        if (_notices.Take(1) == TimeSpan.Zero)
        {
            Outgoing.TryAdd(new Frame { Kind = FrameKind.Refused, Sender = from, Receiver = Peer, Payload = Encoding.UTF8.GetBytes(reason) }.ToBytes(), isUrgent: false);
        }
    }
}
