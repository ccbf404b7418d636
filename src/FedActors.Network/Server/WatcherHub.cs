using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <summary>Connections of other seeds that want to know at once when this process is gone. Nothing is said on them.</summary>
internal sealed class WatcherHub(ServerLimits limits)
{
    private readonly ConcurrentDictionary<WebSocket, string> _open = new();
    private int _count;
    private volatile bool _isClosed;

    /// <summary>Who they are, in order.</summary>
    public IReadOnlyList<string> Names => [.. _open.Values.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    /// <summary>Holds one such connection until either side ends it.</summary>
    public async Task<Problem?> Accept(HttpContext context)
    {
        if (!context.WebSockets.IsWebSocketRequest)
        {
            return new Problem(400, Reasons.Malformed, $"{WirePaths.Peer} is a WebSocket; ask for the upgrade.", Retryable: false);
        }

        try
        {
            if (Interlocked.Increment(ref _count) > limits.WatchersMax)
            {
                return new Problem(503, Reasons.Overloaded, $"{limits.WatchersMax} seeds watch this one already.", Retryable: true, RetryAfterMilliseconds: 5000);
            }

            using WebSocket socket = await context.WebSockets.AcceptWebSocketAsync();
            _open.TryAdd(socket, Peer.Of(context).Identity.Name);
            if (_isClosed)
            {
                // It has connected while the others were told.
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

    /// <summary>Says goodbye to all, so that they need not find out; returns whether there are any.</summary>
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
            // The other seed is gone; it dials again when it is back.
            socket.Abort();
        }
    }
}

/// <summary>The last word on a connection that somebody else reads.</summary>
internal static class Goodbye
{
    /// <summary>Says it; whoever is gone already, or says goodbye itself, need not hear it.</summary>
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
