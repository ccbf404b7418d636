using System.Net.WebSockets;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Server;

/// <summary>
/// One node's WebSocket. Frames wait in a short queue and are written by whichever pool thread is free; nothing of it costs a thread, and
/// while nothing comes not even a buffer.
/// </summary>
/// <param name="socket">The WebSocket; its owner disposes it after <see cref="End"/>.</param>
/// <param name="frames">The connection below it; null where frames cannot be held back.</param>
internal sealed class NodeSession(WebSocket socket, FrameBatch? frames, Peer peer, ServerLimits limits, TimeProvider time) : IThreadPoolWorkItem
{
    // Most messages fit; longer ones grow it, up to a message's limit.
    private const int BufferBytes = 1024;

    private static readonly TimeSpan GoodbyeMax = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Queue<ReadOnlyMemory<byte>> _waiting = new();
    private readonly TokenBucket _messages = new(limits.MessagesPerSecond, limits.MessagesBurst, time);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SessionReceipts _receipts = new();
    private (WebSocketCloseStatus Status, string Text)? _closing;
    private ConnectionChannel? _channel;
    private bool _isWriting;
    private bool _isOver;

    public Peer Peer => peer;

    public PeerIdentity Identity => peer.Identity;

    public ClientId Client => peer.Client;

    public X509Certificate2 Certificate => peer.Certificate;

    /// <summary>Its number among this seed's connections, in the order of their arrival.</summary>
    public long Dial { get; init; }

    /// <summary>The lane that its request has named; see <see cref="LaneRouter.RunOf"/>.</summary>
    public string? Run { get; init; }

    /// <summary>The hub of its lane; null until it is known.</summary>
    public SessionHub? Hub { get; set; }

    public Incarnation Incarnation { get; set; }

    /// <summary>Under whose lead it was welcomed; null before.</summary>
    public LeaderTerms? Terms { get; set; }

    public int Version { get; set; }

    public string Software { get; set; } = "";

    /// <summary>How many examples its last greeting announced; null before the first.</summary>
    public long? Examples { get; set; }

    /// <summary>How many centres are behind it, where it is a region; else null.</summary>
    public int? Centres { get; set; }

    public DateTimeOffset ConnectedAt { get; } = time.GetUtcNow();

    /// <summary>When its last frame came: a machine that stands still is gone from then on, and not from when its connection is given up.</summary>
    public DateTimeOffset HeardAt { get; private set; } = time.GetUtcNow();

    public bool IsClosing => _closing is not null;

    /// <summary>Why the node does not want to take part, where it has left for that.</summary>
    public string? Objection => socket.CloseStatus == WebSocketCloseStatus.PolicyViolation && !IsClosing ? socket.CloseStatusDescription : null;

    /// <summary>Carries the cluster's frames too from now on, whenever none of the session's own waits.</summary>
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

    /// <summary>The frame of a receipt, without what was said in this session before.</summary>
    public byte[] FrameOf(ClientMessage.Receipted receipt) => _receipts.FrameOf(receipt, Version);

    /// <summary>Puts a frame into the queue.</summary>
    /// <param name="isHeld">Whether others follow within a moment, after which <see cref="Release"/> is called.</param>
    /// <returns>False where the queue is full: the session is then cut off, because its node does not read.</returns>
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
            if (_waiting.Count > 0)
            {
                StartWriting();
            }
        }
    }

    /// <summary>Says goodbye: a last frame, if any, and the close. Only the first goodbye counts.</summary>
    public void Close(WebSocketCloseStatus status, string text, ReadOnlyMemory<byte> last = default)
    {
        lock (_lock)
        {
            if (_closing is null)
            {
                _closing = (status, text);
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

    /// <summary>The WebSocket has said goodbye by itself, with the code for what was wrong.</summary>
    public void Leave()
    {
        lock (_lock)
        {
            _closing ??= (WebSocketCloseStatus.ProtocolError, "");
            _waiting.Clear();
        }

        _ended.TrySetResult();
    }

    /// <summary>Waits until goodbye has been said, or cuts the connection; the socket is not touched any more afterwards.</summary>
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

    /// <summary>The next message, decoded; null where the node has closed.</summary>
    /// <exception cref="WireException">It is not a message of the protocol.</exception>
    /// <exception cref="WebSocketException">The connection is gone, or its frames are not those of a WebSocket.</exception>
    public async Task<WireMessage?> Receive(CancellationToken cancellation)
    {
        // Nothing is lent to a session that is idle: this returns when a frame has begun.
        ValueWebSocketReceiveResult result = await socket.ReceiveAsync(Memory<byte>.Empty, cancellation);
        HeardAt = time.GetUtcNow();
        while (result.MessageType == WebSocketMessageType.Binary && _channel is { } channel)
        {
            await channel.ReceiveAsync(socket, cancellation, result.EndOfMessage);
            result = await socket.ReceiveAsync(Memory<byte>.Empty, cancellation);
            HeardAt = time.GetUtcNow();
        }

        byte[] buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
        try
        {
            int count = 0;
            for (int empty = 0; !result.EndOfMessage || count == 0;)
            {
                if (result.MessageType == WebSocketMessageType.Close)
                {
                    return null;
                }

                if (result.MessageType == WebSocketMessageType.Binary)
                {
                    throw new WireException(Reasons.UnknownType, "a binary frame; messages are JSON in text frames.");
                }

                if (result.EndOfMessage || empty > limits.FragmentsMax)
                {
                    throw new WireException(Reasons.Malformed, "the message is empty, or comes in empty pieces.");
                }

                buffer = count < buffer.Length ? buffer : Longer(buffer);
                result = await socket.ReceiveAsync(buffer.AsMemory(count), cancellation);
                count += result.Count;
                empty += result.Count == 0 ? 1 : 0;
                if (count > WireLimits.MessageBytesMax)
                {
                    throw new WireException(Reasons.TooLarge, $"the message is longer than {WireLimits.MessageBytesMax} bytes.");
                }
            }

            return _receipts.Complete(WireCodec.Read(buffer.AsSpan(0, count), WireSide.Node));
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>Waits where the node sends faster than it may.</summary>
    public async ValueTask Pace(CancellationToken cancellation)
    {
        TimeSpan wait = _messages.Take(1);
        if (wait > TimeSpan.Zero)
        {
            await Task.Delay(wait, time, cancellation);
        }
    }

    void IThreadPoolWorkItem.Execute() => _ = Write();

    private static byte[] Longer(byte[] buffer)
    {
        byte[] longer = ArrayPool<byte>.Shared.Rent(Math.Min(4 * buffer.Length, 2 * WireLimits.MessageBytesMax));
        buffer.CopyTo(longer, 0);
        ArrayPool<byte>.Shared.Return(buffer);
        return longer;
    }

    /// <summary>Under the lock.</summary>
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
            // The node is gone; whoever receives finds out too and reports the session lost.
            Cut();
        }
    }

    /// <summary>A node that does not answer a goodbye is not waited for.</summary>
    private void CutIfOpen()
    {
        // Once the request has ended its connection may serve another one.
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
            if (_waiting.TryDequeue(out ReadOnlyMemory<byte> frame))
            {
                frames?.HasMore = _waiting.Count > 0;
                return (frame, WebSocketMessageType.Text);
            }

            if (_closing is null && _channel is { } channel && channel.Outgoing.TryTake(out frame))
            {
                return (frame, WebSocketMessageType.Binary);
            }

            // A goodbye is the last thing written.
            _isWriting = _closing is not null;
            return null;
        }
    }
}
