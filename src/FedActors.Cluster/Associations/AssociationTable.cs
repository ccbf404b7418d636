namespace FedActors.Cluster.Associations;

/// <summary>
/// Where a member's actor system meets the cluster's channel: all its associations, whichever connection carries them. It outlives connections and actor
/// systems. Safe for many threads.
/// </summary>
internal sealed class AssociationTable : IDisposable
{
    // Frames of an association that ended a moment ago may still be on their way; the first one must not open it anew.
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

    /// <summary>Told in a sentence why an association has ended that this side did not end.</summary>
    public Action<MemberName, string>? Ended { get; set; }

    /// <summary>Told which member has refused something that this one sent, and in a sentence what and why.</summary>
    public Action<MemberName, string>? Refused { get; set; }

    /// <summary>Whether this member's actor system is about to end.</summary>
    internal bool IsEnding { get; set; }

    internal AssociationOptions Options { get; }

    internal TimeProvider Time { get; }

    /// <summary>Who takes associations that others open; null while no actor system listens.</summary>
    internal Action<Association>? Opened { get; set; }

    internal bool IsConnected => Volatile.Read(ref _routes).Length > 0;

    internal int Count => _associations.Count;

    public void Dispose()
    {
        CloseAll("the process ends");
        _timer.Dispose();
    }

    /// <summary>Opens an association to another member; nothing is sent before the first message.</summary>
    internal Association Open(MemberName peer)
    {
        var association = new Association(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))), peer, this);
        _associations[association.Id] = association;
        return association;
    }

    /// <summary>This side ends an association.</summary>
    internal void Close(Association association, string reason)
    {
        if (Forget(association, IsEnding))
        {
            Refuse(association.Id, association.Peer, reason, IsEnding);
        }
    }

    /// <summary>This side ends all associations: its actor system is gone.</summary>
    internal void CloseAll(string reason)
    {
        foreach (Association association in _associations.Values)
        {
            Close(association, reason);
        }
    }

    /// <summary>Frames go that way from now on, and what may have been lost on the way before is sent again.</summary>
    internal void Connect(IFrameRoute route)
    {
        lock (_opening)
        {
            Volatile.Write(ref _routes, [.. _routes, route]);
        }

        Replay(null);
    }

    /// <summary>That way is over. Where frames went that way, they go the newest one that is left, or wait for the next.</summary>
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

    /// <summary>Sends everything again that is not confirmed.</summary>
    /// <param name="peer">The member that is to be reached another way now; null for all.</param>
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

    /// <summary>A frame for this member has come, whose sender is who it says.</summary>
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
            Refuse(frame.Association, frame.Sender, $"{Self} does not know the association; its process or its actor system has begun anew", IsOfAnother(frame.Association));
        }
    }

    /// <summary>A frame for this member has come that it does not take, and the sender hears why. It costs that message, or the association where it is none.</summary>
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

    /// <summary>Something will be due.</summary>
    internal void Wake()
    {
        if (Interlocked.Exchange(ref _isAwake, 1) == 0)
        {
            _timer.Change(Options.WordDelay, Timeout.InfiniteTimeSpan);
        }
    }

    private void TakeNew(in Frame frame)
    {
        Association association;
        lock (_opening)
        {
            (ulong id, MemberName sender) = (frame.Association, frame.Sender);
            if (Opened is null || _ended.Any(ended => ended.Association == id) || _associations.ContainsKey(frame.Association))
            {
                return;
            }

            if (_associations.Values.Count(other => other.Peer == sender) >= Options.AssociationsPerMemberMax)
            {
                Refuse(frame.Association, sender, $"{sender} has {Options.AssociationsPerMemberMax} associations to {Self} already");
                return;
            }

            _associations[frame.Association] = association = new Association(frame.Association, sender, this);
        }

        Opened(association);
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
                Lose(association, $"it has not answered for {Options.Hold.TotalSeconds:0} s");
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

    /// <summary>Whether an association that is not there was that of an actor system before this one.</summary>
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

/// <summary>The way that a member's frames take: a seed's relay, or a centre's connection to a seed.</summary>
internal interface IFrameRoute
{
    /// <summary>Sends a frame on, or drops it where that cannot be now; its association sends it again. Must return soon and call nothing back.</summary>
    void Send(in Frame frame);
}
