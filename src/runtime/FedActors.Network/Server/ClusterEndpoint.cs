using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <summary>
/// Accepts dedicated connections for cluster messages, from standbys and from nodes that have no session. Thread-safe.
/// </summary>
internal sealed class ClusterEndpoint
{
    private readonly ConcurrentDictionary<Line, bool> _lines = new();

    /// <summary>Attaches a member to the cluster; null if this seed node is not in a cluster.</summary>
    public Func<PeerIdentity, ChannelQueue, IChannelEnd>? Attach { get; set; }

    /// <summary>Returns the reason why a node cannot join the cluster through this seed node, or null if it can.</summary>
    public Func<PeerIdentity, Refusal?> MemberRefusal { get; set; } = _ => null;

    /// <summary>Called for a peer whose certificate was revoked while it was connected, after its connection has ended.</summary>
    public Action<PeerIdentity>? Revoked { get; set; }

    /// <summary>The log of refusals; set by the server.</summary>
    internal RefusalLog? Refusals { get; set; }

    /// <summary>Counts and logs a member's message that the cluster has refused.</summary>
    public void NoteRefusal(PeerIdentity? who, string reason, string detail) => Refusals!.Note(who, "cluster", reason, detail);

    /// <summary>
    /// Whether <see cref="Attach"/> will be set soon. If so, members are asked to retry, so that they do not treat this seed
    /// node as too old to support clustering.
    /// </summary>
    public bool IsStarting { get; init; }

    /// <summary>Serves one connection until either side closes it.</summary>
    public async Task<Problem?> Accept(HttpContext context)
    {
        Peer peer = Peer.Of(context);
        if (Attach is not { } cluster)
        {
            return IsStarting
                ? new Problem(503, Reasons.NoLeader, "This seed node has just started.", Retryable: true, RetryAfterMilliseconds: 200)
                : new Problem(404, Reasons.NotFound, "This seed node is not in a cluster.", Retryable: false);
        }

        if (!context.WebSockets.IsWebSocketRequest)
        {
            return new Problem(400, Reasons.Malformed, $"{WirePaths.Cluster} requires a WebSocket upgrade "
                + "request.", Retryable: false);
        }

        if (peer.Identity.Role == PeerRole.Node && MemberRefusal(peer.Identity) is { } refusal)
        {
            return Problem.From(refusal);
        }

        using WebSocket socket = await context.WebSockets.AcceptWebSocketAsync();
        var line = new Line(peer, context.Request.Query[WirePaths.ClusterProcess].ToString(), socket);
        Replace(line);
        try
        {
            await Exchange(socket, ConnectionChannel.Of(outgoing => cluster(peer.Identity, outgoing)), context.RequestAborted);
            context.Features.Set(socket.CloseStatus == WebSocketCloseStatus.NormalClosure ? new CleanClose() : null);
        }
        finally
        {
            _lines.TryRemove(line, out _);
        }

        return null;
    }

    /// <summary>Closes the connections whose peer certificates are no longer valid.</summary>
    /// <param name="recheck">Validates a peer's certificate and logs any failure.</param>
    public void Recheck(Func<Peer, bool> recheck)
    {
        foreach (Line line in _lines.Keys.Where(line => !recheck(line.Peer)))
        {
            line.Socket.Abort();
        }
    }

    /// <summary>Closes the connections of the sites' nodes, which then connect to the leader.</summary>
    public void PartFromNodes()
    {
        foreach (Line line in _lines.Keys.Where(line => line.Peer.Identity.Role == PeerRole.Node))
        {
            line.Socket.Abort();
        }
    }

    /// <summary>
    /// As with sessions, a site's newest process stays connected, and its older processes are notified that they were
    /// superseded.
    /// </summary>
    private void Replace(Line line)
    {
        foreach (Line older in _lines.Keys.Where(other => other.Peer.Identity == line.Peer.Identity && other.Process != line.Process))
        {
            _ = Goodbye.Say(older.Socket, WebSocketCloseStatus.PolicyViolation, Reasons.Superseded);
        }

        _lines[line] = true;
    }

    private static async Task Exchange(WebSocket socket, ConnectionChannel channel, CancellationToken aborted)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(aborted);
        Task writing = ChannelWriter.RunAsync(channel.Outgoing, (frame, cancellation) => socket.SendAsync(frame, WebSocketMessageType.Binary, endOfMessage: true, cancellation), ending.Token, ending.Token);
        try
        {
            while (await socket.ReceiveAsync(Memory<byte>.Empty, ending.Token) is { MessageType: WebSocketMessageType.Binary } begun)
            {
                await channel.ReceiveAsync(socket, ending.Token, begun.EndOfMessage);
            }
        }
        catch (Exception error) when (error is WebSocketException or WireException or OperationCanceledException or IOException)
        {
            // The peer is gone or violated the protocol. It will reconnect.
            socket.Abort();
        }
        finally
        {
            channel.End.End();
            await ending.CancelAsync();
            await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>The feature of a request whose peer has closed the connection on purpose.</summary>
    internal sealed class CleanClose;

    private sealed record Line(Peer Peer, string Process, WebSocket Socket);
}
