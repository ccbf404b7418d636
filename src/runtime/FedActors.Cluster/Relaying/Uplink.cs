namespace FedActors.Cluster.Relaying;

/// <summary>
/// A node's route into the cluster: the connection to the seed node that hosts the node's session. Thread-safe.
/// </summary>
internal sealed class Uplink(AssociationTable port)
{
    /// <summary>Called for each greeting frame from the seed node.</summary>
    public Action<Greeting>? Connected { get; set; }

    /// <summary>Called with the UID of this member's actor system when the cluster has evicted it.</summary>
    public Action<int?>? PutOut { get; init; }

    /// <summary>
    /// Attaches a connection. It carries all frames once the seed node's greeting frame arrives, even if an older connection is
    /// still open.
    /// </summary>
    public IChannelEnd Attach(ChannelQueue outgoing) => new Line(this, outgoing);

    private sealed class Line(Uplink uplink, ChannelQueue outgoing) : IChannelEnd, IFrameRoute
    {
        private readonly Lock _lock = new();
        private bool _isGreeted;

        public void Send(in Frame frame) => outgoing.TryAdd(frame.ToBytes(), frame.IsUrgent);

        public void Receive(ReadOnlyMemory<byte> bytes)
        {
            // The peer has authenticated as a seed node, and it may relay only frames from seed nodes.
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

        public void ReceiveTooLong(long bytes) => uplink.Port.Refused?.Invoke(uplink.Port.Self,
            $"a seed node sent a frame of {bytes} bytes to the cluster; the limit is {Frame.BytesMax}.");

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
            // The greeting frame can arrive after this end of the connection has closed.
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
