using System.Buffers.Binary;

namespace FedActors.Cluster.Frames;

/// <summary>
/// One frame of the cluster's channel: kind, lane, association, number, acknowledgement, sender, receiver, and then the payload. Whole numbers are
/// little-endian; names are ASCII behind their length.
/// </summary>
internal readonly record struct Frame
{
    /// <summary>The longest payload: Akka.Remote's usual limit for a message.</summary>
    public const int PayloadBytesMax = 128_000;
    public const int BytesMax = PayloadBytesMax + HeadBytes + (2 * HostBytesMax);

    // Kind, lane, association, number, acknowledged, and two lengths of names.
    private const int HeadBytes = 2 + (3 * sizeof(long)) + 2, HostBytesMax = 80;

    public required FrameKind Kind { get; init; }

    /// <summary>Whether it is in the lane of Akka's own messages, which go before those of the user's actors.</summary>
    public bool IsUrgent { get; init; }

    /// <summary>The association it belongs to; drawn by whoever opened it.</summary>
    public ulong Association { get; init; }

    /// <summary>Its place in its lane, from 1; 0 where it has none.</summary>
    public long Number { get; init; }

    /// <summary>The last number of the lane's other direction that has come without a gap.</summary>
    public long Acknowledged { get; init; }

    public required MemberName Sender { get; init; }

    public required MemberName Receiver { get; init; }

    public ReadOnlyMemory<byte> Payload { get; init; }

    /// <summary>The payload as the sentence that it is in <see cref="FrameKind.Closed"/> and <see cref="FrameKind.Refused"/>.</summary>
    public string Reason => Encoding.UTF8.GetString(Payload.Span);

    /// <summary>Whether a frame of the kind <see cref="FrameKind.Closed"/> says that the sender's whole actor system has ended.</summary>
    public bool IsSystemOver => Number == 1;

    /// <summary>Whether the bytes of a frame say that it goes before others; nothing else of them is looked at.</summary>
    public static bool IsUrgentIn(ReadOnlySpan<byte> bytes) => bytes.Length > 1 && bytes[1] == 1;

    /// <summary>The payload as the number that it is in <see cref="FrameKind.Greeting"/> and <see cref="FrameKind.PutOut"/>; null where that has none.</summary>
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

    /// <summary>Reads a frame; its payload stays in the given bytes.</summary>
    /// <returns>Null, or what is wrong as the end of a sentence that begins with "a frame".</returns>
    public static string? Read(ReadOnlyMemory<byte> bytes, out Frame frame)
    {
        frame = default;
        ReadOnlySpan<byte> span = bytes.Span;
        if (span.Length is < HeadBytes or > BytesMax)
        {
            return $"has {span.Length} bytes; allowed are {HeadBytes} to {BytesMax}";
        }

        if (span[0] is < (byte)FrameKind.Greeting or > (byte)FrameKind.PutOut || span[1] > 1)
        {
            return $"is of kind {span[0]} in lane {span[1]}; there are kinds 1 to {(byte)FrameKind.PutOut} in lanes 0 and 1";
        }

        (long number, long acknowledged) = (BinaryPrimitives.ReadInt64LittleEndian(span[10..]), BinaryPrimitives.ReadInt64LittleEndian(span[18..]));
        int end = HeadBytes - 2;
        if (number < 0 || acknowledged < 0 || ReadName(span, ref end) is not { } sender || ReadName(span, ref end) is not { } receiver)
        {
            return "has a negative number, or names a sender or a receiver that is no seed.NAME or site.NAME";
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

/// <summary>What a frame of the cluster's channel says. The numbers travel.</summary>
internal enum FrameKind : byte
{
    /// <summary>The first frame of a seed on a connection: who it is, and by which process the cluster knows the receiver. Said again when the seed becomes a member.</summary>
    Greeting = 1,

    /// <summary>A message of Akka.Remote.</summary>
    Data = 2,

    /// <summary>All messages up to a number have come.</summary>
    Acknowledged = 3,

    /// <summary>The same, and the next one is missing: it and all after it are to be sent again.</summary>
    Missing = 4,

    /// <summary>The association is over; the payload says why. The number is 1 where the sender's actor system is over too.</summary>
    Closed = 5,

    /// <summary>The sender is connected to the seed that says so. Among seeds only.</summary>
    Here = 6,

    /// <summary>The sender is not connected to that seed any more. Among seeds only.</summary>
    Gone = 7,

    /// <summary>Something that the receiver has sent was refused; the payload says what and why. Nothing else ends by it.</summary>
    Refused = 8,

    /// <summary>The cluster has put out the receiver's actor system with the number in the payload. From a seed to a data centre only.</summary>
    PutOut = 9,
}
