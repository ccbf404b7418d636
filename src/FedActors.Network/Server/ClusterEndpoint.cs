using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <summary>
/// Connections for the cluster's messages and nothing else: of seeds that follow this one, and of data centres that have no session. Safe for many threads.
/// </summary>
internal sealed class ClusterEndpoint
{
    private readonly ConcurrentDictionary<Line, bool> _lines = new();

    /// <summary>Connects a member to the cluster; null if this seed is in none.</summary>
    public Func<PeerIdentity, ChannelQueue, IChannelEnd>? Attach { get; set; }

    /// <summary>Why a node cannot be a member through this seed; gives null if it can.</summary>
    public Func<PeerIdentity, Refusal?> MemberRefusal { get; set; } = _ => null;

    /// <summary>Called for a peer whose certificate was revoked while it was connected, after its connection has ended.</summary>
    public Action<PeerIdentity>? Revoked { get; set; }

    /// <summary>Set by the server.</summary>
    internal RefusalLog? Refusals { get; set; }

    /// <summary>Counts and logs what the cluster has refused of a member.</summary>
    public void NoteRefusal(PeerIdentity? who, string reason, string detail) => Refusals!.Note(who, "cluster", reason, detail);

    /// <summary>Whether <see cref="Attach"/> will be set soon. Members must then ask again, and not take the seed for an old one.</summary>
    public bool IsStarting { get; init; }

    /// <summary>Holds one of them until either side ends it.</summary>
    public async Task<Problem?> Accept(HttpContext context)
    {
        Peer peer = Peer.Of(context);
        if (Attach is not { } cluster)
        {
            return IsStarting
                ? new Problem(503, Reasons.NoLeader, "This seed has just started.", Retryable: true, RetryAfterMilliseconds: 200)
                : new Problem(404, Reasons.NotFound, "This seed is in no cluster.", Retryable: false);
        }

        if (!context.WebSockets.IsWebSocketRequest)
        {
            return new Problem(400, Reasons.Malformed, $"{WirePaths.Cluster} is a WebSocket; ask for the upgrade.", Retryable: false);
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
        }
        finally
        {
            _lines.TryRemove(line, out _);
        }

        return null;
    }

    /// <summary>Ends the connections of those whose certificates do not hold any more.</summary>
    /// <param name="recheck">Judges one, and notes what is wrong with it.</param>
    public void Recheck(Func<Peer, bool> recheck)
    {
        foreach (Line line in _lines.Keys.Where(line => !recheck(line.Peer)))
        {
            line.Socket.Abort();
        }
    }

    /// <summary>Ends the connections of data centres, which then go to the seed that leads.</summary>
    public void PartFromNodes()
    {
        foreach (Line line in _lines.Keys.Where(line => line.Peer.Identity.Role == PeerRole.Node))
        {
            line.Socket.Abort();
        }
    }

    /// <summary>As with sessions, the newest process of a site stays and the older one hears of it.</summary>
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
            // The other side is gone, or speaks something else; it dials again.
            socket.Abort();
        }
        finally
        {
            channel.End.End();
            await ending.CancelAsync();
            await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private sealed record Line(Peer Peer, string Process, WebSocket Socket);
}
