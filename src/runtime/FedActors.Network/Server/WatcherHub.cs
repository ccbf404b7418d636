using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <summary>
/// Holds the idle connections through which standbys detect this process's death immediately. No messages are sent on them.
/// </summary>
internal sealed class WatcherHub(ServerLimits limits)
{
    private readonly ConcurrentDictionary<WebSocket, string> _open = new();
    private int _count;
    private volatile bool _isClosed;

    /// <summary>The sorted names of the connected standbys.</summary>
    public IReadOnlyList<string> Names => [.. _open.Values.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    /// <summary>Serves one monitoring connection until either side closes it.</summary>
    public async Task<Problem?> Accept(HttpContext context)
    {
        if (!context.WebSockets.IsWebSocketRequest)
        {
            return new Problem(400, Reasons.Malformed, $"{WirePaths.Peer} requires a WebSocket upgrade "
                + "request.", Retryable: false);
        }

        try
        {
            if (Interlocked.Increment(ref _count) > limits.WatchersMax)
            {
                return new Problem(503, Reasons.Overloaded, $"{limits.WatchersMax} seed nodes are already monitoring this one, "
                    + "which is the limit.", Retryable: true, RetryAfterMilliseconds: 5000);
            }

            using WebSocket socket = await context.WebSockets.AcceptWebSocketAsync();
            _open.TryAdd(socket, Peer.Of(context).Identity.Name);
            if (_isClosed)
            {
                // This standby connected while the other standbys were being notified of the shutdown, so notify it too.
                Close();
            }

            try
            {
                await Hold(socket, context.RequestAborted);
            }
            finally
            {
                _open.TryRemove(socket, out _);
            }

            return null;
        }
        finally
        {
            Interlocked.Decrement(ref _count);
        }
    }

    /// <summary>Notifies all standbys of the shutdown. Returns whether any was connected.</summary>
    public bool Close()
    {
        _isClosed = true;
        bool isWatched = false;
        foreach (WebSocket socket in _open.Keys)
        {
            if (_open.TryRemove(socket, out _))
            {
                isWatched = true;
                _ = Goodbye.Say(socket, WebSocketCloseStatus.EndpointUnavailable, Reasons.ShuttingDown);
            }
        }

        return isWatched;
    }

    private static async Task Hold(WebSocket socket, CancellationToken cancellation)
    {
        var buffer = new byte[64];
        try
        {
            WebSocketReceiveResult result = await socket.ReceiveAsync(buffer, cancellation);
            bool isClose = result.MessageType == WebSocketMessageType.Close;
            await socket.CloseOutputAsync(isClose ? WebSocketCloseStatus.NormalClosure : WebSocketCloseStatus.PolicyViolation, null, cancellation);
        }
        catch (Exception error) when (error is WebSocketException or OperationCanceledException or IOException)
        {
            // The standby has disconnected. It will reconnect when it is available again.
            socket.Abort();
        }
    }
}

/// <summary>Closes a WebSocket that another task is reading.</summary>
internal static class Goodbye
{
    /// <summary>Sends the close frame. Errors are ignored if the peer is already gone or closing.</summary>
    public static async Task Say(WebSocket socket, WebSocketCloseStatus status, string reason)
    {
        try
        {
            await socket.CloseOutputAsync(status, reason, CancellationToken.None);
        }
        catch (Exception error) when (error is WebSocketException or OperationCanceledException or IOException or ObjectDisposedException or InvalidOperationException)
        {
            socket.Abort();
        }
    }
}
