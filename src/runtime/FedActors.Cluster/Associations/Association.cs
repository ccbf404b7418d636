using Akka.Remote.Transport;
using Google.Protobuf;
using TokenBucket = FedActors.Network.Server.TokenBucket;

namespace FedActors.Cluster.Associations;

/// <summary>
/// One Akka.Remote association, independent of any connection. Unacknowledged messages are retransmitted over the next
/// connection, so delivery is exactly-once as long as both processes are alive.
/// </summary>
internal sealed class Association(ulong id, MemberName peer, AssociationTable port)
{
    // Rate-limits the retransmissions that the peer can request, because one short frame triggers a resend of all
    // unacknowledged data.
    private const int RepeatedBytesPerSecond = 8_000_000, RepeatedBytesBurst = 4 * RepeatedBytesPerSecond;

    private readonly Lock _lock = new();
    private readonly TokenBucket _repeated = new(RepeatedBytesPerSecond, RepeatedBytesBurst, port.Time);
    private readonly OrderedStream _urgent = new(port.Options.WindowBytes), _others = new(port.Options.WindowBytes);
    private readonly Queue<ByteString> _early = new();
    private IHandleEventListener? _listener;
    private long _lastWord = port.Time.GetTimestamp();
    private long _lastRepeat = port.Time.GetTimestamp();
    private int _repeats;
    private DisassociateInfo? _end;

    public ulong Id => id;

    public MemberName Peer => peer;

    /// <summary>
    /// Sets the listener for incoming messages and immediately delivers any messages that arrived before it was set.
    /// </summary>
    public void Attend(IHandleEventListener listener)
    {
        lock (_lock)
        {
            _listener = listener;
            while (_early.TryDequeue(out ByteString? payload))
            {
                listener.Notify(new InboundPayload(payload));
            }

            if (_end is { } end)
            {
                listener.Notify(new Disassociated(end));
            }
        }
    }

    /// <summary>
    /// Sends a message, or drops it if the peer is unreachable. Returns false if the send window is full or the association has
    /// ended.
    /// </summary>
    public bool Write(ByteString payload)
    {
        bool isUrgent = AkkaMessage.IsUrgent(payload.Span);
        lock (_lock)
        {
            OrderedStream lane = isUrgent ? _urgent : _others;
            if (!_urgent.HasKept && !_others.HasKept)
            {
                Hear();
            }

            if (_end is not null)
            {
                return false;
            }

            if (lane.Keep(payload.Memory) is not { } number)
            {
                // Akka buffers rejected writes without a limit, so a user message for an unreachable member is dropped instead
                // of rejected.
                return !isUrgent && port.Time.GetElapsedTime(_lastWord) > port.Options.WaitMax;
            }

            Send(FrameKind.Data, lane, number, payload.Memory);
        }

        port.Wake();
        return true;
    }

    public void Receive(in Frame frame)
    {
        lock (_lock)
        {
            if (_end is not null)
            {
                return;
            }

            OrderedStream lane = frame.IsUrgent ? _urgent : _others;
            if (lane.Confirm(frame.Acknowledged))
            {
                Hear();
            }

            if (frame.Kind == FrameKind.Missing && _repeated.Take(1) == TimeSpan.Zero)
            {
                Repeat(lane);
            }
            else if (frame.Kind == FrameKind.Data)
            {
                Take(lane, frame);
            }
        }

        port.Wake();
    }

    /// <summary>Retransmits all unacknowledged messages, which may have been lost when the route to the peer changed.</summary>
    public void Replay()
    {
        lock (_lock)
        {
            Repeat(_urgent);
            Repeat(_others);
        }
    }

    /// <summary>Sends any acknowledgements and retransmissions that are due. Returns true if another tick is needed.</summary>
    public bool Tick(out bool isLost)
    {
        lock (_lock)
        {
            foreach (OrderedStream lane in (ReadOnlySpan<OrderedStream>)[_urgent, _others])
            {
                if (lane.OwesWord)
                {
                    Send(FrameKind.Acknowledged, lane, 0, default);
                }
            }

            bool hasKept = _end is null && (_urgent.HasKept || _others.HasKept);
            isLost = hasKept && port.Time.GetElapsedTime(_lastWord) > port.Options.Hold;
            if (hasKept && port.Time.GetElapsedTime(_lastRepeat) > port.Options.RepeatAfter * (1 << Math.Min(_repeats, 3)))
            {
                _repeats++;
                Replay();
            }

            return hasKept;
        }
    }

    /// <summary>Notifies Akka that the association has ended. Returns false if it had already ended.</summary>
    /// <param name="isSystemOver">
    /// Whether the association ends because an actor system has shut down. Akka treats a shutdown as normal and logs a warning
    /// for any other cause.
    /// </param>
    public bool End(bool isSystemOver)
    {
        lock (_lock)
        {
            if (_end is not null)
            {
                return false;
            }

            _end = isSystemOver ? DisassociateInfo.Shutdown : DisassociateInfo.Unknown;
            _listener?.Notify(new Disassociated(_end.Value));
            return true;
        }
    }

    private void Take(OrderedStream lane, in Frame frame)
    {
        if (lane.Take(frame.Number, out bool isGap))
        {
            ByteString payload = UnsafeByteOperations.UnsafeWrap(frame.Payload);
            if (_listener is null)
            {
                _early.Enqueue(payload);
            }
            else
            {
                _listener.Notify(new InboundPayload(payload));
            }
        }
        else if (isGap)
        {
            Send(FrameKind.Missing, lane, 0, default);
        }
    }

    private void Repeat(OrderedStream lane)
    {
        _lastRepeat = port.Time.GetTimestamp();
        _repeated.Charge(lane.KeptBytes);
        foreach ((long number, ReadOnlyMemory<byte> payload) in lane.Kept)
        {
            Send(FrameKind.Data, lane, number, payload);
        }
    }

    private void Hear()
    {
        (_lastWord, _repeats) = (port.Time.GetTimestamp(), 0);
        _lastRepeat = _lastWord;
    }

    private void Send(FrameKind kind, OrderedStream lane, long number, ReadOnlyMemory<byte> payload)
    {
        lane.Told();
        port.Send(new Frame
        {
            Kind = kind,
            IsUrgent = lane == _urgent,
            Association = id,
            Number = number,
            Acknowledged = lane.Taken,
            Sender = port.Self,
            Receiver = peer,
            Payload = payload,
        });
    }
}
