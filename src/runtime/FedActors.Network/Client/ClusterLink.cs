using System.Net.WebSockets;

namespace FedActors.Network.Client;

/// <summary>
/// A dedicated connection for cluster messages, used by a standby to reach the leader and by a node that has no session. It
/// reconnects until it is stopped. Thread-safe.
/// </summary>
/// <param name="transport">The transport that opens the connections; not disposed by this class.</param>
internal sealed class ClusterLink(PeerTransport transport) : IAsyncDisposable
{
    private static readonly TimeSpan FarewellMax = TimeSpan.FromSeconds(1);

    // The retry delay if a seed node is too old to support cluster connections or is at capacity. Both conditions can be
    // temporary.
    private static readonly TimeSpan RefusedWait = TimeSpan.FromMinutes(5);

    private readonly string _query =
        $"?{WirePaths.ClusterProcess}={Guid.NewGuid():N}&{WirePaths.ProtocolQuery}={ProtocolVersion.Current}";
    private readonly LatestTask _holding = new();

    /// <summary>Called with the reason when the connection is temporarily refused.</summary>
    public Action<Refusal>? Refused { get; init; }

    /// <summary>Connects to whichever of the given seed nodes is the leader, replacing any earlier connection.</summary>
    /// <param name="prepare">Called before each connection attempt; see <see cref="IClusterMembership.PrepareAttach"/>.</param>
    /// <param name="after">The delay before connecting, during which <see cref="Rest"/> can cancel the attempt.</param>
    public void Seek(IReadOnlyList<string> seeds, Func<Func<ChannelQueue, IChannelEnd>> prepare, TimeSpan after = default)
    {
        var route = new SeedRoute(Random.Shared.NextDouble);
        route.Learn(seeds);
        _holding.Begin(cancellation => HoldAsync(route, prepare, after, cancellation));
    }

    /// <summary>Disconnects and stops reconnecting.</summary>
    public void Rest() => _holding.Rest();

    public ValueTask DisposeAsync() => _holding.DisposeAsync();

    private async Task HoldAsync(
        SeedRoute route, Func<Func<ChannelQueue, IChannelEnd>> prepare, TimeSpan after, CancellationToken cancellation)
    {
        for (TimeSpan more = after; !cancellation.IsCancellationRequested;)
        {
            (Uri seed, TimeSpan wait) = route.Next();
            await Task.Delay(wait + more, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            more = cancellation.IsCancellationRequested ? TimeSpan.Zero : await VisitAsync(seed, route, prepare(), cancellation);
        }
    }

    /// <summary>Connects to one seed node and returns when the connection ends.</summary>
    /// <returns>The additional delay before the next attempt.</returns>
    private async Task<TimeSpan> VisitAsync(Uri seed, SeedRoute route, Func<ChannelQueue, IChannelEnd> attach, CancellationToken cancellation)
    {
        Refusal refusal;
        try
        {
            Reached reached = await transport.ReachAsync(route.Candidates(seed), isBulk: false, retries: true, cancellation);
            seed = reached.Seed;
            reached.ThrowIfFailed();
            using FrameSocket socket = await FrameSocket.DialAsync(transport, seed.At(WirePaths.Cluster + _query), cancellation);
            route.Welcomed();
            long began = Environment.TickCount64;
            socket.Watch(new SilenceProbe(transport, seed, route));
            await ExchangeAsync(socket, attach, cancellation);
            route.Lost(seed, TimeSpan.FromMilliseconds(Environment.TickCount64 - began), isSilent: socket.IsSilent);
            if (!socket.IsReplaced)
            {
                return TimeSpan.Zero;
            }

            refusal = new Refusal(Reasons.Superseded, "a newer process of this site has connected with the same "
                + "kit.", Retryable: false);
        }
        catch (ProblemException error)
        {
            refusal = error.Problem.ToRefusal();
            route.Refused(refusal.Leader, refusal.RetryAfterMilliseconds);
            if (!route.IsFinal(seed, refusal) && refusal.Reason != Reasons.Overloaded)
            {
                return TimeSpan.Zero;
            }
        }
        catch (Exception error) when (DialFailure.IsExpected(error))
        {
            // Do not log the failure here, because other connections to the seed node report it.
            route.Failed(isLate: error is OperationCanceledException);
            return TimeSpan.Zero;
        }

        Refused?.Invoke(refusal);
        return RefusedWait;
    }

    /// <summary>
    /// Exchanges frames until the connection breaks or is cancelled. On cancellation, queued frames are written before closing.
    /// </summary>
    private static async Task ExchangeAsync(FrameSocket socket, Func<ChannelQueue, IChannelEnd> attach, CancellationToken cancellation)
    {
        using var over = new CancellationTokenSource();
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation, over.Token);
        using CancellationTokenRegistration farewell = cancellation.Register(() => over.CancelAfter(FarewellMax));
        ConnectionChannel channel = socket.Channel = ConnectionChannel.Of(attach);
        Task writing = WriteAsync();
        try
        {
            // This connection carries only cluster channel frames. ReceiveAsync handles those internally, so it returns only
            // when the connection ends.
            await socket.ReceiveAsync(over.Token);
        }
        catch (Exception error) when (DialFailure.IsExpected(error))
        {
            // The seed node is gone, or did not complete the close handshake.
        }
        finally
        {
            await over.CancelAsync();
            await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task WriteAsync()
        {
            try
            {
                await ChannelWriter.RunAsync(channel.Outgoing, socket.SendAsync, ending.Token, over.Token);
            }
            finally
            {
                // Stop routing outgoing frames to this connection. Frames from the seed node may still arrive.
                channel.End.End();
            }

            await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, "", over.Token);
        }
    }
}
