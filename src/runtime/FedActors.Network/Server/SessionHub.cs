using System.Net.WebSockets;

namespace FedActors.Network.Server;

/// <summary>
/// The sessions of the run queue or of one concurrent run. The hub admits nodes while the run has an aggregator, and routes
/// messages between the nodes and the aggregator. A site's newest process supersedes its older ones. Thread-safe.
/// </summary>
internal sealed class SessionHub : IClientLinks
{
    public static readonly Refusal JustStarted = new(
        Reasons.NoLeader, "this seed node has just started and does not know the leader "
            + "yet.", Retryable: true, RetryAfterMilliseconds: 200);

    public static readonly Refusal LeaderChanges = new(
        Reasons.NoLeader, "the leader is changing; connect again.", Retryable: true, RetryAfterMilliseconds: 100);

    public static readonly Refusal Overtaken = new(
        Reasons.DialReplaced, "this site has opened a newer connection.", Retryable: true, RetryAfterMilliseconds: 100);

    private static readonly TimeSpan MailboxPauseMax = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<ClientId, NodeSession> _sessions = new();

    // The clients that have received a task since their last commit notification, with the task's round. Other clients need no
    // commit notification.
    private readonly ConcurrentDictionary<ClientId, int> _untold = new();
    // The name of every site that has connected. Names are kept, because most log lines about a node follow the end of its
    // session.
    private readonly ConcurrentDictionary<ClientId, string> _names = new();
    private readonly ConcurrentDictionary<ClientId, DateTimeOffset> _left = new();
    private readonly ConcurrentDictionary<ClientId, int> _regions = new();
    private readonly ConcurrentDictionary<ClientId, NodeObjection> _objections = new();
    private readonly Lock _entering = new();
    private readonly RoundFrames _binary = new();
    private readonly ByLength<UpdateForm> _answerForms;
    private readonly ServerLimits _limits;
    private readonly TimeProvider _time;
    private volatile Admission _admission = new(null, JustStarted);

    // The sessions whose messages are held back until the aggregator finishes its current step. This list also serves as the
    // lock that guards both the held and the delayed sessions.
    private readonly List<NodeSession> _held = [];

    // The sessions with a message that is delayed so that it can be batched with the next one. Guarded by the lock on the list
    // of held sessions.
    private readonly List<NodeSession> _patient = [];
    private readonly ITimer _patience;
    private bool _isHolding;
    private volatile ShortModel? _short;

    public SessionHub(UpdateSpool spool, ServerLimits limits, NetworkMetrics metrics, TimeProvider time)
    {
        (Spool, _limits, _time) = (spool, limits, time);
        _answerForms = new(length => UpdateForm.OfAnswers(length, limits.UpdateHeadBytesMax));
        Enclosed = new EnclosedUpdates(spool, Tasks, limits, metrics, time);
        _patience = time.CreateTimer(_ => SendPatient(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Called for each node that tries to connect while this hub is not admitting nodes.</summary>
    public Action<PeerIdentity>? Knocked { get; set; }

    /// <summary>Serves the run descriptions for this hub; null if the server has none.</summary>
    public ITableRegistry? Tables { get; set; }

    public AssignedTasks Tasks { get; } = new();

    public UpdateSpool Spool { get; }

    /// <summary>
    /// The latest changes of the model. A node that has an earlier model can download them instead of the whole model.
    /// </summary>
    public StepChain? Steps { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>
    /// Returns the number of a node's non-routine refusals since this seed node started, and the reason for the last one.
    /// </summary>
    public (long Count, string? Last) RefusedOf(ClientId client) => Refusals?.Of(client) ?? default;

    /// <summary>The log of refusals; set by the server.</summary>
    internal RefusalLog? Refusals { get; set; }

    internal EnclosedUpdates Enclosed { get; }

    /// <summary>The latest registered connection number of each site.</summary>
    internal ConcurrentDictionary<ClientId, long> LastDials { get; } = new();

    /// <summary>
    /// How long a connecting node is kept waiting while there is no leader. This is longer than a failover and shorter than a
    /// node's timeout.
    /// </summary>
    internal TimeSpan UndecidedMax { get; set; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The attachments that this hub's messages reference.</summary>
    internal Attachments Attachments { get; } = new();

    /// <summary>
    /// How long the acknowledgement of a counted update is delayed for batching. Nodes do not act on the acknowledgement, and
    /// in short rounds the commit and the next task follow immediately, so batching halves the frames and wake-ups at the end
    /// of a round.
    /// </summary>
    internal TimeSpan PatienceMax { get; set; } = TimeSpan.FromMilliseconds(50);

    public int Count => _sessions.Count;

    /// <summary>The minimum number of nodes that the current run requires.</summary>
    internal int MembersMin => _admission.Terms?.MembersMin ?? 0;

    internal Action<TaskSignal>? Signalled => _admission.Terms?.Signalled;

    internal ICollection<NodeSession> Open => _sessions.Values;

    public IReadOnlyList<SessionRow> Sessions => [.. _sessions.Values
        .Select(session => new SessionRow(session.Client, session.Identity.Name, session.Incarnation, session.Software, session.ConnectedAt, session.Examples, session.Centres) { HeardAt = session.HeardAt })
        .OrderBy(row => row.Client)];

    /// <summary>
    /// Returns the name of a node that this hub has admitted, even after its session has ended; otherwise null.
    /// </summary>
    public string? NameOf(ClientId client) => _names.GetValueOrDefault(client);

    /// <summary>
    /// Returns when a node's last session in this hub ended, or null if the node never had a session or is still connected.
    /// </summary>
    public DateTimeOffset? LeftAt(ClientId client) => _left.TryGetValue(client, out DateTimeOffset moment) && !_sessions.ContainsKey(client) ? moment : null;

    /// <summary>
    /// Returns the number of sites that a region reported in its last heartbeat, even after its session has ended; null if the
    /// node is not a region.
    /// </summary>
    public int? CentresOf(ClientId client) => _regions.TryGetValue(client, out int centres) ? centres : null;

    /// <summary>The nodes that have refused a run's model and have not joined since.</summary>
    public IReadOnlyList<NodeObjection> Objections => [.. _objections.Values.OrderBy(objection => objection.Name, StringComparer.Ordinal)];

    /// <summary>The refusal that connecting nodes receive; null while this seed node is the leader.</summary>
    public Refusal? NotLeading => _admission.Refusal;

    /// <summary>Starts admitting nodes and routing their messages to the given aggregator.</summary>
    public void Lead(LeaderTerms terms)
    {
        Change(new Admission(terms, null), () =>
        {
            Tasks.Begin(terms.StalenessMax);
            Spool.Form = new UpdateForm(
            terms.Shape, terms.Compression, _limits.UpdateHeadBytesMax, terms.IsMasked, terms.IsEncrypted, terms.IsAdaptive);
        }, new Refusal(Reasons.NotLeader, $"a new leadership epoch ({terms.Welcome.Epoch}) has begun; connect "
            + "again.", Retryable: true));
    }

    /// <summary>
    /// Ends all sessions with a refusal that gives the reason and the current leader. It is called again whenever the reason or
    /// the leader changes.
    /// </summary>
    public void StepDown(Refusal refusal) => StepDown(refusal, refusal);

    /// <summary>Steps down with different refusals for existing sessions and for new connections.</summary>
    /// <param name="told">The refusal for existing sessions.</param>
    /// <param name="next">
    /// The refusal for new connections. If the reason is that there is no leader, new connections first wait briefly in case
    /// this seed node becomes leader again.
    /// </param>
    public void StepDown(Refusal told, Refusal next) => Change(new Admission(null, next), () => { }, told);

    /// <summary>
    /// Stops admitting nodes because this seed node is shutting down. Existing sessions are notified only when the server
    /// stops, after the standbys have been notified. Otherwise a standby would redirect the nodes back to this seed node.
    /// </summary>
    public void Part(Refusal refusal)
    {
        lock (_entering)
        {
            _admission = new Admission(null, refusal);
        }
    }

    /// <summary>
    /// Sets the model to send inline with the next tasks, if it is small enough. Call it before sending the first such task.
    /// </summary>
    /// <param name="digest">SHA-256 of the file.</param>
    /// <param name="file">The file's bytes, which must not be modified afterwards; empty if the model is too large.</param>
    public void Enclose(Sha256Digest digest, ReadOnlyMemory<byte> file) =>
        _short = file.IsEmpty || file.Length > _limits.EnclosedBytesMax ? null : new ShortModel(digest, new EnclosedBody(file));

    public void Send(ClientId client, Incarnation incarnation, ClientMessage message)
    {
        Tasks.Hear(client, message);
        if (message is ClientMessage.TrainTask asked)
        {
            _untold[client] = asked.Key.Round.Value;
            if (asked.Query is { AnswerLength: var length } && Spool.Form?.AnswerLength != length)
            {
                Spool.Form = _answerForms[length];
            }
        }

        if (_sessions.TryGetValue(client, out NodeSession? session) && session.Incarnation == incarnation)
        {
            EnclosedBody? enclosed = message is ClientMessage.TrainTask { Deferred: null } task && _short is { } known && known.Digest == task.Model ? known.Body : null;
            byte[] frame = message is ClientMessage.Receipted receipt ? session.FrameOf(receipt)
                : SessionFrames.Of(new WireMessage.FromSeed(message, enclosed, Attachments.Post(message)), _binary);
            Put(session, frame, message is ClientMessage.Answer { Outcome: UpdateAnswer.Counted or UpdateAnswer.CountedLate });
        }
    }

    public void SendToAll(ClientMessage message)
    {
        Tasks.Hear(default, message);
        if (message is ClientMessage.RoundCommitted committed)
        {
            TellOfCommit(committed);
            return;
        }

        byte[] frame = SessionFrames.Of(message);

        foreach (NodeSession session in _sessions.Values)
        {
            Put(session, frame);
        }
    }

    public void Hold()
    {
        lock (_held)
        {
            _isHolding = true;
        }
    }

    public void Release()
    {
        lock (_held)
        {
            foreach (NodeSession session in _held)
            {
                session.Release();
            }

            _held.Clear();
            _isHolding = false;
        }
    }

    /// <summary>
    /// Sends the aggregator the UpdateReady message for a complete upload, on the node's behalf. If this fails, the node
    /// still sends the message itself.
    /// </summary>
    internal void Offer(ClientId client, AggregatorMessage.UpdateReady offer)
    {
        if (_admission.Terms is { } terms && _sessions.TryGetValue(client, out NodeSession? session)
            && terms.Aggregator.Tell(new RunInput.FromClient(client, session.Incarnation, offer)) == TellResult.Accepted)
        {
            session.NoteOffered(offer);
        }
    }

    internal NodeSession? Find(ClientId client) => _sessions.GetValueOrDefault(client);

    /// <summary>Whether the node has a session in this hub that was opened without naming a run.</summary>
    internal bool IsOnlyLaneOf(ClientId node) => _sessions.TryGetValue(node, out NodeSession? session) && session.Run is null;

    /// <summary>
    /// Returns the run parameters of this hub's aggregator, or null if there is no aggregator. If an aggregator is expected,
    /// waits for it until the timeout.
    /// </summary>
    internal async Task<LeaderTerms?> TermsAsync(PeerIdentity node, TimeSpan patience, CancellationToken cancellation)
    {
        long began = _time.GetTimestamp();
        Admission admission = _admission;
        if (admission.Terms is null)
        {
            Knocked?.Invoke(node);
        }

        for (TimeSpan left = patience; admission is { Terms: null, Refusal.Reason: Reasons.NoLeader } && left > TimeSpan.Zero;)
        {
            await admission.Over.Task.WaitAsync(left, _time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
            (admission, left) = (_admission, patience - _time.GetElapsedTime(began));
        }

        return admission.Terms;
    }

    /// <summary>
    /// Admits a session, replacing an older session of the same site. Returns the refusal if it is not admitted.
    /// </summary>
    internal Refusal? Enter(NodeSession session, LeaderTerms terms, WelcomeTerms welcome)
    {
        byte[] frame = SessionFrames.Of(new WireMessage.Welcome(welcome));
        NodeSession? older;
        lock (_entering)
        {
            if (!ReferenceEquals(_admission.Terms, terms))
            {
                return NotLeading ?? LeaderChanges;
            }

            if (_sessions.TryGetValue(session.Client, out older) && older.Incarnation.Value > session.Incarnation.Value)
            {
                return new Refusal(Reasons.Superseded, $"a newer process of {session.Identity.Name} is connected.", Retryable: false);
            }

            if (older?.Dial > session.Dial)
            {
                return Overtaken;
            }

            _names[session.Client] = session.Identity.Name;
            _left.TryRemove(session.Client, out _);

            // Queue the welcome message before adding the session to the table, so that it is the first frame. Release it
            // afterwards, so that a node that has been welcomed is always in the table.
            session.Send(frame, isHeld: true);
            (session.Terms, session.AnswerBytesMax) = (terms, welcome.AnswerBytesMax);
            _sessions[session.Client] = session;
            session.Release();
        }

        if (older is not null)
        {
            Replace(older, session.Incarnation);
        }

        return null;
    }

    private static void Replace(NodeSession older, Incarnation newer)
    {
        // If the same process has reconnected, its old connection is dead, so no notification needs to be sent on it.
        older.Close(WebSocketCloseStatus.PolicyViolation, Reasons.Superseded,
            older.Incarnation == newer ? default(ReadOnlyMemory<byte>) : SessionFrames.Of(new ClientMessage.Superseded(newer)));
    }

    internal void Greet(NodeSession session, AggregatorMessage.Hello hello)
    {
        (session.Examples, session.Centres) = (hello.Examples, hello.Region?.Centres);
        _objections.TryRemove(session.Client, out _);
        Spool.Greet(session.Client, hello.Region is not null);
        if (hello.Working is { } working)
        {
            Tasks.Adopt(session.Client, working);
        }

        if (hello.Region is { } region)
        {
            _regions[session.Client] = region.Centres;
        }
        else
        {
            _regions.TryRemove(session.Client, out _);
        }
    }

    /// <summary>
    /// Delivers a message to the aggregator's mailbox. While the mailbox is full, the session is not read, which applies
    /// backpressure to the node.
    /// </summary>
    internal async Task<TellResult> Deliver(LeaderTerms terms, RunInput input)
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

    internal void NoteObjection(NodeSession session, string objection)
    {
        if (session.Terms is { Welcome.RunId: var run })
        {
            string reason = ShownText.OneLine(objection, objection.Length, '?').Replace('`', '\'');
            _objections[session.Client] = new NodeObjection(session.Client, session.Identity.Name, run, reason);
        }
    }

    /// <summary>Removes an ended session and notifies the aggregator, unless a newer session has replaced it.</summary>
    internal void Leave(NodeSession session)
    {
        if (session.Terms is { } terms && _sessions.TryRemove(new KeyValuePair<ClientId, NodeSession>(session.Client, session)))
        {
            _left[session.Client] = session.HeardAt;
            _ = Deliver(terms, new RunInput.SessionLost(session.Client, session.Incarnation)
            {
                End = session.Liveness.End, ConnectTime = session.ConnectTime,
            });
        }
    }

    private void Change(Admission next, Action prepare, Refusal told)
    {
        NodeSession[] leaving;
        Admission before;
        lock (_entering)
        {
            before = _admission;
            leaving = [.. _sessions.Values];
            _sessions.Clear();
            _untold.Clear();
            Attachments.Clear();
            prepare();
            _admission = next;
        }

        before.Over.TrySetResult();
        byte[] frame = SessionFrames.Of(new WireMessage.Refused(told));
        foreach (NodeSession session in leaving)
        {
            session.Close(WebSocketCloseStatus.EndpointUnavailable, told.Reason, frame);
        }
    }

    /// <summary>
    /// Sends the commit notification only to nodes that had a task, so that thousands of idle nodes do not receive a message
    /// every round.
    /// </summary>
    private void TellOfCommit(ClientMessage.RoundCommitted committed)
    {
        int round = committed.Round.Value;
        byte[]? frame = null;
        foreach ((ClientId client, int asked) in _untold)
        {
            if (asked <= round && _untold.TryRemove(new KeyValuePair<ClientId, int>(client, asked)) && _sessions.TryGetValue(client, out NodeSession? session))
            {
                Put(session, frame ??= SessionFrames.Of(new WireMessage.FromSeed(committed), _binary));
            }
        }
    }

    private void Put(NodeSession session, byte[] frame, bool canWait = false)
    {
        bool isTaken;
        lock (_held)
        {
            isTaken = session.Send(frame, _isHolding || canWait);
            if (canWait)
            {
                Await(session);
            }
            else if (_isHolding)
            {
                _held.Add(session);
            }
        }

        if (!isTaken)
        {
            Refusals!.Note(session.Identity, "session", Reasons.TooSlow, "Disconnecting the node because it has stopped "
                + $"reading: {_limits.SessionQueueMax} frames are queued for it.");
        }
    }

    /// <summary>The caller must hold the lock.</summary>
    private void Await(NodeSession session)
    {
        if (_patient.Count == 0)
        {
            _patience.Change(PatienceMax, Timeout.InfiniteTimeSpan);
        }

        _patient.Add(session);
    }

    /// <summary>Releases the delayed messages. Most have already been sent together with a later message.</summary>
    private void SendPatient()
    {
        lock (_held)
        {
            foreach (NodeSession session in _patient)
            {
                session.Release();
            }

            _patient.Clear();
        }
    }

    private sealed record ShortModel(Sha256Digest Digest, EnclosedBody Body);

    private sealed record Admission(LeaderTerms? Terms, Refusal? Refusal)
    {
        /// <summary>Completes when this admission state is replaced.</summary>
        public TaskCompletionSource Over { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

/// <summary>A connected node, as listed in status reports.</summary>
/// <param name="Examples">The number of examples reported in the node's last heartbeat; null before the first heartbeat.</param>
/// <param name="Centres">If the node is a region, the number of sites in the region; otherwise null.</param>
internal sealed record SessionRow(ClientId Client, string Name, Incarnation Incarnation, string Software, DateTimeOffset ConnectedAt, long? Examples, int? Centres = null)
{
    /// <summary>When the node's last frame arrived.</summary>
    public DateTimeOffset HeardAt { get; init; }
}

/// <summary>Records that a node refused a run because the node is configured for a different model.</summary>
/// <param name="Reason">The node's reason, on one line.</param>
internal sealed record NodeObjection(ClientId Client, string Name, string RunId, string Reason);
