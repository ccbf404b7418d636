using System.Buffers.Binary;

namespace FedActors.Cluster.Frames;

/// <summary>
/// One frame of the cluster channel: kind, priority flag, association, sequence number, acknowledgement, sender, receiver and
/// payload. Integers are little-endian, and names are length-prefixed ASCII.
/// </summary>
internal readonly record struct Frame
{
    /// <summary>The maximum payload size, which is Akka.Remote's default message limit.</summary>
    public const int PayloadBytesMax = 128_000;
    public const int BytesMax = PayloadBytesMax + HeadBytes + (2 * HostBytesMax);

    // The header holds the kind, priority flag, association, sequence number, acknowledgement and the lengths of both names.
    private const int HeadBytes = 2 + (3 * sizeof(long)) + 2, HostBytesMax = 140;

    public required FrameKind Kind { get; init; }

    /// <summary>
    /// Whether the frame belongs to the priority stream, which carries Akka's own messages ahead of user messages.
    /// </summary>
    public bool IsUrgent { get; init; }

    /// <summary>The association's id, chosen at random by the side that opened it.</summary>
    public ulong Association { get; init; }

    /// <summary>The sequence number within the frame's stream, starting at 1; 0 if the frame has none.</summary>
    public long Number { get; init; }

    /// <summary>
    /// The cumulative acknowledgement: the highest sequence number that the sender has received on this stream without a gap.
    /// </summary>
    public long Acknowledged { get; init; }

    public required MemberName Sender { get; init; }

    public required MemberName Receiver { get; init; }

    public ReadOnlyMemory<byte> Payload { get; init; }

    /// <summary>The payload as text, for <see cref="FrameKind.Closed"/> and <see cref="FrameKind.Refused"/> frames.</summary>
    public string Reason => Encoding.UTF8.GetString(Payload.Span);

    /// <summary>For a <see cref="FrameKind.Closed"/> frame, whether the sender's whole actor system has terminated.</summary>
    public bool IsSystemOver => Number == 1;

    /// <summary>Reads only the priority flag of a serialised frame.</summary>
    public static bool IsUrgentIn(ReadOnlySpan<byte> bytes) => bytes.Length > 1 && bytes[1] == 1;

    /// <summary>
    /// The actor system UID in the payload of a <see cref="FrameKind.Greeting"/> or <see cref="FrameKind.PutOut"/> frame; null
    /// if it has none.
    /// </summary>
    public int? Process => Payload.Length == sizeof(int) ? BitConverter.ToInt32(Payload.Span) : null;

    public byte[] ToBytes()
    {
        (string sender, string receiver) = (Sender.Host, Receiver.Host);
        var bytes = new byte[HeadBytes + sender.Length + receiver.Length + Payload.Length];
        bytes[0] = (byte)Kind;
        bytes[1] = IsUrgent ? (byte)1 : (byte)0;
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(2), Association);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(10), Number);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(18), Acknowledged);
        int end = Write(bytes, HeadBytes - 2, sender);
        end = Write(bytes, end, receiver);
        Payload.Span.CopyTo(bytes.AsSpan(end));
        return bytes;
    }

    /// <summary>Parses a frame without copying its payload.</summary>
    /// <returns>Null on success; otherwise the error, worded to complete a sentence that begins with "a frame".</returns>
    public static string? Read(ReadOnlyMemory<byte> bytes, out Frame frame)
    {
        frame = default;
        ReadOnlySpan<byte> span = bytes.Span;
        if (span.Length is < HeadBytes or > BytesMax)
        {
            return $"has {span.Length} bytes; the allowed size is {HeadBytes} to {BytesMax}";
        }

        if (span[0] is < (byte)FrameKind.Greeting or > (byte)FrameKind.PutOut || span[1] > 1)
        {
            return $"has kind {span[0]} and lane {span[1]}; the valid kinds are 1 to {(byte)FrameKind.PutOut} and the valid "
                + "lanes are 0 and 1";
        }

        (long number, long acknowledged) = (BinaryPrimitives.ReadInt64LittleEndian(span[10..]), BinaryPrimitives.ReadInt64LittleEndian(span[18..]));
        int end = HeadBytes - 2;
        if (number < 0 || acknowledged < 0 || ReadName(span, ref end) is not { } sender || ReadName(span, ref end) is not { } receiver)
        {
            return "has a negative sequence number, or a sender or receiver that is not of the form seed.NAME or site.NAME";
        }

        frame = new Frame
        {
            Kind = (FrameKind)span[0],
            IsUrgent = span[1] == 1,
            Association = BinaryPrimitives.ReadUInt64LittleEndian(span[2..]),
            Number = number,
            Acknowledged = acknowledged,
            Sender = sender,
            Receiver = receiver,
            Payload = bytes[end..],
        };
        return null;
    }

    private static int Write(byte[] bytes, int at, string host)
    {
        bytes[at] = (byte)host.Length;
        return at + 1 + Encoding.ASCII.GetBytes(host, bytes.AsSpan(at + 1));
    }

    private static MemberName? ReadName(ReadOnlySpan<byte> span, ref int at)
    {
        if (at >= span.Length || at + 1 + span[at] > span.Length)
        {
            return null;
        }

        string host = Encoding.ASCII.GetString(span.Slice(at + 1, span[at]));
        at += 1 + span[at];
        return MemberName.Parse(host);
    }
}

/// <summary>The kind of a cluster channel frame. The numeric values are part of the wire format.</summary>
internal enum FrameKind : byte
{
    /// <summary>
    /// A seed node's first frame on a connection. It identifies the seed node and contains the actor system UID that the
    /// cluster has on record for the receiver. It is sent again when the seed node joins the cluster.
    /// </summary>
    Greeting = 1,

    /// <summary>An Akka.Remote message.</summary>
    Data = 2,

    /// <summary>Acknowledges all messages up to a sequence number.</summary>
    Acknowledged = 3,

    /// <summary>Acknowledges messages up to a sequence number and requests retransmission of all later ones.</summary>
    Missing = 4,

    /// <summary>
    /// The association has ended; the payload is the reason. The sequence number field is 1 if the sender's actor system has
    /// terminated too.
    /// </summary>
    Closed = 5,

    /// <summary>
    /// Announces that the member in the frame's sender field is connected to the seed node that sent the frame. Sent only
    /// between seed nodes.
    /// </summary>
    Here = 6,

    /// <summary>
    /// Announces that the member in the frame's sender field has disconnected from the seed node that sent the frame. Sent only
    /// between seed nodes.
    /// </summary>
    Gone = 7,

    /// <summary>
    /// A message that this frame's receiver sent earlier was refused; the payload is the reason. The association stays open.
    /// </summary>
    Refused = 8,

    /// <summary>
    /// The cluster has evicted the receiver's actor system. The payload is the evicted UID. Sent only from a seed node to a
    /// site's node.
    /// </summary>
    PutOut = 9,
}
