namespace FedActors.Cluster.Relaying;

/// <summary>A data centre's way into the cluster: the connection to whichever seed it has a session with. Safe for many threads.</summary>
internal sealed class Uplink(AssociationTable port)
{
    /// <summary>Told of each greeting of the seed at the other side.</summary>
    public Action<Greeting>? Connected { get; set; }

    /// <summary>Told the number of this member's actor system that the cluster has put out.</summary>
    public Action<int?>? PutOut { get; init; }

    /// <summary>There is a connection. It carries all frames once the seed has greeted; one before it may still stand.</summary>
    public IChannelEnd Attach(ChannelQueue outgoing) => new Line(this, outgoing);

    private sealed class Line(Uplink uplink, ChannelQueue outgoing) : IChannelEnd, IFrameRoute
    {
        private readonly Lock _lock = new();
        private bool _isGreeted;

        public void Send(in Frame frame) => outgoing.TryAdd(frame.ToBytes(), frame.IsUrgent);

        public void Receive(ReadOnlyMemory<byte> bytes)
        {
            // Only a seed's certificate lets the other side come this far; what it relays is from seeds too.
            if (Frame.Read(bytes, out Frame frame) is not null || !frame.Sender.IsSeed || frame.Receiver != uplink.Port.Self)
            {
                return;
            }

            if (frame.Kind == FrameKind.Greeting)
            {
                Carry();

                uplink.Connected?.Invoke(Greeting.Of(frame));
            }
            else if (frame.Kind == FrameKind.PutOut)
            {
                uplink.PutOut?.Invoke(frame.Process);
            }
            else if (FrameGuard.Objection(frame) is { } objection)
            {
                uplink.Port.Refused?.Invoke(uplink.Port.Self, objection);
                uplink.Port.Refuse(frame, objection);
            }
            else
            {
                uplink.Port.Receive(frame);
            }
        }

        public void ReceiveTooLong(long bytes) => uplink.Port.Refused?.Invoke(uplink.Port.Self, $"a seed sends a frame of {bytes} bytes to the cluster; allowed are {Frame.BytesMax}.");

        public void End()
        {
            lock (_lock)
            {
                outgoing.Close();
                uplink.Port.Disconnect(this);
            }
        }

        private void Carry()
        {
            // The greeting may come when this end is over already.
            lock (_lock)
            {
                if (!_isGreeted && !outgoing.IsClosed)
                {
                    _isGreeted = true;
                    uplink.Port.Connect(this);
                }
            }
        }
    }

    private AssociationTable Port => port;
}
