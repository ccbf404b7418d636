namespace FedActors.Cluster.Trust;

/// <summary>
/// Builds the placeholder for a refused message. The placeholder keeps the message's sequence numbers, both the association's
/// and Akka's, but is not delivered to any actor.
/// </summary>
internal static class RefusedMessage
{
    // An empty payload for Akka's byte array serializer (id 4).
    private static readonly byte[] s_nothing = [2 << 3, 4];

    /// <summary>Returns the placeholder for a frame's payload, or null if the payload is not an actor message.</summary>
    public static ReadOnlyMemory<byte>? Of(in Frame frame)
    {
        ReadOnlySpan<byte> message = frame.Payload.Span;
        if (frame.Kind != FrameKind.Data || !AkkaMessage.TryRead(message, out AkkaMessage read) || !read.HasEnvelope)
        {
            return null;
        }

        Span<ProtoField> fields = stackalloc ProtoField[3];
        ProtoField.TryRead(message, fields);
        ReadOnlySpan<byte> container = fields[1].Of(message);
        ProtoField.TryRead(container, fields);

        // Keep the acknowledgement and the sequence number, and replace the receiver and the content.
        byte[] nobody = ProtoBytes.With([], 1, Encoding.UTF8.GetBytes($"{frame.Receiver.Address}/deadLetters"));
        byte[] envelope = ProtoBytes.With(ProtoBytes.With(ProtoBytes.Only(fields[2].Of(container), 5), 1, nobody), 2, s_nothing);
        return ProtoBytes.With([], 1, ProtoBytes.With(ProtoBytes.Only(container, 1), 2, envelope));
    }
}
