using System.Net.WebSockets;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Server;

/// <summary>
/// The sessions of all connected nodes: lets them in while this seed leads, passes their messages to the aggregator and its messages to
/// them. The newest process of a site has its session; an older one is told so. Safe for many threads.
/// </summary>
internal sealed partial class SessionHub : IClientLinks
{
    private readonly ConcurrentDictionary<ClientId, NodeSession> _sessions = new();

    // Who was asked something, and for which round, since it was last told of a commit: the others have nothing that they could forget.
    private readonly ConcurrentDictionary<ClientId, int> _untold = new();
    // One for each site that has been connected; what is said of a node is mostly said when its session has ended.
    private readonly ConcurrentDictionary<ClientId, string> _names = new();
    private readonly ConcurrentDictionary<ClientId, DateTimeOffset> _left = new();
    private readonly ConcurrentDictionary<ClientId, int> _regions = new();
    private readonly ConcurrentDictionary<ClientId, NodeObjection> _objections = new();
    private readonly Lock _entering = new();
    private readonly AssignedTasks _board;
    private readonly UpdateSpool _spool;
    private readonly ServerLimits _limits;
    private readonly NetworkMetrics _metrics;
    private readonly TimeProvider _time;
    private readonly ConnectionRecorder _desk;
    private readonly EnclosedUpdates _enclosed;
    private volatile Standing _standing = new(null, new Refusal(Reasons.NoLeader, "this seed has just started and does not know yet who leads.", Retryable: true, RetryAfterMilliseconds: 200));
    private TrustAnchors? _anchors;
    private RefusalLog? _refusals;
    // Sessions with messages that wait for the end of the aggregator's turn; also the lock of both.
    private readonly List<NodeSession> _held = [];

    // Sessions with a message that may wait for the next one, and when they need not wait any more; under the same lock.
    private readonly List<NodeSession> _patient = [];
    private readonly ITimer _patience;
    private bool _isHolding;
    private ITimer? _sweep;
    private long _dials;
    private int _count;
    private int _most;
    private volatile ShortModel? _short;

    public SessionHub(ISiteRegistry sites, AssignedTasks board, UpdateSpool spool, ServerLimits limits, NetworkMetrics metrics, TimeProvider time)
    {
        (_board, _spool, _limits, _metrics, _time) = (board, spool, limits, metrics, time);
        _desk = new ConnectionRecorder(sites, limits);
        _enclosed = new EnclosedUpdates(spool, board, limits, metrics, time);
        _patience = time.CreateTimer(_ => SendPatient(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Told of each node that wants to be let in while nobody is.</summary>
    public Action<PeerIdentity>? Knocked { get; set; }

    /// <summary>Takes nodes into the cluster that want to be members of it; null where this seed is in none, and all nodes are guests.</summary>
    public Func<PeerIdentity, ChannelQueue, IChannelEnd>? Cluster { get; set; }

    /// <summary>Told whose certificate was revoked while it was connected, after its connection has been ended.</summary>
    public Action<PeerIdentity>? Revoked { get; set; }

    /// <summary>How often a node was refused something since this seed started, but for what happens each day, and why it was the last time.</summary>
    public (long Count, string? Last) RefusedOf(ClientId client) => _refusals?.Of(client) ?? default;

    /// <summary>Why a node that wants to be a member of the cluster cannot be one by way of this seed; null where it can.</summary>
    public Func<PeerIdentity, Refusal?> MemberRefusal { get; set; } = _ => null;

    /// <summary>Another seed leads: data centres without a session are connected there from now on.</summary>
    public void PartFromMembers() => Lines.PartFromNodes();

    /// <summary>Counts and logs what the cluster has refused of a member.</summary>
    public void NoteRefusal(PeerIdentity? who, string reason, string detail) => _refusals!.Note(who, "cluster", reason, detail);

    /// <summary>Who is connected for the cluster's messages alone.</summary>
    internal ClusterEndpoint Lines => field ??= new ClusterEndpoint(this);

    /// <summary>What messages name instead of having it.</summary>
    internal Attachments Attachments { get; } = new();

    /// <summary>
    /// How long the word that an update counts waits for something else to travel with. No node does anything upon it, and in a short round the commit
    /// and the next task follow at once: half as many frames, and wake-ups at both ends, when the round is about to close.
    /// </summary>
    internal TimeSpan PatienceMax { get; set; } = TimeSpan.FromMilliseconds(50);

    public int Count => Volatile.Read(ref _count);

    /// <summary>
    /// With how many nodes this seed has to reckon: as many as have been connected at one time, or are awaited. Those that come first must not be told to
    /// greet as often as few nodes may.
    /// </summary>
    private int Crowd => Math.Max(Volatile.Read(ref _most), _standing.Terms?.MembersMin ?? 0);

    public IReadOnlyList<SessionRow> Sessions => [.. _sessions.Values
        .Select(session => new SessionRow(session.Client, session.Identity.Name, session.Incarnation, session.Software, session.ConnectedAt, session.Examples, session.Centres) { HeardAt = session.HeardAt })
        .OrderBy(row => row.Client)];

    /// <summary>What a node is called that has been let in here, also after its session has ended; null for others.</summary>
    public string? NameOf(ClientId client) => _names.GetValueOrDefault(client);

    /// <summary>When the last session of a node ended here; null where there was none, or one that lasts.</summary>
    public DateTimeOffset? LeftAt(ClientId client) => _left.TryGetValue(client, out DateTimeOffset moment) && !_sessions.ContainsKey(client) ? moment : null;

    /// <summary>How many centres a region had at its last greeting, also after its session has ended; null for other nodes.</summary>
    public int? CentresOf(ClientId client) => _regions.TryGetValue(client, out int centres) ? centres : null;

    /// <summary>The nodes that have refused a run's model and have not joined since.</summary>
    public IReadOnlyList<NodeObjection> Objections => [.. _objections.Values.OrderBy(objection => objection.Name, StringComparer.Ordinal)];

    /// <summary>What nodes are told instead of a welcome; null while this seed leads.</summary>
    public Refusal? NotLeading => _standing.Refusal;

    /// <summary>This seed leads from now on: nodes are let in, and their messages go to that aggregator.</summary>
    public void Lead(LeaderTerms terms)
    {
        Change(new Standing(terms, null), () =>
        {
            _board.Begin(terms.StalenessMax);
            _spool.Form = new UpdateForm(terms.Shape, terms.Compression, _limits.UpdateHeadBytesMax, terms.IsMasked, terms.IsEncrypted);
        }, new Refusal(Reasons.NotLeader, $"epoch {terms.Welcome.Epoch} begins; connect again.", Retryable: true));
    }

    /// <summary>This seed does not lead, or not any longer: everybody is told why, and whom to ask. Called again whenever that changes.</summary>
    public void StepDown(Refusal refusal) => StepDown(refusal, refusal);

    /// <summary>The same where those who are here hear something else than those who dial from now on.</summary>
    /// <param name="told">Why sessions end.</param>
    /// <param name="next">Why nobody is let in. Who is refused because nobody leads is held back for a moment, in which this seed may lead again.</param>
    public void StepDown(Refusal told, Refusal next) => Change(new Standing(null, next), () => { }, told);

    /// <summary>
    /// This seed gives the lead up and stops: nobody is let in any more. Who is here hears of it only when the server stops, after the seeds that
    /// stand by: told before, nodes would be sent back here by a seed that still follows this one.
    /// </summary>
    public void Part(Refusal refusal)
    {
        lock (_entering)
        {
            _standing = new Standing(null, refusal);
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
        _board.Hear(client, message);
        if (message is ClientMessage.TrainTask asked)
        {
            _untold[client] = asked.Key.Round.Value;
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
        _board.Hear(default, message);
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

    /// <summary>The server that brings the sessions.</summary>
    internal void Attach(TrustAnchors anchors, RefusalLog refusals) => (_anchors, _refusals) = (anchors, refusals);

    internal void StartSweep() => _sweep = _time.CreateTimer(_ => Sweep(), null, _limits.SweepInterval, _limits.SweepInterval);

    internal void StopSweep()
    {
        _sweep?.Dispose();
        _patience.Dispose();
    }

    /// <summary>Lets nobody in any more and tells everybody why.</summary>
    internal void Close(Refusal refusal)
    {
        StepDown(refusal);
        PartFromMembers();
    }

    private void Change(Standing next, Action prepare, Refusal told)
    {
        NodeSession[] leaving;
        Standing before;
        lock (_entering)
        {
            before = _standing;
            leaving = [.. _sessions.Values];
            _sessions.Clear();
            _untold.Clear();
            Attachments.Clear();
            prepare();
            _standing = next;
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
            _refusals!.Note(session.Identity, "session", Reasons.TooSlow, $"{_limits.SessionQueueMax} frames wait for it; it does not read and is cut off.");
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

    /// <summary>Live sessions end when their certificate does, and updates of past rounds when nobody can count them any more.</summary>
    private void Sweep()
    {
        try
        {
            foreach (NodeSession session in _sessions.Values)
            {
                if (!session.IsClosing && Recheck(session.Certificate) is { } refusal)
                {
                    Refuse(session, refusal);
                    Part(session.Identity, refusal);
                }
            }

            Lines.Recheck(Holds);

            if (_standing.Terms is not null)
            {
                _spool.DropBefore(_board.OldestRound);
            }
        }
        catch (Exception error)
        {
            // The next sweep tries again; a timer's exception would end the process.
            _refusals!.Failed("the sweep of sessions", error);
        }
    }

    private bool Holds(Peer member)
    {
        if (Recheck(member.Certificate) is not { } refusal)
        {
            return true;
        }

        _refusals!.Note(member.Identity, "cluster", refusal.Reason, refusal.Detail);
        Part(member.Identity, refusal);
        return false;
    }

    /// <summary>Why a certificate that was valid when its holder connected is not any more; null where it is.</summary>
    private Refusal? Recheck(X509Certificate2 certificate) =>
        _anchors!.Check(certificate, expected: null, _time.GetUtcNow()) is { IsTrusted: false } verdict ? new Refusal(verdict.Reason, verdict.Sentence, Retryable: false) : null;

    private void Part(PeerIdentity who, Refusal refusal)
    {
        if (refusal.Reason == Reasons.CertificateRevoked)
        {
            Revoked?.Invoke(who);
        }
    }

    private void Refuse(NodeSession session, Refusal refusal)
    {
        _refusals!.Note(session.Identity, "session", refusal.Reason, refusal.Detail);
        session.Close(WebSocketCloseStatus.PolicyViolation, refusal.Reason, SessionFrames.Of(new WireMessage.Refused(refusal)));
    }

    private sealed record ShortModel(Sha256Digest Digest, EnclosedBody Body);

    private sealed record Standing(LeaderTerms? Terms, Refusal? Refusal)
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
