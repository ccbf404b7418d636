using System.Buffers.Binary;

namespace FedActors.Network.Wire;

/// <summary>Writes the fields of a binary frame. Numbers are little-endian int64, and a block begins with its length.</summary>
internal readonly struct FrameWriter(IBufferWriter<byte> bytes)
{
    public FrameWriter Byte(byte value)
    {
        bytes.GetSpan(1)[0] = value;
        return Advance(1);
    }

    public FrameWriter Number(long value)
    {
        BinaryPrimitives.WriteInt64LittleEndian(bytes.GetSpan(sizeof(long)), value);
        return Advance(sizeof(long));
    }

    public FrameWriter Key(TaskKey key) => Number(key.Round.Value).Number(key.Attempt).Number(key.Slot);

    public FrameWriter Digest(Sha256Digest digest)
    {
        digest.CopyTo(bytes.GetSpan(SHA256.HashSizeInBytes));
        return Advance(SHA256.HashSizeInBytes);
    }

    public FrameWriter Block(ReadOnlySpan<byte> block)
    {
        Number(block.Length);
        block.CopyTo(bytes.GetSpan(block.Length));
        return Advance(block.Length);
    }

    public void Body(EnclosedBody? body)
    {
        int length = body?.Length ?? 0;
        Number(length);
        body?.CopyTo(bytes.GetSpan(length)[..length]);
        Advance(length);
    }

    private FrameWriter Advance(int count)
    {
        bytes.Advance(count);
        return this;
    }
}

/// <summary>Reads what a <see cref="FrameWriter"/> wrote. A length that the frame claims never causes an allocation.</summary>
internal sealed class FrameReader(ReadOnlyMemory<byte> rest)
{
    public byte Byte() => Take(1).Span[0];

    public long Number(string name, long least, long most) =>
        BinaryPrimitives.ReadInt64LittleEndian(Take(sizeof(long)).Span) is var value && value >= least && value <= most
            ? value
            : throw new WireException(Reasons.Malformed, $"\"{name}\" is {value}; expected {least} to {most}.");

    public int Count(string name, int least = 0, int most = int.MaxValue) => (int)Number(name, least, most);

    public TaskKey Key() => new(new RoundNumber(Count("round", 1)), Count("attempt"), Count("slot"));

    public Sha256Digest Digest() => new(Take(SHA256.HashSizeInBytes).Span);

    public ReadOnlyMemory<byte> Block(int bytesMax) => Number("length", 0, long.MaxValue) is var length && length <= bytesMax
        ? Take((int)length)
        : throw new WireException(Reasons.TooLarge, $"a part of the frame claims {length} bytes; the limit is {bytesMax}.");

    public void RequireEnd()
    {
        if (!rest.IsEmpty)
        {
            throw new WireException(Reasons.TrailingBytes, $"the frame has {rest.Length} bytes after its last field.");
        }
    }

    private ReadOnlyMemory<byte> Take(int count)
    {
        ReadOnlyMemory<byte> taken = count <= rest.Length
            ? rest[..count]
            : throw new WireException(Reasons.Truncated, "the frame ends in the middle of a field.");
        rest = rest[count..];
        return taken;
    }
}
