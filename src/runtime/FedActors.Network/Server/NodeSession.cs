using System.Net.WebSockets;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Server;

/// <summary>
/// The server side of one node's WebSocket. Frames are queued and written on the thread pool. A session holds no thread, and an
/// idle one holds no buffer.
/// </summary>
/// <param name="socket">The WebSocket; its owner disposes it after <see cref="End"/>.</param>
/// <param name="frames">The underlying connection; null if frames cannot be batched.</param>
internal sealed class NodeSession(WebSocket socket, FrameBatch? frames, Peer peer, ServerLimits limits, TimeProvider time) : IThreadPoolWorkItem
{
    private static readonly TimeSpan GoodbyeMax = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Queue<ReadOnlyMemory<byte>> _waiting = new();
    private readonly TokenBucket _messages = new(limits.MessagesPerSecond, limits.MessagesBurst, time);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SessionReceipts _receipts = new();
    private readonly FrameReceiver _receiver = new(socket, WireSide.Node, limits.FragmentsMax, time);
    private (WebSocketCloseStatus Status, string Text)? _closing;
    private ConnectionChannel? _channel;
    private AggregatorMessage.UpdateReady? _offered;

    // The number of frames at the end of the queue that are held. A writer that is still running must not take them.
    private int _held;
    private bool _isWriting;
    private bool _isOver;

    public Peer Peer => peer;

    /// <inheritdoc cref="RunInput.SessionLost.ConnectTime"/>
    public TimeSpan ConnectTime { get; init; }

    public SessionLiveness Liveness { get; } = new(frames, peer.Link, limits, time);

    /// <summary>
    /// Records that an upload has already served as this UpdateReady message, so that the copy that the node sends afterwards
    /// is not reported as late.
    /// </summary>
    public void NoteOffered(AggregatorMessage.UpdateReady offer) => Volatile.Write(ref _offered, offer);

    /// <summary>
    /// Whether an upload has already served as this UpdateReady message. Returns true only once, so that a retry by the node is
    /// not suppressed.
    /// </summary>
    public bool WasOffered(AggregatorMessage.UpdateReady offer) =>
        Volatile.Read(ref _offered) is { } made && (made.Key, made.Note.Body) == (offer.Key, offer.Note.Body)
        && Interlocked.CompareExchange(ref _offered, null, made) == made;

    /// <summary>The offer that takes effect when its upload is complete.</summary>
    public AggregatorMessage.UpdateReady? EarlyOffer { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public PeerIdentity Identity => peer.Identity;

    public ClientId Client => peer.Client;

    public X509Certificate2 Certificate => peer.Certificate;

    /// <summary>The connection's sequence number on this seed node, in order of arrival.</summary>
    public long Dial { get; init; }

    /// <summary>The run named in the session's request. See <see cref="LaneRouter.RunOf"/>.</summary>
    public string? Run { get; init; }

    /// <summary>The hub that the session belongs to; null until it is known.</summary>
    public SessionHub? Hub { get; set; }

    public Incarnation Incarnation { get; set; }

    /// <summary>The leader's run parameters at the time the session was accepted; null before the handshake completes.</summary>
    public LeaderTerms? Terms { get; set; }

    /// <inheritdoc cref="WelcomeTerms.AnswerBytesMax"/>
    public int AnswerBytesMax { get; set; }

    public bool AnswersFollowUps { get; set; }

    /// <summary>The last follow-up query; see <see cref="FollowUpLinks.InputOf"/>.</summary>
    public WireMessage.FollowUp? Asked { get; set; }

    public WireMessage.FollowUp? Answered { get; set; }

    public ArrayBufferWriter<byte> Answer => field ??= new();

    public string Software { get; set; } = "";

    /// <summary>The number of examples reported in the node's last heartbeat; null before the first heartbeat.</summary>
    public long? Examples { get; set; }

    /// <summary>If the node is a region, the number of sites in the region; otherwise null.</summary>
    public int? Centres { get; set; }

    public DateTimeOffset ConnectedAt { get; } = time.GetUtcNow();

    /// <summary>
    /// When the last frame arrived. A stalled node is considered disconnected from this time, not from when its connection is
    /// closed.
    /// </summary>
    public DateTimeOffset HeardAt => _receiver.HeardAt;

    public bool IsClosing => _closing is not null;

    /// <summary>The node's reason for rejecting the run; null unless the node closed the session to reject the run.</summary>
    public string? Objection => socket.CloseStatus == WebSocketCloseStatus.PolicyViolation && !IsClosing ? socket.CloseStatusDescription : null;

    /// <summary>Attaches the cluster channel, whose frames are sent whenever no session frame is ready.</summary>
    public void Open(ConnectionChannel channel)
    {
        _channel = channel;
        channel.Outgoing.Attend(() =>
        {
            lock (_lock)
            {
                StartWriting();
            }
        });
    }

    /// <summary>Returns a receipt's frame, omitting the parts already sent in this session.</summary>
    public byte[] FrameOf(ClientMessage.Receipted receipt) => _receipts.FrameOf(receipt);

    /// <summary>Queues a frame for sending.</summary>
    /// <param name="isHeld">
    /// Whether to hold the frame for batching, until <see cref="Release"/> is called or a frame that is not held follows it.
    /// </param>
    /// <returns>False if the queue is full. The session is then aborted, because its node is not reading.</returns>
    public bool Send(ReadOnlyMemory<byte> frame, bool isHeld = false)
    {
        lock (_lock)
        {
            if (_closing is not null)
            {
                return true;
            }

            if (_waiting.Count < limits.SessionQueueMax)
            {
                _waiting.Enqueue(frame);
                _held = isHeld ? _held + 1 : 0;
                if (!isHeld)
                {
                    StartWriting();
                }

                return true;
            }
        }

        Cut();
        return false;
    }

    /// <summary>Sends a frame from the calling thread, unless a write is in progress. The caller must hold no lock.</summary>
    public void SendNow(ReadOnlyMemory<byte> frame)
    {
        Send(frame, isHeld: true);
        bool wasWriting;
        lock (_lock)
        {
            (wasWriting, _isWriting, _held) = (_isWriting, true, 0);
        }

        if (!wasWriting)
        {
            _ = Write();
        }
    }

    /// <summary>Logs the refusal, sends it, and ends the session.</summary>
    public void Refuse(Refusal refusal, RefusalLog log)
    {
        log.Note(Identity, "session", refusal.Reason, refusal.Detail);
        Close(WebSocketCloseStatus.PolicyViolation, refusal.Reason, SessionFrames.Of(new WireMessage.Refused(refusal)));
    }

    public void Release()
    {
        lock (_lock)
        {
            if (_held > 0)
            {
                _held = 0;
                StartWriting();
            }
        }
    }

    /// <summary>Queues an optional last frame and the close frame. Only the first call has an effect.</summary>
    public void Close(WebSocketCloseStatus status, string text, ReadOnlyMemory<byte> last = default)
    {
        lock (_lock)
        {
            if (_closing is null)
            {
                (_closing, _held, Liveness.IsDropped) = ((status, text), 0, true);
                if (!last.IsEmpty)
                {
                    _waiting.Enqueue(last);
                }

                StartWriting();
            }
        }
    }

    public void Cut()
    {
        lock (_lock)
        {
            _closing ??= (WebSocketCloseStatus.PolicyViolation, "");
            _waiting.Clear();
        }

        socket.Abort();
        _ended.TrySetResult();
    }

    /// <summary>Ends the session after the WebSocket has itself sent a close frame for a protocol error.</summary>
    public void Leave()
    {
        lock (_lock)
        {
            _closing ??= (WebSocketCloseStatus.ProtocolError, "");
            _waiting.Clear();
        }

        _ended.TrySetResult();
    }

    /// <summary>
    /// Waits until the close frame is sent, or aborts the connection on timeout. The socket is not used afterwards.
    /// </summary>
    public async Task End()
    {
        Close(WebSocketCloseStatus.NormalClosure, "");
        try
        {
            await _ended.Task.WaitAsync(GoodbyeMax, time);
        }
        catch (TimeoutException)
        {
            Cut();
        }

        lock (_lock)
        {
            _isOver = true;
        }

        _channel?.End.End();
    }

    /// <summary>
    /// Returns the next decoded message, or null if the node has closed the session. The message's body is valid until the next
    /// call.
    /// </summary>
    /// <exception cref="WireException">The frame is not a valid protocol message.</exception>
    /// <exception cref="WebSocketException">The connection is broken, or the peer violated the WebSocket protocol.</exception>
    public async Task<WireMessage?> Receive(CancellationToken cancellation) =>
        await _receiver.NextAsync(_channel, isWelcomed: Terms is not null, AnswerBytesMax, cancellation) is { } message
            ? _receipts.Complete(message)
            : null;

    /// <summary>Delays the session if the node exceeds its message rate limit.</summary>
    public async ValueTask Pace(CancellationToken cancellation)
    {
        TimeSpan wait = _messages.Take(1);
        if (wait > TimeSpan.Zero)
        {
            await Task.Delay(wait, time, cancellation);
        }
    }

    void IThreadPoolWorkItem.Execute() => _ = Write();

    /// <summary>The caller must hold the lock.</summary>
    private void StartWriting()
    {
        if (!_isWriting)
        {
            _isWriting = true;
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    private async Task Write()
    {
        try
        {
            (WebSocketCloseStatus Status, string Text)? goodbye;
            while (Next(out goodbye) is { } next)
            {
                await socket.SendAsync(next.Frame, next.Type, endOfMessage: true, CancellationToken.None);
            }

            if (goodbye is { } closing)
            {
                await socket.CloseOutputAsync(closing.Status, closing.Text, CancellationToken.None);
                _ended.TrySetResult();
                await Task.Delay(GoodbyeMax, time);
                CutIfOpen();
            }
        }
        catch (Exception error) when (error is WebSocketException or OperationCanceledException or IOException or ObjectDisposedException or InvalidOperationException)
        {
            // The node has disconnected. The receive loop also detects the disconnection and reports the lost session.
            Cut();
        }
    }

    /// <summary>Aborts the connection if the node has not answered the close frame.</summary>
    private void CutIfOpen()
    {
        // Do not abort after the request has ended, because its connection may be serving another request.
        lock (_lock)
        {
            if (!_isOver)
            {
                socket.Abort();
            }
        }
    }

    private (ReadOnlyMemory<byte> Frame, WebSocketMessageType Type)? Next(out (WebSocketCloseStatus Status, string Text)? goodbye)
    {
        lock (_lock)
        {
            goodbye = _closing;
            if (_waiting.Count > _held)
            {
                frames?.HasMore = _waiting.Count > _held + 1;
                ReadOnlyMemory<byte> next = _waiting.Dequeue();
                return (next, RoundFrames.Begins(next.Span) ? WebSocketMessageType.Binary : WebSocketMessageType.Text);
            }

            if (_closing is null && _channel is { } channel && channel.Outgoing.TryTake(out ReadOnlyMemory<byte> frame))
            {
                return (frame, WebSocketMessageType.Binary);
            }

            // Nothing may be written after the close frame.
            _isWriting = _closing is not null;
            return null;
        }
    }
}
