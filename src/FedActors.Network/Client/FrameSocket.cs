using System.Net;
using System.Net.WebSockets;

namespace FedActors.Network.Client;

/// <summary>A dialled WebSocket that speaks the protocol's frames. One sender and one receiver at a time.</summary>
internal sealed class FrameSocket : IDisposable
{
    // Most frames are shorter; a longer one gets a longer buffer for as long as it takes.
    private const int UsualBytes = 1024, TlsRecordBytes = 1 << 14;

    // A seed that hangs must be noticed some time, whatever it asked for.
    private const int PingAskedMax = 30_000;

    // RFC 6455, section 5.5.1: of a control frame's 125 bytes the status takes two.
    private const int FarewellBytesMax = 123;
    private const string AcceptSuffix = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    private static readonly TimeSpan PingInterval = TimeSpan.FromSeconds(1), PingTimeout = TimeSpan.FromSeconds(2);

    private readonly WebSocket _socket;
    private readonly PingedConnection _frames;
    private readonly ArrayBufferWriter<byte> _out = new(512);

    private FrameSocket(PingedConnection connection)
    {
        _frames = connection;
        _socket = WebSocket.CreateFromStream(connection, new WebSocketCreationOptions { SubProtocol = ProtocolVersion.SubProtocol, KeepAliveInterval = TimeSpan.Zero });
        connection.Begin(_socket.Abort);
    }

    /// <summary>The channel beside the frames; null where there is none, and a binary frame is an error.</summary>
    public ConnectionChannel? Channel { get; set; }

    /// <summary>Why the other side closed, once it has.</summary>
    public string CloseReason => _socket.CloseStatus is { } status
        ? $"closed with code {(int)status}{(string.IsNullOrEmpty(_socket.CloseStatusDescription) ? "" : $" ({_socket.CloseStatusDescription})")}"
        : "broken without a farewell";

    /// <summary>Whether it ended because the other side gave no sign of life.</summary>
    public bool IsSilent => _frames.IsSilent;

    /// <summary>Whether the other side has closed because its process goes away.</summary>
    public bool IsFarewell => _socket.CloseStatus == WebSocketCloseStatus.EndpointUnavailable;

    /// <summary>Whether the other side has closed because it takes a newer process for this one.</summary>
    public bool IsReplaced => _socket.CloseStatusDescription == Reasons.Superseded;

    /// <summary>Dials. The upgrade is made by hand because a refusal comes as an HTTP body, which ClientWebSocket does not show.</summary>
    /// <param name="keepAlive">How often the other side is asked for a sign of life, unless it wants to be asked less often.</param>
    /// <exception cref="ProblemException">The other side refused in words.</exception>
    public static async Task<FrameSocket> DialAsync(
        HttpMessageInvoker invoker, Uri address, TimeSpan keepAlive, TimeSpan keepAliveTimeout, CancellationToken cancellation)
    {
        string key = Convert.ToBase64String(RandomNumberGenerator.GetBytes(16));
        using var request = new HttpRequestMessage(HttpMethod.Get, address) { Version = HttpVersion.Version11, VersionPolicy = HttpVersionPolicy.RequestVersionExact };
        request.Headers.Connection.Add("Upgrade");
        request.Headers.Upgrade.ParseAdd("websocket");
        request.Headers.Add("Sec-WebSocket-Version", "13");
        request.Headers.Add("Sec-WebSocket-Key", key);
        request.Headers.Add("Sec-WebSocket-Protocol", ProtocolVersion.SubProtocol);
        HttpResponseMessage response = await invoker.SendAsync(request, cancellation);
        try
        {
            if (response.StatusCode != HttpStatusCode.SwitchingProtocols)
            {
                throw await ProblemException.ReadAsync(response, cancellation);
            }

            RequireAccepted(response, key);
            TimeSpan asked = PingAsked(response);
            return new FrameSocket(new PingedConnection(
                await response.Content.ReadAsStreamAsync(cancellation),
                asked > keepAlive ? asked : keepAlive,
                2 * asked > keepAliveTimeout ? 2 * asked : keepAliveTimeout));
        }
        catch
        {
            response.Dispose();
            throw;
        }
    }

    /// <summary>Dials a seed for a connection that is looked after each second.</summary>
    public static async Task<FrameSocket> DialAsync(PeerTransport transport, Uri address, CancellationToken cancellation)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        patience.CancelAfter(transport.ConnectTimeout + PingTimeout);
        return await DialAsync(transport.Control, address, PingInterval, PingTimeout, patience.Token);
    }

    /// <summary>Sends one frame.</summary>
    /// <param name="hasMore">Whether another one is sent at once, with which it may travel.</param>
    public ValueTask SendAsync(WireMessage message, CancellationToken cancellation, bool hasMore = false)
    {
        _frames.HasMore = hasMore;
        _out.ResetWrittenCount();
        WireCodec.Write(message, _out);
        return _socket.SendAsync(_out.WrittenMemory, WebSocketMessageType.Text, endOfMessage: true, cancellation);
    }

    public ValueTask SendAsync(ReadOnlyMemory<byte> frame, CancellationToken cancellation)
    {
        _frames.HasMore = false;
        return _socket.SendAsync(frame, WebSocketMessageType.Binary, endOfMessage: true, cancellation);
    }

    /// <summary>The next frame, or null where the other side has closed. Those of the channel go there.</summary>
    /// <exception cref="WireException">It is no message of a seed.</exception>
    public async ValueTask<WireMessage?> ReceiveAsync(CancellationToken cancellation)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(UsualBytes);
        _frames.IsAwaited = true;
        try
        {
            int length = 0;
            while (true)
            {
                ValueWebSocketReceiveResult part = await _socket.ReceiveAsync(buffer.AsMemory(length), cancellation);
                length += part.Count;
                if (part.MessageType == WebSocketMessageType.Close)
                {
                    return null;
                }

                if (part.MessageType == WebSocketMessageType.Binary && Channel is { } channel)
                {
                    await channel.ReceiveAsync(_socket, cancellation, part.EndOfMessage, buffer.AsMemory(0, length));
                    length = 0;
                    continue;
                }

                if (part.MessageType != WebSocketMessageType.Text || length > WireLimits.MessageBytesMax)
                {
                    throw part.MessageType == WebSocketMessageType.Text
                        ? new WireException(Reasons.TooLarge, $"a message has more than {WireLimits.MessageBytesMax} bytes.")
                        : new WireException(Reasons.Malformed, "a frame is binary; messages are text.");
                }

                if (part.EndOfMessage)
                {
                    return WireCodec.Read(buffer.AsSpan(0, length), WireSide.Seed);
                }

                buffer = length == buffer.Length ? Longer(buffer) : buffer;
            }
        }
        finally
        {
            _frames.IsAwaited = false;
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>Says why and closes; the other side's farewell is not awaited for ever.</summary>
    public async Task CloseAsync(WebSocketCloseStatus status, string reason, CancellationToken cancellation)
    {
        if (_socket.State is WebSocketState.Open or WebSocketState.CloseReceived)
        {
            string said = reason;
            for (int letters = FarewellBytesMax; Encoding.UTF8.GetByteCount(said) > FarewellBytesMax; letters--)
            {
                said = ShownText.Shorten(reason, letters);
            }

            await _socket.CloseOutputAsync(status, said, cancellation);
        }
    }

    public void Dispose() => _socket.Dispose();

    private static byte[] Longer(byte[] buffer)
    {
        byte[] longer = ArrayPool<byte>.Shared.Rent(Math.Max(buffer.Length * 2, TlsRecordBytes));
        buffer.CopyTo(longer, 0);
        ArrayPool<byte>.Shared.Return(buffer);
        return longer;
    }

    /// <summary>
    /// How long the other side wants to be left alone: a seed with ten thousand nodes would do little else than answer them each second, and
    /// those whom it then answers late would take it for dead and all dial anew.
    /// </summary>
    private static TimeSpan PingAsked(HttpResponseMessage response) =>
        response.Headers.TryGetValues(WirePaths.PingMilliseconds, out IEnumerable<string>? values)
            && int.TryParse(values.FirstOrDefault(), NumberStyles.None, CultureInfo.InvariantCulture, out int milliseconds)
            ? TimeSpan.FromMilliseconds(Math.Min(milliseconds, PingAskedMax))
            : TimeSpan.Zero;

    private static void RequireAccepted(HttpResponseMessage response, string key)
    {
        // SHA-1 is what RFC 6455 asks for; it proves only that the other side speaks WebSocket.
#pragma warning disable CA5350
        string expected = Convert.ToBase64String(SHA1.HashData(Encoding.ASCII.GetBytes(key + AcceptSuffix)));
#pragma warning restore CA5350
        if (!response.Headers.TryGetValues("Sec-WebSocket-Accept", out IEnumerable<string>? values) || values.FirstOrDefault() != expected)
        {
            throw new WireException(Reasons.Malformed, "the answer to the WebSocket upgrade does not fit the request; is a proxy in between?");
        }
    }
}
