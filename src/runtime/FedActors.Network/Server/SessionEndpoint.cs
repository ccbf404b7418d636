using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <summary>
/// Handles a node's session from the upgrade to its end: finds the hub of the requested run, admits the node, and forwards its
/// messages to the hub.
/// </summary>
internal sealed class SessionEndpoint(SeedServerOptions seed, ProtocolGate gate, RefusalLog refusals)
{
    private static readonly TimeSpan LastWordTime = TimeSpan.FromMilliseconds(300);

    private readonly ServerLimits _limits = seed.Limits;
    private readonly TimeProvider _time = seed.Time;
    private readonly ConnectionRecorder _recorder = new(seed.Sites, seed.Presence, seed.Limits);
    private long _dials;
    private int _count;
    private int _most;

    public int Count => Volatile.Read(ref _count);

    /// <summary>
    /// The expected number of sessions: the peak so far or the number of nodes that the runs are waiting for, whichever is
    /// larger. This prevents the first nodes from being given a heartbeat rate that suits only a small federation.
    /// </summary>
    private int Crowd => Math.Max(Volatile.Read(ref _most), seed.Lanes.Hubs.Sum(hub => hub.MembersMin));

    /// <summary>Serves a session until it ends.</summary>
    internal async Task<Problem?> Accept(HttpContext context)
    {
        Peer peer = Peer.Of(context);
        if (!context.WebSockets.IsWebSocketRequest || peer.Identity.Client is null)
        {
            return new Problem(400, Reasons.Malformed, $"{WirePaths.Session} requires a WebSocket upgrade request from a node.",
                Retryable: false);
        }

        if (!context.WebSockets.WebSocketRequestedProtocols.Contains(ProtocolVersion.SubProtocol))
        {
            return new Problem(400, Reasons.UnsupportedVersion,
                $"The session's sub-protocol must be {ProtocolVersion.SubProtocol}.", Retryable: false);
        }

        try
        {
            int count = Interlocked.Increment(ref _count);
            _most = Math.Max(_most, Math.Min(count, _limits.SessionsMax));
            if (count > _limits.SessionsMax)
            {
                return new Problem(503, Reasons.Overloaded, $"{_limits.SessionsMax} nodes are connected; this seed node accepts "
                    + "no more.", Retryable: true, RetryAfterMilliseconds: 5000);
            }

            context.Response.Headers[WirePaths.PingMilliseconds] =
                ((int)(1000 * Crowd / _limits.PingsPerSecond)).ToString(CultureInfo.InvariantCulture);

            // Assign the connection's sequence number before accepting the upgrade, because after that the node may abandon
            // this connection and open a newer one.
            long dial = Interlocked.Increment(ref _dials);
            using WebSocket socket = await context.WebSockets.AcceptWebSocketAsync(new WebSocketAcceptContext
            {
                SubProtocol = ProtocolVersion.SubProtocol,

                // A pong can be queued behind a transfer, so the WebSocket only pings, and SessionLiveness applies the timeout.
                KeepAliveTimeout = HttpProtocol.IsHttp11(context.Request.Protocol) ? TimeSpan.FromDays(1) : null,
            });
            seed.Metrics.Sessions(1);
            var session = new NodeSession(socket, BatchedUpgrade.Of(context), peer, _limits, _time)
            {
                Dial = dial, Run = LaneRouter.RunOf(context.Request), ConnectTime = ReadConnectTime(context.Request),
            };
            try
            {
                await Run(session, context.RequestAborted);
            }
            finally
            {
                seed.Metrics.Sessions(-1);
                await session.End();
            }

            return null;
        }
        finally
        {
            Interlocked.Decrement(ref _count);
        }
    }

    private static TimeSpan ReadConnectTime(HttpRequest request)
    {
        string? stated = request.Headers[WirePaths.ConnectMilliseconds];
        bool isValid = int.TryParse(stated, NumberStyles.None, CultureInfo.InvariantCulture, out int milliseconds);
        return isValid ? TimeSpan.FromMilliseconds(milliseconds) : TimeSpan.Zero;
    }

    private async Task Run(NodeSession session, CancellationToken cancellation)
    {
        try
        {
            if (await Greet(session, cancellation) is { } refusal)
            {
                session.Refuse(refusal, refusals);
            }

            await Listen(session, cancellation);
            if (session.Objection is { } objection)
            {
                session.Hub?.NoteObjection(session, objection);
                refusals.Note(session.Identity, "session", Reasons.BadTensors, objection);
            }
        }
        catch (WireException error)
        {
            refusals.Note(session.Identity, "session", error.Reason, error.Detail);
            session.Close(error.CloseStatus, error.Reason);
        }
        catch (WebSocketException error) when (error.WebSocketErrorCode != WebSocketError.ConnectionClosedPrematurely)
        {
            refusals.Note(session.Identity, "session", Reasons.Malformed, error.Message);
            session.Leave();

            // The close frame was sent. Wait briefly, because closing the connection immediately could discard the frame before
            // the node reads it.
            await Task.Delay(LastWordTime, _time);
        }
        catch (Exception error) when (error is WebSocketException or OperationCanceledException or IOException or ObjectDisposedException)
        {
            // The node disconnected abruptly or violated the WebSocket protocol. It is reported as lost below, and reconnects
            // if it is alive.
            session.Cut();
        }
        finally
        {
            session.Hub?.Leave(session);
        }
    }

    /// <summary>Performs the handshake and admits the node. Returns the refusal if it is not admitted.</summary>
    private async Task<Refusal?> Greet(NodeSession session, CancellationToken cancellation)
    {
        WireMessage.Open open = await Opening(session, cancellation);
        session.Software = open.Software;
        session.AnswersFollowUps = open.Channels?.Contains(WireMessage.FollowUp.Channel) == true;
        int version = open.Versions.Contains(ProtocolVersion.Current) ? ProtocolVersion.Current : open.Versions.DefaultIfEmpty().Max();
        if (gate.Check(session.Peer, version) is { } otherRelease)
        {
            return otherRelease;
        }

        long began = _time.GetTimestamp();
        TimeSpan patience = seed.Lanes.Queue.UndecidedMax;
        if (session.Run is not { Length: 0 })
        {
            await seed.Lanes.WaitForLeaderAsync(patience, cancellation);
        }

        (session.Hub, Refusal? noLane) = seed.Lanes.Find(session.Run, session.Client);
        if (session.Hub is not { } hub)
        {
            return noLane;
        }

        if (await hub.TermsAsync(session.Identity, patience - _time.GetElapsedTime(began), cancellation) is not { } terms)
        {
            // If a node did not name a run and now belongs to another hub, do not send it this hub's refusal. The node would
            // mistake the end of the queue's last run for the end of the run that it is taking part in.
            bool hasOtherLane = seed.Lanes.Find(session.Run, session.Client).Hub != hub && session.Run is null;
            return (hasOtherLane ? null : hub.NotLeading) ?? SessionHub.LeaderChanges;
        }

        if ((hub.Tables?.RefusalOfOutsider(session.Identity) ?? terms.Refusal?.Invoke(session.Identity)) is { } notYet)
        {
            return notYet;
        }

        try
        {
            if (await _recorder.Register(session.Identity, open.Boot, session.Dial, hub.LastDials,
                cancellation) is not { } incarnation)
            {
                return SessionHub.Overtaken;
            }

            session.Incarnation = incarnation;
        }
        catch (MalformedInputException error)
        {
            return new Refusal(Reasons.SiteNumberTaken, error.Message, Retryable: false);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            refusals.Failed($"the registration of {session.Identity.Name}", error);
            return new Refusal(Reasons.StoreUnavailable, "the seed node cannot reach its store.", Retryable: true,
                RetryAfterMilliseconds: 1000);
        }

        // Cluster membership must outlast a concurrent run, so a concurrent run's session never carries the cluster channel.
        bool isMember = string.IsNullOrEmpty(session.Run) && open.Channels?.Contains(ConnectionChannel.Name) == true
            && seed.Cluster.MemberRefusal(session.Identity) is null;
        Func<PeerIdentity, ChannelQueue, IChannelEnd>? cluster = isMember ? seed.Cluster.Attach : null;
        Refusal? refusal = hub.Enter(session, terms, terms.Welcome with
        {
            AnswerBytesMax = terms.AsksQueries ? AnswerBytesMax(terms.MembersMin) : 0,
            StreamsUpdates = terms is { IsMasked: true, AsksQueries: false },
            Client = session.Client,
            Incarnation = session.Incarnation,
            Channel = cluster is null ? null : ConnectionChannel.Name,
            Description = terms.Description?.Invoke(),
            HeartbeatMilliseconds =
                Math.Max(terms.Welcome.HeartbeatMilliseconds, (int)(1000 * Crowd / _limits.GreetingsPerSecond)),
        });
        if (refusal is null && cluster is not null)
        {
            session.Open(ConnectionChannel.Of(outgoing => cluster(session.Identity, outgoing)));
        }

        return refusal;
    }

    /// <summary>All sites answer at once, and a frame's buffer can be twice as long as the frame.</summary>
    private int AnswerBytesMax(int sites) => _limits.EnclosedBytesMax == 0 ? 0 : (int)Math.Min(
        Math.Min(ServerLimits.MemoryAnswerBytesMax, _limits.UploadBytesMax),
        _limits.MemoryUpdatesBytesMax / 2 / Math.Max(1, sites));

    private async Task<WireMessage.Open> Opening(NodeSession session, CancellationToken cancellation)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        patience.CancelAfter(_limits.OpenTimeout);
        return await session.Receive(patience.Token) switch
        {
            WireMessage.Open open => open,
            null => throw new WireException(Reasons.Malformed, "the session was closed before its first message."),
            _ => throw new WireException(Reasons.UnknownType, "the first message of a session must have the type \"open\"."),
        };
    }

    private async Task Listen(NodeSession session, CancellationToken cancellation)
    {
        while (await session.Receive(cancellation) is { } message)
        {
            if (session.IsClosing || session.Terms is not { } terms)
            {
                continue;
            }

            await session.Pace(cancellation);
            if (message is WireMessage.FollowUpAnswer answer)
            {
                TakeFollowUp(session, terms, answer);
                continue;
            }

            if (message is not WireMessage.FromNode node)
            {
                throw new WireException(Reasons.UnknownType, "only the first message of a session may have the type \"open\".");
            }

            SessionHub hub = session.Hub!;
            if (node.Message is AggregatorMessage.Hello hello)
            {
                hub.Greet(session, hello);
            }

            if (node.Message is AggregatorMessage.TaskAccepted accepted)
            {
                terms.Signalled?.Invoke(new TaskSignal(session.Client, TaskSignalKind.Accepted, accepted.Key.Round));
            }

            if (node.Message is AggregatorMessage.UpdateReady offer)
            {
                if (session.WasOffered(offer))
                {
                    continue;
                }

                await TakeOffer(session, hub, terms, offer, node.Enclosed);
                if (node.IsEarly)
                {
                    session.EarlyOffer = offer;
                    continue;
                }
            }

            // Refuse the node only if the mailbox is full. If the aggregator has stopped, the seed node is about to announce
            // the next leader.
            if (await hub.Deliver(terms,
                new RunInput.FromClient(session.Client, session.Incarnation, node.Message)) == TellResult.Full)
            {
                const string Busy = "the aggregator is overloaded; connect again.";
                session.Refuse(new Refusal(Reasons.Overloaded, Busy, Retryable: true, RetryAfterMilliseconds: 1000), refusals);
            }
        }
    }

    /// <summary>
    /// Processes as much of an UpdateReady message as possible on the session's thread, to reduce the load on the
    /// single-threaded aggregator.
    /// </summary>
    private async Task TakeOffer(
        NodeSession session, SessionHub hub, LeaderTerms terms, AggregatorMessage.UpdateReady offer, EnclosedBody? enclosed)
    {
        // Skip the signature check for updates that were not requested or have already been answered.
        if (terms.Receipts is { } receipts
            && hub.Tasks.Judge(session.Client, offer.Key, offer.Note.Body, out UploadReceipt? decided) is null && decided is null)
        {
            receipts.Check(session.Client, offer);
        }

        if (enclosed is not null && await hub.Enclosed.Take(session, offer, enclosed) is { } problem)
        {
            refusals.Note(session.Identity, "session", problem.Reason, problem.Detail);
        }
    }

    private void TakeFollowUp(NodeSession session, LeaderTerms terms, WireMessage.FollowUpAnswer answer)
    {
        if (!session.AnswersFollowUps || terms.FollowUps is null)
        {
            throw new WireException(Reasons.UnknownType, "the node answered a follow-up query, but this session has none.");
        }

        seed.Metrics.Received(answer.Values.Length);
        session.Peer.Quota.UploadBytes.Charge(answer.Values.Length);
        if (FollowUpLinks.InputOf(session, answer) is { } input)
        {
            // If the mailbox is full, the follow-up times out.
            terms.Aggregator.Tell(input);
        }
    }
}
