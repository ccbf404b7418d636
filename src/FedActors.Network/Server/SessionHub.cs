using System.Net.WebSockets;

namespace FedActors.Network.Server;

/// <summary>
/// The sessions of one lane: lets nodes in while its run has an aggregator, and passes messages between them and that
/// aggregator. The newest process of a site has its session; an older one is told so. Safe for many threads.
/// </summary>
internal sealed class SessionHub : IClientLinks
{
    public static readonly Refusal JustStarted = new(
        Reasons.NoLeader, "this seed has just started and does not know yet who leads.", Retryable: true, RetryAfterMilliseconds: 200);

    public static readonly Refusal LeaderChanges = new(
        Reasons.NoLeader, "the lead changes at this moment; connect again.", Retryable: true, RetryAfterMilliseconds: 100);

    public static readonly Refusal Overtaken = new(
        Reasons.DialReplaced, "this site has dialled again meanwhile.", Retryable: true, RetryAfterMilliseconds: 100);

    private static readonly TimeSpan MailboxPauseMax = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<ClientId, NodeSession> _sessions = new();

    // Who was asked something, and for which round, since it was last told of a commit: the others have nothing that they could forget.
    private readonly ConcurrentDictionary<ClientId, int> _untold = new();
    // One for each site that has been connected; what is said of a node is mostly said when its session has ended.
    private readonly ConcurrentDictionary<ClientId, string> _names = new();
    private readonly ConcurrentDictionary<ClientId, DateTimeOffset> _left = new();
    private readonly ConcurrentDictionary<ClientId, int> _regions = new();
    private readonly ConcurrentDictionary<ClientId, NodeObjection> _objections = new();
    private readonly Lock _entering = new();
    private readonly ServerLimits _limits;
    private readonly TimeProvider _time;
    private volatile Admission _admission = new(null, JustStarted);

    // Sessions with messages that wait for the end of the aggregator's turn; also the lock of both.
    private readonly List<NodeSession> _held = [];

    // Sessions with a message that may wait for the next one, and when they need not wait any more; under the same lock.
    private readonly List<NodeSession> _patient = [];
    private readonly ITimer _patience;
    private bool _isHolding;
    private volatile ShortModel? _short;

    public SessionHub(UpdateSpool spool, ServerLimits limits, NetworkMetrics metrics, TimeProvider time)
    {
        (Spool, _limits, _time) = (spool, limits, time);
        Enclosed = new EnclosedUpdates(spool, Tasks, limits, metrics, time);
        _patience = time.CreateTimer(_ => SendPatient(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Told of each node that wants to be let in while nobody is.</summary>
    public Action<PeerIdentity>? Knocked { get; set; }

    /// <summary>Answers the briefs of this lane; null if the server has none.</summary>
    public ITableRegistry? Tables { get; set; }

    public AssignedTasks Tasks { get; } = new();

    public UpdateSpool Spool { get; }

    /// <summary>The latest step that nodes with the previous model may fetch instead of the next one.</summary>
    public OfferedStep? Step { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>How often a node was refused something since this seed started, but for what happens each day, and why it was the last time.</summary>
    public (long Count, string? Last) RefusedOf(ClientId client) => Refusals?.Of(client) ?? default;

    /// <summary>Set by the server.</summary>
    internal RefusalLog? Refusals { get; set; }

    internal EnclosedUpdates Enclosed { get; }

    /// <summary>The latest dial of each site that has been registered.</summary>
    internal ConcurrentDictionary<ClientId, long> LastDials { get; } = new();

    /// <summary>How long a welcome is held back while nobody leads: longer than a take-over, shorter than a node waits.</summary>
    internal TimeSpan UndecidedMax { get; set; } = TimeSpan.FromMilliseconds(500);

    /// <summary>What messages name instead of having it.</summary>
    internal Attachments Attachments { get; } = new();

    /// <summary>
    /// How long the word that an update counts waits for something else to travel with. No node does anything upon it, and in a short round the commit
    /// and the next task follow at once: half as many frames, and wake-ups at both ends, when the round is about to close.
    /// </summary>
    internal TimeSpan PatienceMax { get; set; } = TimeSpan.FromMilliseconds(50);

    public int Count => _sessions.Count;

    /// <summary>How many nodes the present run waits for.</summary>
    internal int MembersMin => _admission.Terms?.MembersMin ?? 0;

    internal ICollection<NodeSession> Open => _sessions.Values;

    public IReadOnlyList<SessionRow> Sessions => [.. _sessions.Values
        .Select(session => new SessionRow(session.Client, session.Identity.Name, session.Incarnation, session.Software, session.ConnectedAt, session.Examples, session.Centres) { HeardAt = session.HeardAt })
        .OrderBy(row => row.Client)];

    /// <summary>The sites that have a session here or ask for briefs.</summary>
    public IEnumerable<string> ConnectedSites => _sessions.Values.Select(session => session.Identity.Name).Union(Tables?.Asking ?? []);

    /// <summary>What a node is called that has been let in here, also after its session has ended; null for others.</summary>
    public string? NameOf(ClientId client) => _names.GetValueOrDefault(client);

    /// <summary>When the last session of a node ended here; null where there was none, or one that lasts.</summary>
    public DateTimeOffset? LeftAt(ClientId client) => _left.TryGetValue(client, out DateTimeOffset moment) && !_sessions.ContainsKey(client) ? moment : null;

    /// <summary>How many centres a region had at its last greeting, also after its session has ended; null for other nodes.</summary>
    public int? CentresOf(ClientId client) => _regions.TryGetValue(client, out int centres) ? centres : null;

    /// <summary>The nodes that have refused a run's model and have not joined since.</summary>
    public IReadOnlyList<NodeObjection> Objections => [.. _objections.Values.OrderBy(objection => objection.Name, StringComparer.Ordinal)];

    /// <summary>What nodes are told instead of a welcome; null while this seed leads.</summary>
    public Refusal? NotLeading => _admission.Refusal;

    /// <summary>This seed leads from now on: nodes are let in, and their messages go to that aggregator.</summary>
    public void Lead(LeaderTerms terms)
    {
        Change(new Admission(terms, null), () =>
        {
            Tasks.Begin(terms.StalenessMax);
            Spool.Form = new UpdateForm(terms.Shape, terms.Compression, _limits.UpdateHeadBytesMax, terms.IsMasked, terms.IsEncrypted);
        }, new Refusal(Reasons.NotLeader, $"epoch {terms.Welcome.Epoch} begins; connect again.", Retryable: true));
    }

    /// <summary>This seed does not lead, or not any longer: everybody is told why, and whom to ask. Called again whenever that changes.</summary>
    public void StepDown(Refusal refusal) => StepDown(refusal, refusal);

    /// <summary>The same where those who are here hear something else than those who dial from now on.</summary>
    /// <param name="told">Why sessions end.</param>
    /// <param name="next">Why nobody is let in. Who is refused because nobody leads is held back for a moment, in which this seed may lead again.</param>
    public void StepDown(Refusal told, Refusal next) => Change(new Admission(null, next), () => { }, told);

    /// <summary>
    /// This seed gives the lead up and stops: nobody is let in any more. Who is here hears of it only when the server stops, after the seeds that
    /// stand by: told before, nodes would be sent back here by a seed that still follows this one.
    /// </summary>
    public void Part(Refusal refusal)
    {
        lock (_entering)
        {
            _admission = new Admission(null, refusal);
        }
    }

    /// <summary>
    /// The model that is asked for next, where it is short enough to travel with its tasks; nodes fetch any other. Called before the first
    /// such task is sent.
    /// </summary>
    /// <param name="digest">SHA-256 of the file.</param>
    /// <param name="file">Its bytes, not changed afterwards; none where it is long.</param>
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
                Spool.Form = UpdateForm.OfAnswers(length, _limits.UpdateHeadBytesMax);
            }
        }

        if (_sessions.TryGetValue(client, out NodeSession? session) && session.Incarnation == incarnation && MayRead(session, message))
        {
            EnclosedBody? enclosed = message is ClientMessage.TrainTask { Deferred: null } task && _short is { } known && known.Digest == task.Model ? known.Body : null;
            byte[] frame = message is ClientMessage.Receipted receipt ? session.FrameOf(receipt) : SessionFrames.Of(message, enclosed, Attachments.Post(message));
            Put(session, frame, message is ClientMessage.Answer { Outcome: UpdateAnswer.Counted or UpdateAnswer.CountedLate });
        }
    }

    public void SendToAll(ClientMessage message)
    {
        Tasks.Hear(default, message);
        byte[] frame = SessionFrames.Of(message);
        if (message is ClientMessage.RoundCommitted committed)
        {
            TellOfCommit(committed.Round.Value, frame);
            return;
        }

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

    /// <summary>Whether that node has its session here without having named a lane.</summary>
    internal bool IsOnlyLaneOf(ClientId node) => _sessions.TryGetValue(node, out NodeSession? session) && session.Run is null;

    /// <summary>The terms of this lane's aggregator; null if it has none. While one is expected, waits for it up to that long.</summary>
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

    /// <summary>Welcomes a session, in place of an older one of its site; or says why not.</summary>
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

            // The welcome is the first frame: nothing is sent to a session that is not in the table yet.
            session.Send(frame);
            (session.Terms, session.Version) = (terms, welcome.Version);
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

    /// <summary>Puts a message into the aggregator's mailbox; while it is full this session is not read, so that its node feels it.</summary>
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

    /// <summary>A session has ended. The aggregator hears of it, unless a newer one has replaced it.</summary>
    internal void Leave(NodeSession session)
    {
        if (session.Terms is { } terms && _sessions.TryRemove(new KeyValuePair<ClientId, NodeSession>(session.Client, session)))
        {
            _left[session.Client] = session.HeardAt;
            _ = Deliver(terms, new RunInput.SessionLost(session.Client, session.Incarnation));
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

    /// <summary>Ten thousand nodes that wait need not hear of each round that a thousand others take part in.</summary>
    private void TellOfCommit(int round, byte[] frame)
    {
        foreach ((ClientId client, int asked) in _untold)
        {
            if (asked <= round && _untold.TryRemove(new KeyValuePair<ClientId, int>(client, asked)) && _sessions.TryGetValue(client, out NodeSession? session))
            {
                Put(session, frame);
            }
        }
    }

    /// <summary>An older node would take a receipt that is signed for the round as damaged, and end the session.</summary>
    private static bool MayRead(NodeSession session, ClientMessage message) =>
        message is not ClientMessage.Receipted || session.Version >= ProtocolVersion.RoundReceipts;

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
            Refusals!.Note(session.Identity, "session", Reasons.TooSlow, $"{_limits.SessionQueueMax} frames wait for it; it does not read and is cut off.");
        }
    }

    /// <summary>Under the lock.</summary>
    private void Await(NodeSession session)
    {
        if (_patient.Count == 0)
        {
            _patience.Change(PatienceMax, Timeout.InfiniteTimeSpan);
        }

        _patient.Add(session);
    }

    /// <summary>Most of them have been sent by now, with what came after them.</summary>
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
        /// <summary>Completes when another one has taken its place.</summary>
        public TaskCompletionSource Over { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

/// <summary>A connected node, for status.</summary>
/// <param name="Examples">How many examples it announced last; null before its first greeting.</param>
/// <param name="Centres">How many centres are behind it, where it is a region; else null.</param>
internal sealed record SessionRow(ClientId Client, string Name, Incarnation Incarnation, string Software, DateTimeOffset ConnectedAt, long? Examples, int? Centres = null)
{
    /// <summary>When its last frame came.</summary>
    public DateTimeOffset HeardAt { get; init; }
}

/// <summary>A node has refused a run because it is set up for another model.</summary>
/// <param name="Reason">The node's own words, in one line.</param>
internal sealed record NodeObjection(ClientId Client, string Name, string RunId, string Reason);
