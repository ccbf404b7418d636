using System.Net.WebSockets;
using System.Threading.Channels;

namespace FedActors.Network.Client;

/// <summary>One session with the leader, from the welcome message until the connection ends.</summary>
internal sealed class NodeSession : IDisposable
{
    // A client normally has only a few messages in flight. More accumulate only on a stalled connection, and the state machines
    // resend dropped ones.
    private const int OutboxMax = 256;

    // How long the acknowledgement of a task is delayed. The acknowledgement is unnecessary if training finishes quickly and
    // the update is sent first.
    private static readonly TimeSpan AcceptedWaitMax = TimeSpan.FromMilliseconds(50);

    private readonly FrameSocket _socket;
    private readonly Timer _accepted;
    // A null item wakes the writer to send cluster frames.
    private readonly Channel<WireMessage?> _outbox = Channel.CreateBounded<WireMessage?>(new BoundedChannelOptions(OutboxMax)
    {
        SingleReader = true,
        FullMode = BoundedChannelFullMode.DropWrite,
        AllowSynchronousContinuations = true,
    });

    private readonly TaskCompletionSource _sent = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _received = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SessionOffers _offers;
    private int _isWoken;

    private NodeSession(Uri seed, FrameSocket socket, WelcomeTerms terms) => 
        (Seed, _socket, Terms, _offers, _accepted) = (seed, socket, terms, new SessionOffers(terms), new Timer(_ => _outbox.Writer.TryWrite(null)));

    public Uri Seed { get; }

    public WelcomeTerms Terms { get; }

    public bool IsSilent => _socket.IsSilent;

    private Action<FollowUpQuery>? FollowUp { get; init; }

    /// <summary>Connects and performs the handshake. Returns either the session or the refusal.</summary>
    /// <param name="patienceFactor">The multiplier for the timeouts; at least 1.</param>
    /// <param name="isFirst">
    /// Whether to upgrade the connection over which the node has just asked about the run, which saves the TCP and TLS
    /// handshakes. Later attempts follow a failure, after which pooled connections may be dead.
    /// </param>
    public static async Task<(NodeSession? Session, Refusal? Refusal)> OpenAsync(
        Uri seed, PeerTransport transport, NodeLinkOptions options, int patienceFactor, bool isFirst,
        Func<AggregatorMessage.Hello?> earlyHello, CancellationToken cancellation)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        patience.CancelAfter(transport.ForLink(transport.ConnectTimeout * patienceFactor));
        Func<ChannelQueue, IChannelEnd>? cluster = options.IsConcurrent ? null : transport.Cluster?.PrepareAttach();
        var address = seed.At(LaneQuery.Add(WirePaths.Session, options.Lane));
        FrameSocket socket = await FrameSocket.DialAsync(
            isFirst ? transport.Bulk : transport.Control, address, options.PingInterval, options.PingTimeout, patience.Token,
            transport.ConnectTime);
        try
        {
            patience.CancelAfter(transport.ForLink(options.WelcomeTimeout * patienceFactor));
            string[]? channels = cluster is null ? null : [ConnectionChannel.Name];
            channels = options.FollowUp is null ? channels : [.. channels ?? [], WireMessage.FollowUp.Channel];
            AggregatorMessage.Hello? hello = isFirst ? earlyHello() : null;
            await socket.SendAsync(new WireMessage.Open([ProtocolVersion.Current], options.Boot, options.Software, channels),
                patience.Token, hasMore: hello is not null);
            if (hello is not null)
            {
                await socket.SendAsync(new WireMessage.FromNode(hello), patience.Token);
            }

            switch (await socket.ReceiveAsync(patience.Token))
            {
                case WireMessage.Welcome welcome:
                    RequireVersion(welcome.Terms);
                    socket.IsWelcomed = true;
                    var session = new NodeSession(seed, socket, welcome.Terms) { FollowUp = options.FollowUp };
                    if (cluster is not null && welcome.Terms.Channel == ConnectionChannel.Name)
                    {
                        socket.Channel = ConnectionChannel.Of(cluster);
                    }

                    socket = null!;
                    return (session, null);
                case WireMessage.Refused refused:
                    return (null, refused.Refusal);
                case null:
                    throw new IOException($"the connection was {socket.CloseReason} before the welcome message arrived");
                default:
                    throw new WireException(Reasons.Malformed, "the first frame is neither a welcome message nor a refusal.");
            }
        }
        finally
        {
            socket?.Dispose();
        }
    }

    /// <inheritdoc cref="FrameSocket.Watch"/>
    public void Watch(SilenceProbe probe) => _socket.Watch(probe);

    /// <summary>Queues a message, or drops it if the queue is full.</summary>
    public void Send(WireMessage.FromNode message) => _outbox.Writer.TryWrite(message);

    /// <summary>
    /// Sends and receives until the session ends. Returns the reason, and the seed node's refusal if it sent one.
    /// </summary>
    public async Task<(string Reason, Refusal? Refusal)> AttendAsync(Action<WireMessage.FromSeed> deliver, CancellationToken cancellation)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        _socket.Channel?.Outgoing.Attend(Wake);
        Task sending = SendAllAsync(ending);
        try
        {
            return await ReceiveAllAsync(deliver, ending.Token);
        }
        finally
        {
            _outbox.Writer.TryComplete();
            await ending.CancelAsync();
            await sending;
            _received.TrySetResult();
        }
    }

    /// <summary>Sends the queued messages and closes the session gracefully.</summary>
    public async Task LeaveAsync(TimeSpan timeMax)
    {
        using var patience = new CancellationTokenSource(timeMax);
        _outbox.Writer.TryComplete();
        try
        {
            await _sent.Task.WaitAsync(patience.Token);
            await _socket.CloseAsync(WebSocketCloseStatus.NormalClosure, "leaving", patience.Token);

            // Keep reading until the seed node also closes. Closing with unread data resets the connection, which could discard
            // this node's goodbye message.
            await _received.Task.WaitAsync(patience.Token);
        }
        catch (Exception error) when (DialFailure.IsExpected(error))
        {
            // If the close handshake fails, the seed node detects the broken connection instead.
            _sent.TrySetResult();
        }
    }

    /// <summary>Closes the session with a reason, so that the seed node knows why this node does not take part.</summary>
    public async Task RejectAsync(string reason, TimeSpan timeMax, WebSocketCloseStatus status = WebSocketCloseStatus.PolicyViolation)
    {
        using var patience = new CancellationTokenSource(timeMax);
        try
        {
            await _socket.CloseAsync(status, reason, patience.Token);
            while (await _socket.ReceiveAsync(patience.Token) is not null)
            {
                // Drain the incoming messages; otherwise a connection reset could discard the close frame.
            }
        }
        catch (Exception error) when (DialFailure.IsExpected(error))
        {
            // The seed node may not have received the reason for the rejection, but this node has logged it.
            _sent.TrySetResult();
        }
    }

    public void Dispose()
    {
        _accepted.Dispose();
        _socket.Channel?.End.End();
        _socket.Dispose();
    }

    private static void RequireVersion(WelcomeTerms terms)
    {
        if (terms.Version != ProtocolVersion.Current)
        {
            throw new WireException(Reasons.UnsupportedVersion, $"the seed node chose protocol version {terms.Version}, which "
                + "was not offered.");
        }
    }

    private async Task SendAllAsync(CancellationTokenSource ending)
    {
        try
        {
            WireMessage.FromNode? accepted = null;
            await foreach (WireMessage? message in _outbox.Reader.ReadAllAsync(ending.Token))
            {
                if (accepted is not null && !Ends(message, accepted))
                {
                    await SendAsync(accepted, IsSentAtOnce(message), ending.Token);
                }

                accepted = null;
                if (IsSentAtOnce(message))
                {
                    await SendAsync(message!, _outbox.Reader.TryPeek(out WireMessage? next) && IsSentAtOnce(next), ending.Token);
                }
                else if (message is WireMessage.FromNode delayed)
                {
                    accepted = delayed;
                    _accepted.Change(AcceptedWaitMax, Timeout.InfiniteTimeSpan);
                }

                Volatile.Write(ref _isWoken, 0);
                await SendChannelAsync(ending.Token);
            }

            await SendChannelAsync(ending.Token);
        }
        catch (Exception error) when (DialFailure.IsExpected(error))
        {
            // The connection is broken or closed. Wake the receiver, which reports the reason.
            await ending.CancelAsync();
        }
        finally
        {
            _sent.TrySetResult();
        }
    }

    /// <summary>Sends cluster frames as long as no session messages are queued.</summary>
    private async ValueTask SendChannelAsync(CancellationToken cancellation)
    {
        while (_outbox.Reader.Count == 0 && _socket.Channel is { } channel && channel.Outgoing.TryTake(out ReadOnlyMemory<byte> frame))
        {
            await _socket.SendAsync(frame, cancellation);
        }
    }

    /// <summary>
    /// Whether a message is sent without delay. Only a task acknowledgement is delayed, because the update may make it
    /// unnecessary.
    /// </summary>
    private static bool IsSentAtOnce(WireMessage? message) =>
        message is not (null or WireMessage.FromNode { Message: AggregatorMessage.TaskAccepted });

    private static bool Ends(WireMessage? message, WireMessage.FromNode accepted) =>
        message is WireMessage.FromNode { Message: AggregatorMessage.UpdateReady ready }
        && accepted.Message is AggregatorMessage.TaskAccepted task && ready.Key == task.Key;

    private void Wake()
    {
        // Queue only one wake-up, because additional wake-ups would displace session messages.
        if (Interlocked.Exchange(ref _isWoken, 1) == 0)
        {
            // Wake the writer from another thread. Otherwise the writer would run synchronously here, while the caller may hold
            // a lock.
            ThreadPool.UnsafeQueueUserWorkItem(outbox => outbox.TryWrite(null), _outbox.Writer, preferLocal: false);
        }
    }

    private async ValueTask SendAsync(WireMessage message, bool hasMore, CancellationToken cancellation)
    {
        try
        {
            await _socket.SendAsync(
                message is WireMessage.FromNode node ? _offers.Shorten(node) : message, cancellation, hasMore);
        }
        catch (WireException error) when (message is WireMessage.FromNode { Message: AggregatorMessage.UpdateReady ready })
        {
            // The message cannot be encoded, most likely because the loss is not finite. Decline the task so that the
            // aggregator does not wait.
            _offers.Forget();
            await _socket.SendAsync(new WireMessage.FromNode(new AggregatorMessage.TaskDeclined(ready.Key, error.Detail)), cancellation, hasMore);
        }
    }

    private async Task<(string Reason, Refusal? Refusal)> ReceiveAllAsync(Action<WireMessage.FromSeed> deliver, CancellationToken cancellation)
    {
        try
        {
            while (true)
            {
                switch (await _socket.ReceiveAsync(cancellation))
                {
                    case WireMessage.FromSeed seed:
                        deliver(seed);
                        break;
                    case WireMessage.FollowUp query:
                        StartAnswer(query);
                        break;
                    case WireMessage.Countersigned countersigned:
                        deliver(new WireMessage.FromSeed(_offers.Complete(countersigned.Receipt)));
                        break;
                    case WireMessage.Refused refused:
                        return (refused.Refusal.Detail, refused.Refusal);
                    case null:
                        return ($"the session was {_socket.CloseReason}", null);
                    default:
                        throw new WireException(Reasons.Malformed, "the seed node sent a second welcome message.");
                }
            }
        }
        catch (WireException error)
        {
            await _socket.CloseAsync(error.CloseStatus, error.Detail, cancellation);
            throw;
        }
    }

    private void StartAnswer(WireMessage.FollowUp query)
    {
        if (FollowUp is null)
        {
            throw new WireException(Reasons.UnknownType, "the seed node sent a follow-up query, but this session has none.");
        }

        FollowUp(new(query.Key, query.Number, query.Query, values => _outbox.Writer.TryWrite(
            new WireMessage.FollowUpAnswer(query.Key, query.Number, values.Length <= Terms.AnswerBytesMax ? values : default))));
    }
}
