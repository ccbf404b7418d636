namespace FedActors.Cluster.Relaying;

/// <summary>
/// A seed node's router, which forwards frames between its own actor system, its connected nodes and the other seed nodes. It
/// keeps only short queues, because associations retransmit lost frames. Thread-safe.
/// </summary>
internal sealed class Relay : IFrameRoute
{
    private const int LocalBytesMax = 1 << 24;

    // Held while connections are added or removed. It ensures that the closing of a member's last connection is detected, and
    // that a new connection receives every notification issued after its greeting frame.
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

    /// <summary>Called whenever a site's node connects to this or another seed node.</summary>
    public Action? CentreSeen { get; init; }

    /// <summary>
    /// Returns the actor system UID that the cluster has on record for a member: 0 if there is none, or null if this seed node
    /// has not joined a cluster.
    /// </summary>
    public Func<MemberName, int?> ProcessOf { get; init; } = _ => null;

    /// <summary>
    /// Called with another seed node's greeting frame, which contains this seed node's UID as recorded in the sender's cluster.
    /// </summary>
    public Action<Greeting>? Greeted { get; init; }

    internal ConnectedMembers ConnectedMembers { get; }

    /// <summary>Attaches a member's connection.</summary>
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

    /// <summary>Resends the greeting frame to all connected members after this seed node has joined the cluster.</summary>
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

    /// <summary>
    /// Notifies a connected node that its actor system was evicted. Akka reports an eviction only when the evicted member sends
    /// a message, and a node sends messages only in reply.
    /// </summary>
    public void TellPutOut(MemberName centre, int process)
    {
        var frame = new Frame { Kind = FrameKind.PutOut, Sender = _port.Self, Receiver = centre, Payload = BitConverter.GetBytes(process) };
        lock (_changing)
        {
            LineTo(centre)?.Outgoing.TryAdd(frame.ToBytes(), isUrgent: true);
        }
    }

    void IFrameRoute.Send(in Frame frame) => Pass(frame, frame.ToBytes(), isOwn: true);

    /// <summary>Removes a closed connection. The member remains connected if it has another connection.</summary>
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

    /// <summary>Validates and routes a frame from a member.</summary>
    internal void Take(RelayConnection line, ReadOnlyMemory<byte> bytes)
    {
        MemberName from = line.Peer;
        if (Frame.Read(bytes, out Frame frame) is { } flaw)
        {
            Refuse(line, Reasons.Malformed, $"a frame from {from} {flaw}.");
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
            string tooMuch = $"{from} exceeds the limit of {RelayConnection.NewsPerSecond} association requests and "
                + "Akka.Cluster messages per second that a seed node accepts from one node.";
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

    /// <summary>Logs a refusal and reports it to the member.</summary>
    internal void Refuse(RelayConnection line, string reason, string detail)
    {
        _refused(line.Peer, reason, detail);
        line.Tell(_port.Self, detail);
    }

    /// <summary>
    /// Forwards a frame. A frame that another seed node already forwarded is never sent to a third seed node, which prevents
    /// routing loops.
    /// </summary>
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

        // Frames from nodes were validated on arrival. Validate frames from other seed nodes too, because a compromised seed
        // node must not be able to make this process instantiate arbitrary types.
        if (frame.Sender.IsSeed && FrameGuard.Objection(frame) is { } objection)
        {
            _refused(frame.Sender, Reasons.WrongRole, objection);
            _port.Refuse(frame, objection);
            return;
        }

        _port.Receive(frame);
    }

    /// <summary>
    /// Limits the effect of a refusal. A refused actor message is replaced by an empty one, so that its association continues.
    /// Any other refused frame, such as a handshake under a false name, closes the association on both sides. Other members'
    /// associations are never affected.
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

    /// <summary>Announces a new route to a member, so that senders retransmit messages that may have been lost.</summary>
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

/// <summary>Handles a message that a seed node has refused.</summary>
/// <param name="who">The sender.</param>
/// <param name="reason">The stable reason code, one of <see cref="Network.Wire.Reasons"/>.</param>
/// <param name="detail">A sentence that explains the refusal.</param>
internal delegate void RefusalHandler(MemberName who, string reason, string detail);
