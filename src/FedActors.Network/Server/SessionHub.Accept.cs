using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <content>The life of one session, from the upgrade to its end.</content>
internal sealed partial class SessionHub
{
    private static readonly TimeSpan MailboxPauseMax = TimeSpan.FromMilliseconds(50), LastWordTime = TimeSpan.FromMilliseconds(300);

    /// <summary>How long a node's answer is held back while nobody leads: longer than standbys take to agree on a leader, shorter than a node waits for its welcome.</summary>
    internal TimeSpan UndecidedMax { get; set; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Holds a session as long as it lasts.</summary>
    internal async Task<Problem?> Accept(HttpContext context)
    {
        Peer peer = Peer.Of(context);
        if (!context.WebSockets.IsWebSocketRequest || peer.Identity.Client is null)
        {
            return new Problem(400, Reasons.Malformed, $"{WirePaths.Session} is a node's WebSocket; ask for the upgrade.", Retryable: false);
        }

        if (!context.WebSockets.WebSocketRequestedProtocols.Contains(ProtocolVersion.SubProtocol))
        {
            return new Problem(400, Reasons.UnsupportedVersion, $"The session's sub-protocol must be {ProtocolVersion.SubProtocol}.", Retryable: false);
        }

        try
        {
            int count = Interlocked.Increment(ref _count);
            _most = Math.Max(_most, Math.Min(count, _limits.SessionsMax));
            if (count > _limits.SessionsMax)
            {
                return new Problem(503, Reasons.Overloaded, $"{_limits.SessionsMax} nodes are connected; this seed takes no more.", Retryable: true, RetryAfterMilliseconds: 5000);
            }

            context.Response.Headers[WirePaths.PingMilliseconds] = ((int)(1000 * Crowd / _limits.PingsPerSecond)).ToString(CultureInfo.InvariantCulture);

            // Counted before the upgrade is answered: after that the node may give up and dial again.
            long dial = Interlocked.Increment(ref _dials);
            using WebSocket socket = await context.WebSockets.AcceptWebSocketAsync(ProtocolVersion.SubProtocol);
            _metrics.Sessions(1);
            var session = new NodeSession(socket, BatchedUpgrade.Of(context), peer, _limits, _time) { Dial = dial };
            try
            {
                await Run(session, context.RequestAborted);
            }
            finally
            {
                _metrics.Sessions(-1);
                await session.End();
            }

            return null;
        }
        finally
        {
            Interlocked.Decrement(ref _count);
        }
    }

    private async Task Run(NodeSession session, CancellationToken cancellation)
    {
        try
        {
            if (await Greet(session, cancellation) is { } refusal)
            {
                Refuse(session, refusal);
            }

            await Listen(session, cancellation);
            if (session.Objection is { } objection)
            {
                if (session.Terms is { } refused)
                {
                    _objections[session.Client] = new NodeObjection(session.Client, session.Identity.Name, refused.Welcome.RunId, ShownText.OneLine(objection, objection.Length, '?').Replace('`', '\''));
                }

                _refusals!.Note(session.Identity, "session", Reasons.BadTensors, objection);
            }
        }
        catch (WireException error)
        {
            _refusals!.Note(session.Identity, "session", error.Reason, error.Detail);
            session.Close(error.CloseStatus, error.Reason);
        }
        catch (WebSocketException error) when (error.WebSocketErrorCode != WebSocketError.ConnectionClosedPrematurely)
        {
            _refusals!.Note(session.Identity, "session", Reasons.Malformed, error.Message);
            session.Leave();

            // The close frame is out; ending the connection at once would take it from a node that has not read it yet.
            await Task.Delay(LastWordTime, _time);
        }
        catch (Exception error) when (error is WebSocketException or OperationCanceledException or IOException or ObjectDisposedException)
        {
            // Gone without a word, or not speaking WebSocket: it is reported as lost below, and dials again if it lives.
            session.Cut();
        }
        finally
        {
            if (session.Terms is { } terms && _sessions.TryRemove(new KeyValuePair<ClientId, NodeSession>(session.Client, session)))
            {
                _left[session.Client] = session.HeardAt;
                _ = Deliver(terms, new RunInput.SessionLost(session.Client, session.Incarnation));
            }
        }
    }

    /// <summary>Hears who it is and lets it in; or says why not.</summary>
    private async Task<Refusal?> Greet(NodeSession session, CancellationToken cancellation)
    {
        WireMessage.Open open = await Opening(session, cancellation);
        session.Software = open.Software;
        if (ProtocolVersion.Negotiate(open.Versions) is not { } version)
        {
            return ProtocolVersion.Unsupported(open.Versions);
        }

        if (_standing.Terms is null)
        {
            Knocked?.Invoke(session.Identity);
        }

        if (await Decided(cancellation) is not { } terms)
        {
            return NotLeading ?? Unled();
        }

        if (terms.Refusal?.Invoke(session.Identity) is { } notYet)
        {
            return notYet;
        }

        if (version < terms.VersionMin)
        {
            return ProtocolVersion.Unsupported(open.Versions, terms.VersionMin);
        }

        try
        {
            if (await _desk.Register(session.Identity, open.Boot, session.Dial, cancellation) is not { } incarnation)
            {
                return Overtaken();
            }

            session.Incarnation = incarnation;
        }
        catch (MalformedInputException error)
        {
            return new Refusal(Reasons.SiteNumberTaken, error.Message, Retryable: false);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            _refusals!.Failed($"the registration of {session.Identity.Name}", error);
            return new Refusal(Reasons.StoreUnavailable, "the seed cannot reach its store.", Retryable: true, RetryAfterMilliseconds: 1000);
        }

        Func<PeerIdentity, ChannelQueue, IChannelEnd>? cluster = open.Channels?.Contains(ConnectionChannel.Name) == true && MemberRefusal(session.Identity) is null ? Cluster : null;
        Refusal? refusal = Enter(session, terms, version, cluster is null ? null : ConnectionChannel.Name);
        if (refusal is null && cluster is not null)
        {
            session.Open(ConnectionChannel.Of(outgoing => cluster(session.Identity, outgoing)));
        }

        return refusal;
    }

    /// <summary>
    /// The terms of this seed's aggregator, or null where it does not lead. While nobody leads, the answer is held back for a moment: a node that
    /// were sent away would come again later than the leader that it looks for.
    /// </summary>
    private async Task<LeaderTerms?> Decided(CancellationToken cancellation)
    {
        long began = _time.GetTimestamp();
        Standing standing = _standing;
        while (standing is { Terms: null, Refusal.Reason: Reasons.NoLeader } && UndecidedMax - _time.GetElapsedTime(began) is var left && left > TimeSpan.Zero)
        {
            await standing.Over.Task.WaitAsync(left, _time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
            standing = _standing;
        }

        return standing.Terms;
    }

    private async Task<WireMessage.Open> Opening(NodeSession session, CancellationToken cancellation)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        patience.CancelAfter(_limits.OpenTimeout);
        return await session.Receive(patience.Token) switch
        {
            WireMessage.Open open => open,
            null => throw new WireException(Reasons.Malformed, "the session was closed before its first message."),
            _ => throw new WireException(Reasons.UnknownType, "the first message of a session is open."),
        };
    }

    private Refusal? Enter(NodeSession session, LeaderTerms terms, int version, string? channel)
    {
        byte[] welcome = SessionFrames.Of(new WireMessage.Welcome(terms.Welcome with
        {
            Version = version,
            Client = session.Client,
            Incarnation = session.Incarnation,
            Channel = channel,
            Description = terms.Description?.Invoke(),
            HeartbeatMilliseconds = Math.Max(terms.Welcome.HeartbeatMilliseconds, (int)(1000 * Crowd / _limits.GreetingsPerSecond)),
        }));
        NodeSession? older;
        lock (_entering)
        {
            if (!ReferenceEquals(_standing.Terms, terms))
            {
                return NotLeading ?? Unled();
            }

            if (_sessions.TryGetValue(session.Client, out older) && older.Incarnation.Value > session.Incarnation.Value)
            {
                return new Refusal(Reasons.Superseded, $"a newer process of {session.Identity.Name} is connected.", Retryable: false);
            }

            if (older?.Dial > session.Dial)
            {
                return Overtaken();
            }

            _names[session.Client] = session.Identity.Name;
            _left.TryRemove(session.Client, out _);

            // The welcome is the first frame: nothing is sent to a session that is not in the table yet.
            session.Send(welcome);
            (session.Terms, session.Version) = (terms, version);
            _sessions[session.Client] = session;
        }

        if (older is not null)
        {
            Replace(older, session.Incarnation);
        }

        return null;
    }

    private static void Replace(NodeSession older, Incarnation newer)
    {
        // The same process again has lost its old connection and needs no word about it.
        older.Close(WebSocketCloseStatus.PolicyViolation, Reasons.Superseded,
            older.Incarnation == newer ? default(ReadOnlyMemory<byte>) : SessionFrames.Of(new ClientMessage.Superseded(newer)));
    }

    private async Task Listen(NodeSession session, CancellationToken cancellation)
    {
        while (await session.Receive(cancellation) is { } message)
        {
            if (session.IsClosing || session.Terms is not { } terms)
            {
                continue;
            }

            if (message is not WireMessage.FromNode node)
            {
                throw new WireException(Reasons.UnknownType, "a session has one open, its first message.");
            }

            if (node.Message is AggregatorMessage.Hello hello)
            {
                Remember(session, hello);
                _spool.Greet(session.Client, hello.Region is not null);
                if (hello.Working is { } working)
                {
                    _board.Adopt(session.Client, working);
                }
            }

            await session.Pace(cancellation);
            if (node.Message is AggregatorMessage.UpdateReady offer)
            {
                await TakeOffer(session, terms, offer, node.Enclosed);
            }

            // An aggregator that has ended refuses nobody: its seed is about to say to all who leads next.
            if (await Deliver(terms, new RunInput.FromClient(session.Client, session.Incarnation, node.Message)) == TellResult.Full)
            {
                Refuse(session, new Refusal(Reasons.Overloaded, "the aggregator has more to do than it can; connect again.", Retryable: true, RetryAfterMilliseconds: 1000));
            }
        }
    }

    private void Remember(NodeSession session, AggregatorMessage.Hello hello)
    {
        (session.Examples, session.Centres) = (hello.Examples, hello.Region?.Centres);
        _objections.TryRemove(session.Client, out _);
        if (hello.Region is { } region)
        {
            _regions[session.Client] = region.Centres;
        }
        else
        {
            _regions.TryRemove(session.Client, out _);
        }
    }

    /// <summary>What can be done of an offer on the thread of its session, the aggregator need not do on its turn.</summary>
    private async Task TakeOffer(NodeSession session, LeaderTerms terms, AggregatorMessage.UpdateReady offer, EnclosedBody? enclosed)
    {
        // What nobody asked for, or what is decided upon, costs no signature.
        if (terms.Receipts is { } receipts && _board.Judge(session.Client, offer.Key, offer.Note.Body, out UploadReceipt? decided) is null && decided is null)
        {
            receipts.Check(session.Client, offer);
        }

        if (enclosed is not null && await _enclosed.Take(session.Peer, offer, enclosed) is { } problem)
        {
            _refusals!.Note(session.Identity, "session", problem.Reason, problem.Detail);
        }
    }

    /// <summary>Puts a message into the aggregator's mailbox; while it is full this session is not read, so that its node feels it.</summary>
    private async Task<TellResult> Deliver(LeaderTerms terms, RunInput input)
    {
        long began = _time.GetTimestamp();
        for (var pause = TimeSpan.FromMilliseconds(1); ; pause = pause * 2 < MailboxPauseMax ? pause * 2 : MailboxPauseMax)
        {
            TellResult result = terms.Aggregator.Tell(input);
            if (result != TellResult.Full || _time.GetElapsedTime(began) > _limits.MailboxPatience)
            {
                return result;
            }

            await Task.Delay(pause, _time);
        }
    }

    private static Refusal Overtaken() => new(Reasons.DialReplaced, "this site has dialled again meanwhile.", Retryable: true, RetryAfterMilliseconds: 100);

    private static Refusal Unled() => new(Reasons.NoLeader, "the lead changes at this moment; connect again.", Retryable: true, RetryAfterMilliseconds: 100);
}
