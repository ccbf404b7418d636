using System.Buffers.Binary;
using System.Numerics;
using Google.Protobuf;

namespace FedActors.Export.TensorBoard;

/// <summary>
/// Encodes and decodes the records of TensorBoard event files: a length and a message, each followed by its checksum.
/// </summary>
internal static class EventRecord
{
    private const string FileVersion = "brain.Event:2";
    private const int HeadBytes = 12, TailBytes = 4;

    // The maximum length of a scalar record. A larger length indicates corruption.
    private const int LengthMax = 1 << 20;

    // An upper bound on the size of a message in bytes, excluding its string field.
    private const int FieldsBytesMax = 64;

    public static byte[] Version(double wallTime) => Frame(FileVersion, output =>
    {
        output.WriteTag(1, WireFormat.WireType.Fixed64);
        output.WriteDouble(wallTime);
        output.WriteTag(3, WireFormat.WireType.LengthDelimited);
        output.WriteString(FileVersion);
    });

    /// <summary>Encodes a scalar value.</summary>
    /// <param name="wallTime">Seconds since the Unix epoch.</param>
    /// <param name="tag">The metric's name.</param>
    public static byte[] Scalar(double wallTime, long step, string tag, float value) => Frame(tag, output =>
    {
        int length = 1 + CodedOutputStream.ComputeStringSize(tag) + 1 + sizeof(float);
        output.WriteTag(1, WireFormat.WireType.Fixed64);
        output.WriteDouble(wallTime);
        output.WriteTag(2, WireFormat.WireType.Varint);
        output.WriteInt64(step);
        output.WriteTag(5, WireFormat.WireType.LengthDelimited);
        output.WriteLength(1 + CodedOutputStream.ComputeLengthSize(length) + length);
        output.WriteTag(1, WireFormat.WireType.LengthDelimited);
        output.WriteLength(length);
        output.WriteTag(1, WireFormat.WireType.LengthDelimited);
        output.WriteString(tag);
        output.WriteTag(2, WireFormat.WireType.Fixed32);
        output.WriteFloat(value);
    });

    /// <summary>Reads the scalars of a file, stopping at the first incomplete or corrupt record.</summary>
    public static IEnumerable<(int Step, string Tag)> Read(byte[] file)
    {
        for (int at = 0; at + HeadBytes + TailBytes <= file.Length;)
        {
            ulong length = BinaryPrimitives.ReadUInt64LittleEndian(file.AsSpan(at));
            if (length > LengthMax || at + HeadBytes + (int)length + TailBytes > file.Length)
            {
                yield break;
            }

            var message = new ArraySegment<byte>(file, at + HeadBytes, (int)length);
            if (BinaryPrimitives.ReadUInt32LittleEndian(file.AsSpan(at + HeadBytes + (int)length)) != Checksum(message))
            {
                yield break;
            }

            if (ReadScalar(message) is { } scalar)
            {
                yield return scalar;
            }

            at += HeadBytes + (int)length + TailBytes;
        }
    }

    private static (int Step, string Tag)? ReadScalar(ArraySegment<byte> message)
    {
        var input = new CodedInputStream(message.Array, message.Offset, message.Count);
        long step = 0;
        string? tag = null;
        while (input.ReadTag() is var field and not 0)
        {
            switch (WireFormat.GetTagFieldNumber(field))
            {
                case 2: step = input.ReadInt64(); break;
                case 5:
                    // The Summary message holds one value, whose first field is the tag.
                    input.ReadLength();
                    input.ReadTag();
                    input.ReadLength();
                    input.ReadTag();
                    tag = input.ReadString();
                    return ((int)step, tag);
                default: input.SkipLastField(); break;
            }
        }

        return null;
    }

    private static byte[] Frame(string text, Action<CodedOutputStream> write)
    {
        var message = new byte[FieldsBytesMax + Encoding.UTF8.GetByteCount(text)];
        var output = new CodedOutputStream(message);
        write(output);
        ReadOnlySpan<byte> body = message.AsSpan(0, message.Length - output.SpaceLeft);
        var record = new byte[HeadBytes + body.Length + TailBytes];
        BinaryPrimitives.WriteUInt64LittleEndian(record, (ulong)body.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(record.AsSpan(sizeof(ulong)), Checksum(record.AsSpan(0, sizeof(ulong))));
        body.CopyTo(record.AsSpan(HeadBytes));
        BinaryPrimitives.WriteUInt32LittleEndian(record.AsSpan(HeadBytes + body.Length), Checksum(body));
        return record;
    }

    /// <summary>
    /// The masked CRC-32C of the TFRecord format. Masking keeps the checksum effective for data that contains checksums.
    /// </summary>
    private static uint Checksum(ReadOnlySpan<byte> data)
    {
        uint sum = uint.MaxValue;
        foreach (byte each in data)
        {
            sum = BitOperations.Crc32C(sum, each);
        }

        return BitOperations.RotateRight(~sum, 15) + 0xa282ead8;
    }
}
