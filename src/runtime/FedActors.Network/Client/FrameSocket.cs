using System.Net;
using System.Net.WebSockets;

namespace FedActors.Network.Client;

/// <summary>A client WebSocket that exchanges protocol frames. It supports one sender and one receiver at a time.</summary>
internal sealed class FrameSocket : IDisposable
{
    private const int EmptyFragmentsMax = 64;

    // Caps the ping interval that a seed node can request, so that a hung seed node is eventually detected.
    private const int PingAskedMax = 30_000;

    // RFC 6455, section 5.5.1: a control frame holds 125 bytes, of which the status takes two.
    private const int FarewellBytesMax = 123;
    private const string AcceptSuffix = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    private static readonly TimeSpan PingInterval = TimeSpan.FromSeconds(1), PingTimeout = TimeSpan.FromSeconds(2);

    private readonly WebSocket _socket;
    private readonly PingedConnection _frames;
    private readonly ArrayBufferWriter<byte> _out = new(512);
    private readonly RoundFrames _binary = new();
    private readonly FrameReceiver _receiver;

    private FrameSocket(PingedConnection connection)
    {
        _frames = connection;
        _socket = WebSocket.CreateFromStream(connection, new WebSocketCreationOptions { SubProtocol = ProtocolVersion.SubProtocol, KeepAliveInterval = TimeSpan.Zero });
        _receiver = new FrameReceiver(_socket, WireSide.Seed, EmptyFragmentsMax, TimeProvider.System);
    }

    /// <summary>The cluster channel; null if there is none.</summary>
    public ConnectionChannel? Channel { get; set; }

    /// <summary>Whether this is a session after its handshake.</summary>
    public bool IsWelcomed { get; set; }

    /// <summary>The reason for which the peer closed the connection.</summary>
    public string CloseReason => _socket.CloseStatus is { } status
        ? $"closed with code {(int)status}{(string.IsNullOrEmpty(_socket.CloseStatusDescription) ? "" : $" ({_socket.CloseStatusDescription})")}"
        : "lost without a close frame";

    /// <summary>Whether the connection ended because the peer stopped answering pings.</summary>
    public bool IsSilent => _frames.IsSilent;

    /// <summary>Whether the peer closed the connection because it is shutting down.</summary>
    public bool IsFarewell => _socket.CloseStatus == WebSocketCloseStatus.EndpointUnavailable;

    /// <summary>Whether the peer closed the connection because a newer process has superseded this one.</summary>
    public bool IsReplaced => _socket.CloseStatusDescription == Reasons.Superseded;

    /// <summary>
    /// Connects to a WebSocket. The upgrade is implemented here because refusals arrive as HTTP bodies, which ClientWebSocket
    /// does not expose.
    /// </summary>
    /// <param name="keepAlive">The ping interval, unless the peer requests a longer one.</param>
    /// <exception cref="ProblemException">The peer refused the connection.</exception>
    public static async Task<FrameSocket> DialAsync(
        HttpMessageInvoker invoker, Uri address, TimeSpan keepAlive, TimeSpan keepAliveTimeout, CancellationToken cancellation,
        TimeSpan connectTime = default)
    {
        string key = Convert.ToBase64String(RandomNumberGenerator.GetBytes(16));
        using var request = new HttpRequestMessage(HttpMethod.Get, address) { Version = HttpVersion.Version11, VersionPolicy = HttpVersionPolicy.RequestVersionExact };
        request.Headers.Connection.Add("Upgrade");
        request.Headers.Upgrade.ParseAdd("websocket");
        request.Headers.Add("Sec-WebSocket-Version", "13");
        request.Headers.Add("Sec-WebSocket-Key", key);
        request.Headers.Add("Sec-WebSocket-Protocol", ProtocolVersion.SubProtocol);
        if (connectTime > TimeSpan.Zero)
        {
            request.Headers.Add(WirePaths.ConnectMilliseconds, $"{connectTime.TotalMilliseconds:0}");
        }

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

    /// <summary>Connects to a seed node with a ping interval of one second.</summary>
    public static async Task<FrameSocket> DialAsync(PeerTransport transport, Uri address, CancellationToken cancellation)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        patience.CancelAfter(transport.ForLink(transport.ConnectTimeout + PingTimeout));
        return await DialAsync(transport.Control, address, PingInterval, PingTimeout, patience.Token);
    }

    /// <summary>Starts pinging. A silent connection stays open until the probe, if there is one, finds it dead.</summary>
    public void Watch(SilenceProbe? probe)
    {
        _frames.Probe = probe;
        _frames.Begin(_socket.Abort);
    }

    /// <summary>Sends one frame.</summary>
    /// <param name="hasMore">Whether another frame follows immediately, so that both can be written together.</param>
    public ValueTask SendAsync(WireMessage message, CancellationToken cancellation, bool hasMore = false)
    {
        _frames.HasMore = hasMore;
        _out.ResetWrittenCount();
        RoundFrames.Write(message, _out, IsWelcomed ? _binary : null);
        WebSocketMessageType type = RoundFrames.Begins(_out.WrittenSpan)
            ? WebSocketMessageType.Binary : WebSocketMessageType.Text;
        return _socket.SendAsync(_out.WrittenMemory, type, endOfMessage: true, cancellation);
    }

    public ValueTask SendAsync(ReadOnlyMemory<byte> frame, CancellationToken cancellation)
    {
        _frames.HasMore = false;
        return _socket.SendAsync(frame, WebSocketMessageType.Binary, endOfMessage: true, cancellation);
    }

    /// <inheritdoc cref="FrameReceiver.NextAsync"/>
    public async ValueTask<WireMessage?> ReceiveAsync(CancellationToken cancellation)
    {
        _frames.IsAwaited = true;
        try
        {
            return await _receiver.NextAsync(Channel, IsWelcomed, answerBytesMax: 0, cancellation);
        }
        finally
        {
            _frames.IsAwaited = false;
        }
    }

    /// <summary>Sends a close frame with the reason, without waiting for the peer's close frame.</summary>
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

    /// <summary>
    /// Returns the ping interval that the peer requests. A seed node with ten thousand nodes cannot answer a ping from each
    /// node every second, and late pongs would make all nodes reconnect.
    /// </summary>
    private static TimeSpan PingAsked(HttpResponseMessage response) =>
        response.Headers.TryGetValues(WirePaths.PingMilliseconds, out IEnumerable<string>? values)
            && int.TryParse(values.FirstOrDefault(), NumberStyles.None, CultureInfo.InvariantCulture, out int milliseconds)
            ? TimeSpan.FromMilliseconds(Math.Min(milliseconds, PingAskedMax))
            : TimeSpan.Zero;

    private static void RequireAccepted(HttpResponseMessage response, string key)
    {
        // RFC 6455 requires SHA-1 here. The hash only proves that the peer implements the WebSocket protocol.
#pragma warning disable CA5350
        string expected = Convert.ToBase64String(SHA1.HashData(Encoding.ASCII.GetBytes(key + AcceptSuffix)));
#pragma warning restore CA5350
        if (!response.Headers.TryGetValues("Sec-WebSocket-Accept", out IEnumerable<string>? values) || values.FirstOrDefault() != expected)
        {
            throw new WireException(Reasons.Malformed, "the response to the WebSocket upgrade does not match the request; "
                + "check for an intermediate proxy.");
        }
    }
}
