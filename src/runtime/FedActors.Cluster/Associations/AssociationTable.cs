namespace FedActors.Cluster.Associations;

/// <summary>
/// All associations of a member, which connect its actor system to the cluster channel. The table outlives connections and
/// actor systems. Thread-safe.
/// </summary>
internal sealed class AssociationTable : IDisposable
{
    // The number of ended associations to remember, so that a delayed first frame does not reopen an ended association.
    private const int EndedMax = 1024;

    private readonly ConcurrentDictionary<ulong, Association> _associations = new();
    private readonly Queue<(ulong Association, bool IsSystemOver)> _ended = new();
    private readonly Lock _opening = new();
    private readonly ITimer _timer;
    private IFrameRoute[] _routes = [];
    private int _isAwake;

    public AssociationTable(MemberName self, AssociationOptions options, TimeProvider time)
    {
        (Self, Options, Time) = (self, options, time);
        _timer = time.CreateTimer(_ => Tick(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public MemberName Self { get; }

    /// <summary>Called with the peer and the reason when an association ends, unless this member closed it.</summary>
    public Action<MemberName, string>? Ended { get; set; }

    /// <summary>Called when another member refuses a message from this member, with the refusing member and the reason.</summary>
    public Action<MemberName, string>? Refused { get; set; }

    /// <summary>Whether this member's actor system is shutting down.</summary>
    internal bool IsEnding { get; set; }

    internal AssociationOptions Options { get; }

    internal TimeProvider Time { get; }

    /// <summary>Handles associations opened by peers; null while no actor system is listening.</summary>
    internal Action<Association>? Opened { get; set; }

    internal bool IsConnected => Volatile.Read(ref _routes).Length > 0;

    internal int Count => _associations.Count;

    public void Dispose()
    {
        CloseAll("the process is exiting");
        _timer.Dispose();
    }

    /// <summary>Opens an association to another member. Nothing is sent until the first message.</summary>
    internal Association Open(MemberName peer)
    {
        var association = new Association(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))), peer, this);
        _associations[association.Id] = association;
        return association;
    }

    /// <summary>Closes an association from this side.</summary>
    internal void Close(Association association, string reason)
    {
        if (Forget(association, IsEnding))
        {
            Refuse(association.Id, association.Peer, reason, IsEnding);
        }
    }

    /// <summary>Closes all associations because this member's actor system has terminated.</summary>
    internal void CloseAll(string reason)
    {
        foreach (Association association in _associations.Values)
        {
            Close(association, reason);
        }
    }

    /// <summary>Makes the given route current and retransmits messages that may have been lost on the previous route.</summary>
    internal void Connect(IFrameRoute route)
    {
        lock (_opening)
        {
            Volatile.Write(ref _routes, [.. _routes, route]);
        }

        Replay(null);
    }

    /// <summary>
    /// Removes a route. If it was the current route, frames use the newest remaining route; if none remains, they wait until a
    /// route is added.
    /// </summary>
    internal void Disconnect(IFrameRoute route)
    {
        bool hasCarried;
        lock (_opening)
        {
            hasCarried = _routes is [.., var newest] && newest == route;
            Volatile.Write(ref _routes, [.. _routes.Where(other => other != route)]);
        }

        if (hasCarried)
        {
            Replay(null);
        }
    }

    /// <summary>Retransmits all unacknowledged messages.</summary>
    /// <param name="peer">The member whose route has changed; null for all members.</param>
    internal void Replay(MemberName? peer)
    {
        foreach (Association association in _associations.Values)
        {
            if (peer is null || association.Peer == peer)
            {
                association.Replay();
            }
        }
    }

    internal void Send(in Frame frame)
    {
        if (Volatile.Read(ref _routes) is [.., var newest])
        {
            newest.Send(frame);
        }
    }

    /// <summary>Handles a frame addressed to this member. The caller has authenticated its sender.</summary>
    internal void Receive(in Frame frame)
    {
        if (frame.Kind == FrameKind.Refused)
        {
            Refused?.Invoke(frame.Sender, frame.Reason);
        }
        else if (_associations.TryGetValue(frame.Association, out Association? association) && association.Peer == frame.Sender)
        {
            if (frame.Kind == FrameKind.Closed)
            {
                Lose(association, frame.Reason, frame.IsSystemOver);
                return;
            }

            association.Receive(frame);
        }
        else if (frame.Kind == FrameKind.Data && frame is { IsUrgent: true, Number: 1 })
        {
            TakeNew(frame);
        }
        else if (frame.Kind is not FrameKind.Closed)
        {
            Refuse(frame.Association, frame.Sender, $"{Self} does not recognise the association (Akka.Remote connection); its "
                + "process or its actor system has restarted", IsOfAnother(frame.Association));
        }
    }

    /// <summary>
    /// Rejects an incoming frame and reports the reason to its sender. A rejected actor message is dropped; rejecting any other
    /// frame ends the association.
    /// </summary>
    internal void Refuse(in Frame frame, string reason)
    {
        if (RefusedMessage.Of(frame) is { } left)
        {
            Send(new Frame { Kind = FrameKind.Refused, Sender = Self, Receiver = frame.Sender, Payload = Encoding.UTF8.GetBytes(reason) });
            Receive(frame with { Payload = left });
            return;
        }

        Refuse(frame.Association, frame.Sender, reason);
        if (_associations.TryGetValue(frame.Association, out Association? association) && association.Peer == frame.Sender)
        {
            Lose(association, reason);
        }
    }

    /// <summary>Schedules a tick unless one is already pending.</summary>
    internal void Wake()
    {
        if (Interlocked.Exchange(ref _isAwake, 1) == 0)
        {
            _timer.Change(Options.WordDelay, Timeout.InfiniteTimeSpan);
        }
    }

    private void TakeNew(in Frame frame)
    {
        // Read the handler once, because an actor system that shuts down removes it without the lock.
        if (Opened is not { } opened)
        {
            return;
        }

        Association association;
        lock (_opening)
        {
            (ulong id, MemberName sender) = (frame.Association, frame.Sender);
            if (_ended.Any(ended => ended.Association == id) || _associations.ContainsKey(frame.Association))
            {
                return;
            }

            if (_associations.Values.Count(other => other.Peer == sender) >= Options.AssociationsPerMemberMax)
            {
                Refuse(frame.Association, sender, $"{sender} already has {Options.AssociationsPerMemberMax} associations with "
                    + $"{Self}");
                return;
            }

            _associations[frame.Association] = association = new Association(frame.Association, sender, this);
        }

        opened(association);
        association.Receive(frame);
    }

    private void Tick()
    {
        Volatile.Write(ref _isAwake, 0);
        bool hasMore = false;
        foreach (Association association in _associations.Values)
        {
            hasMore |= association.Tick(out bool isLost);
            if (isLost)
            {
                Lose(association, $"the peer has not responded for {Options.Hold.TotalSeconds:0} s");
            }
        }

        if (hasMore)
        {
            Wake();
        }
    }

    private void Lose(Association association, string reason, bool isSystemOver = false)
    {
        if (Forget(association, isSystemOver))
        {
            Ended?.Invoke(association.Peer, reason);
        }
    }

    private bool Forget(Association association, bool isSystemOver)
    {
        _associations.TryRemove(association.Id, out _);
        lock (_opening)
        {
            _ended.Enqueue((association.Id, isSystemOver));
            if (_ended.Count > EndedMax)
            {
                _ended.Dequeue();
            }
        }

        return association.End(isSystemOver);
    }

    /// <summary>Whether an unknown association belonged to a previous actor system.</summary>
    private bool IsOfAnother(ulong association)
    {
        lock (_opening)
        {
            return _ended.All(ended => ended.Association != association || ended.IsSystemOver);
        }
    }

    private void Refuse(ulong association, MemberName peer, string reason, bool isSystemOver = false) =>
        Send(new Frame { Kind = FrameKind.Closed, Number = isSystemOver ? 1 : 0, Association = association, Sender = Self, Receiver = peer, Payload = Encoding.UTF8.GetBytes(reason) });
}

/// <summary>A route for a member's frames: a seed node's relay, or a node's connection to a seed node.</summary>
internal interface IFrameRoute
{
    /// <summary>
    /// Sends a frame, or drops it if it cannot be sent now; the association retransmits dropped frames. Must not block or call
    /// back into the caller.
    /// </summary>
    void Send(in Frame frame);
}
