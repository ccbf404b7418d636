namespace FedActors.Cluster.Relaying;

/// <summary>
/// A seed's exchange: passes frames between its own actor system, the data centres that are connected to it, and the other seeds. It keeps nothing but
/// short queues; associations send again what is lost. Safe for many threads.
/// </summary>
internal sealed class Relay : IFrameRoute
{
    private const int LocalBytesMax = 1 << 24;

    // Held while lines come and go, so that of two that end at once one sees that none is left, and a new one misses no news after its greeting.
    private readonly Lock _changing = new();
    private readonly ConcurrentDictionary<MemberName, RelayConnection[]> _lines = new();
    private readonly ChannelQueue _local = new(LocalBytesMax);
    private readonly AssociationTable _port;
    private readonly RefusalHandler _refused;

    public Relay(AssociationTable port, RefusalHandler refused)
    {
        (_port, _refused) = (port, refused);
        ConnectedMembers = new ConnectedMembers(port.Time);
        _ = new ChannelPump(_local, TakeLocal);
        port.Connect(this);
    }

    /// <summary>Told whenever a data centre is connected, here or at another seed.</summary>
    public Action? CentreSeen { get; init; }

    /// <summary>The number of the process by which the cluster knows a member: 0 where it does not know it, null where this seed is in no cluster yet.</summary>
    public Func<MemberName, int?> ProcessOf { get; init; } = _ => null;

    /// <summary>Told the same of this seed, as another one's cluster knows it.</summary>
    public Action<Greeting>? Greeted { get; init; }

    internal ConnectedMembers ConnectedMembers { get; }

    /// <summary>A member is connected.</summary>
    public IChannelEnd Attach(MemberName peer, ChannelQueue outgoing)
    {
        var line = new RelayConnection(this, peer, outgoing, _port.Time);
        lock (_changing)
        {
            Greet(line);
            _lines.AddOrUpdate(peer, [line], (_, others) => [.. others, line]);
            if (peer.IsSeed)
            {
                foreach (MemberName member in ConnectedMembers.All.Where(member => !member.IsSeed && ConnectedMembers.IsAt(member, _port.Self)))
                {
                    Tell(line, FrameKind.Here, member);
                }
            }

            Announce(peer);
        }

        return line;
    }

    /// <summary>Says again by which processes the cluster knows those who are connected: this seed has just become a member of it.</summary>
    public void Greet()
    {
        lock (_changing)
        {
            foreach (RelayConnection[] lines in _lines.Values)
            {
                Greet(lines[^1]);
            }
        }
    }

    /// <summary>Tells a data centre that is connected here which of its actor systems is out. Akka tells only a member that writes, and data centres only answer.</summary>
    public void TellPutOut(MemberName centre, int process)
    {
        var frame = new Frame { Kind = FrameKind.PutOut, Sender = _port.Self, Receiver = centre, Payload = BitConverter.GetBytes(process) };
        lock (_changing)
        {
            LineTo(centre)?.Outgoing.TryAdd(frame.ToBytes(), isUrgent: true);
        }
    }

    void IFrameRoute.Send(in Frame frame) => Pass(frame, frame.ToBytes(), isOwn: true);

    /// <summary>A connection is over. The member is still there where it has another one.</summary>
    internal void Detach(RelayConnection line)
    {
        lock (_changing)
        {
            bool hasCarried = LineTo(line.Peer) == line;
            RelayConnection[] left = [.. _lines.GetValueOrDefault(line.Peer, []).Where(other => other != line)];
            if (left.Length > 0)
            {
                _lines[line.Peer] = left;
                if (hasCarried)
                {
                    Announce(line.Peer);
                }
            }
            else if (_lines.TryRemove(line.Peer, out _))
            {
                ConnectedMembers.Leave(line.Peer, _port.Self);
                ConnectedMembers.LeaveAll(line.Peer);
                if (!line.Peer.IsSeed)
                {
                    TellSeeds(FrameKind.Gone, line.Peer);
                }
            }
        }
    }

    /// <summary>A frame has come from a member.</summary>
    internal void Take(RelayConnection line, ReadOnlyMemory<byte> bytes)
    {
        MemberName from = line.Peer;
        if (Frame.Read(bytes, out Frame frame) is { } flaw)
        {
            Refuse(line, Reasons.Malformed, $"a frame of {from} {flaw}.");
            return;
        }

        if (FrameGuard.Objection(from, frame) is { } objection)
        {
            Refuse(line, Reasons.WrongRole, objection);
            Spare(from, frame, objection);
            return;
        }

        if (!line.MayTell(frame))
        {
            string tooMuch = $"{from} opens associations, or writes to Akka.Cluster, more often than the {RelayConnection.NewsPerSecond} times a second that a seed takes from one data centre.";
            Refuse(line, Reasons.RateLimited, tooMuch);
            Spare(from, frame, tooMuch);
            return;
        }

        switch (frame.Kind)
        {
            case FrameKind.Greeting:
                Greeted?.Invoke(Greeting.Of(frame) with { Seed = from });
                break;
            case FrameKind.Here:
                ConnectedMembers.Enter(frame.Sender, from);
                _port.Replay(frame.Sender);
                CentreSeen?.Invoke();
                break;
            case FrameKind.Gone:
                ConnectedMembers.Leave(frame.Sender, from);
                break;
            default:
                Pass(frame, bytes, isOwn: !from.IsSeed);
                break;
        }
    }

    /// <summary>Something of a member is refused, and both sides hear why.</summary>
    internal void Refuse(RelayConnection line, string reason, string detail)
    {
        _refused(line.Peer, reason, detail);
        line.Tell(_port.Self, detail);
    }

    /// <summary>Passes a frame on. One that another seed has passed on already goes to no third seed, so that none can go in circles.</summary>
    private void Pass(in Frame frame, ReadOnlyMemory<byte> bytes, bool isOwn)
    {
        if (frame.Receiver == _port.Self)
        {
            _local.TryAdd(bytes, frame.IsUrgent);
        }
        else if (LineTo(frame.Receiver) is { } line)
        {
            line.Outgoing.TryAdd(bytes, frame.IsUrgent);
        }
        else if (isOwn && ConnectedMembers.Of(frame.Receiver) is { } seed && LineTo(seed) is { } detour)
        {
            detour.Outgoing.TryAdd(bytes, frame.IsUrgent);
        }
    }

    private RelayConnection? LineTo(MemberName member) => _lines.TryGetValue(member, out RelayConnection[]? lines) && lines.Length > 0 ? lines[^1] : null;

    private void TakeLocal(ReadOnlyMemory<byte> bytes)
    {
        if (Frame.Read(bytes, out Frame frame) is not null)
        {
            return;
        }

        // What data centres send was looked at when it came; another seed may have been broken into, and may not name types either.
        if (frame.Sender.IsSeed && FrameGuard.Objection(frame) is { } objection)
        {
            _refused(frame.Sender, Reasons.WrongRole, objection);
            _port.Refuse(frame, objection);
            return;
        }

        _port.Receive(frame);
    }

    /// <summary>
    /// A refused message costs that message: what follows it in its association goes on. Where it is none, as a handshake under another name, its association ends at
    /// both sides. What concerns associations of others costs them nothing.
    /// </summary>
    private void Spare(MemberName from, in Frame frame, string reason)
    {
        if (frame.Sender != from || !frame.Receiver.IsSeed || frame.Kind != FrameKind.Data)
        {
            return;
        }

        if (RefusedMessage.Of(frame) is { } left)
        {
            Frame emptied = frame with { Payload = left };
            Pass(emptied, emptied.ToBytes(), isOwn: true);
            return;
        }

        Frame farewell = frame with { Kind = FrameKind.Closed, IsUrgent = false, Number = 0, Acknowledged = 0, Payload = Encoding.UTF8.GetBytes(reason) };
        Pass(farewell, farewell.ToBytes(), isOwn: true);
        Frame answer = farewell with { Sender = frame.Receiver, Receiver = frame.Sender };
        Pass(answer, answer.ToBytes(), isOwn: true);
    }

    /// <summary>The way to a member is another one now: whoever writes to it sends again what may have been lost.</summary>
    private void Announce(MemberName peer)
    {
        ConnectedMembers.Enter(peer, _port.Self);
        if (!peer.IsSeed)
        {
            TellSeeds(FrameKind.Here, peer);
            CentreSeen?.Invoke();
        }

        _port.Replay(peer);
    }

    private void Greet(RelayConnection line) =>
        line.Outgoing.TryAdd(new Greeting(_port.Self, ProcessOf(line.Peer), ProcessOf(_port.Self)).To(line.Peer).ToBytes(), isUrgent: true);

    private void TellSeeds(FrameKind kind, MemberName member)
    {
        foreach ((MemberName peer, RelayConnection[] lines) in _lines)
        {
            if (peer.IsSeed && lines.Length > 0)
            {
                Tell(lines[^1], kind, member);
            }
        }
    }

    private static void Tell(RelayConnection line, FrameKind kind, MemberName member) =>
        line.Outgoing.TryAdd(new Frame { Kind = kind, Sender = member, Receiver = line.Peer }.ToBytes(), isUrgent: true);
}

/// <summary>Told of something that a seed has refused.</summary>
/// <param name="who">Who sent it.</param>
/// <param name="reason">The stable word, one of <see cref="Network.Wire.Reasons"/>.</param>
/// <param name="detail">What and why, in a sentence.</param>
internal delegate void RefusalHandler(MemberName who, string reason, string detail);
