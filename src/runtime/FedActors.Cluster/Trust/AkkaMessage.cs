namespace FedActors.Cluster.Trust;

/// <summary>An allocation-free view of an Akka.Remote protocol message.</summary>
internal readonly ref struct AkkaMessage
{
    // The placeholder sequence number of messages that Akka sends without reliable delivery, including all user messages.
    private const ulong Unnumbered = ulong.MaxValue;

    // The ids of Akka's serializers for cluster messages and for actor selections.
    private const int Cluster = 5, Selection = 6;

    /// <summary>The host of the origin address that a handshake claims; empty for other messages.</summary>
    public ReadOnlySpan<byte> Origin { get; private init; }

    /// <summary>Whether this is a control message: associate, disassociate or heartbeat.</summary>
    public bool IsInstruction { get; private init; }

    public bool HasEnvelope { get; private init; }

    /// <summary>Whether this is a system message, which Akka redelivers until it is acknowledged.</summary>
    public bool IsSystemMessage { get; private init; }

    /// <summary>The path of the receiving actor.</summary>
    public ReadOnlySpan<byte> Receiver { get; private init; }

    /// <summary>The path of the sending actor; empty if there is none.</summary>
    public ReadOnlySpan<byte> Sender { get; private init; }

    public SerializedMessage Content { get; private init; }

    public bool IsOfCluster
    {
        get
        {
            Span<ProtoField> fields = stackalloc ProtoField[2];
            SerializedMessage content = Content;
            return content.Serializer == Cluster || (content.Serializer == Selection && ProtoField.TryRead(content.Bytes, fields)
                && SerializedMessage.TryRead(fields[1].Of(content.Bytes), out SerializedMessage inner) && inner.Serializer == Cluster);
        }
    }

    /// <summary>
    /// Whether a message is needed to keep the association or the cluster alive, and therefore takes priority over user
    /// messages.
    /// </summary>
    public static bool IsUrgent(ReadOnlySpan<byte> bytes) =>
        !TryRead(bytes, out AkkaMessage message) || !message.HasEnvelope || message.IsSystemMessage || message.IsOfCluster;

    /// <summary>Parses a message. Returns false if it is malformed or ambiguous.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out AkkaMessage message)
    {
        message = default;
        Span<ProtoField> fields = stackalloc ProtoField[6];
        if (!ProtoField.TryRead(bytes, fields[..3]) || fields[1].IsPresent == fields[2].IsPresent)
        {
            return false;
        }

        return fields[1].IsPresent ? TryReadEnvelope(fields[1].Of(bytes), fields, out message) : TryReadInstruction(fields[2].Of(bytes), fields, out message);
    }

    private static bool TryReadInstruction(ReadOnlySpan<byte> instruction, scoped Span<ProtoField> fields, out AkkaMessage message)
    {
        message = default;
        if (!ProtoField.TryRead(instruction, fields[..3]))
        {
            return false;
        }

        ReadOnlySpan<byte> handshake = fields[2].Of(instruction);
        if (!ProtoField.TryRead(handshake, fields[..3]))
        {
            return false;
        }

        ReadOnlySpan<byte> origin = fields[1].Of(handshake);
        if (!ProtoField.TryRead(origin, fields[..5]))
        {
            return false;
        }

        message = new AkkaMessage { IsInstruction = true, Origin = fields[2].Of(origin) };
        return true;
    }

    private static bool TryReadEnvelope(ReadOnlySpan<byte> container, scoped Span<ProtoField> fields, out AkkaMessage message)
    {
        message = default;
        if (!ProtoField.TryRead(container, fields[..3]))
        {
            return false;
        }

        if (!fields[2].IsPresent)
        {
            return true;
        }

        ReadOnlySpan<byte> envelope = fields[2].Of(container);
        if (!ProtoField.TryRead(envelope, fields))
        {
            return false;
        }

        ReadOnlySpan<byte> receiver = fields[1].Of(envelope), content = fields[2].Of(envelope), sender = fields[4].Of(envelope);
        bool isNumbered = fields[5].Value != Unnumbered;
        if (!TryReadPath(receiver, fields, out receiver) || !TryReadPath(sender, fields, out sender) || !SerializedMessage.TryRead(content, out SerializedMessage read))
        {
            return false;
        }

        message = new AkkaMessage { HasEnvelope = true, IsSystemMessage = isNumbered, Receiver = receiver, Sender = sender, Content = read };
        return true;
    }

    private static bool TryReadPath(ReadOnlySpan<byte> actor, scoped Span<ProtoField> fields, out ReadOnlySpan<byte> path)
    {
        path = default;
        if (!ProtoField.TryRead(actor, fields[..2]))
        {
            return false;
        }

        path = fields[1].Of(actor);
        return true;
    }
}

/// <summary>A payload as written by one of Akka's serializers.</summary>
internal readonly ref struct SerializedMessage
{
    public ReadOnlySpan<byte> Bytes { get; private init; }

    public int Serializer { get; private init; }

    public ReadOnlySpan<byte> Manifest { get; private init; }

    /// <summary>Parses a payload. Returns false if it is malformed.</summary>
    public static bool TryRead(ReadOnlySpan<byte> payload, out SerializedMessage message)
    {
        Span<ProtoField> fields = stackalloc ProtoField[4];
        bool isRead = ProtoField.TryRead(payload, fields);
        message = isRead ? new SerializedMessage { Bytes = fields[1].Of(payload), Serializer = (int)fields[2].Value, Manifest = fields[3].Of(payload) } : default;
        return isRead;
    }
}
