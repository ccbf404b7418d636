using System.Buffers.Binary;

namespace FedActors.Core.Payloads;

/// <summary>How the consecutive parts of an update are packed into the 32-bit words that masks hide (decision 47).</summary>
internal sealed record RingLayout(IReadOnlyList<RingPart> Parts)
{
    /// <summary>The layout must fit into a task's message.</summary>
    public const int PartsMax = 2048, PartBytes = 7;

    public long Words { get; } = Parts.Sum(part => part.Words);

    public bool IsNarrow => Parts.Any(part => part.IsNarrow);

    /// <summary>Returns the words of a model's widest layout.</summary>
    public static long CountWordsMax(ModelShape shape) => shape.Tensors.Sum(
        tensor => new RingPart(tensor.Length, tensor.IsBuffer ? RingPart.BufferBits : RingPart.ValueBitsMax, Scale: 0).Words);

    /// <summary>Reads <see cref="ToBytes"/>. The result must be validated.</summary>
    public static RingLayout Read(byte[] bytes) => new([.. bytes.Chunk(PartBytes).Select(part => part.Length < PartBytes ? default
        : new RingPart(
            BinaryPrimitives.ReadInt32LittleEndian(part), part[4], BinaryPrimitives.ReadInt16LittleEndian(part.AsSpan(5))))]);

    public byte[] ToBytes()
    {
        var bytes = new byte[Parts.Count * PartBytes];
        foreach ((int index, RingPart part) in Parts.Index())
        {
            Span<byte> own = bytes.AsSpan(index * PartBytes);
            BinaryPrimitives.WriteInt32LittleEndian(own, part.Length);
            own[4] = (byte)part.Bits;
            BinaryPrimitives.WriteInt16LittleEndian(own[5..], (short)part.Scale);
        }

        return bytes;
    }

    /// <summary>Returns why a site must refuse this layout for an update of the given length, or null.</summary>
    public string? Validate(int dimension) =>
        Parts.Count > PartsMax ? $"The ring has {Parts.Count} parts; at most {PartsMax} are allowed."
        : Parts.Select(part => part.Validate()).FirstOrDefault(error => error is not null)
            ?? (Parts.Sum(part => (long)part.Length) is var values && values == dimension ? null
                : $"The ring's parts hold {values} values, but the update has {dimension}.");

    public bool Equals(RingLayout? other) => other is not null && Parts.SequenceEqual(other.Parts);

    public override int GetHashCode() => Words.GetHashCode();
}

/// <summary>Consecutive values of an update that share a width and a step.</summary>
/// <param name="Bits">
/// 8, 10 or 16 for a narrow part, whose rotated values share words. 32, 48, 64 or 80 for a wide part, whose sum cannot wrap.
/// </param>
/// <param name="Scale">Four times the binary logarithm of <see cref="Step"/>.</param>
internal readonly record struct RingPart(int Length, int Bits, int Scale)
{
    /// <summary>The lengths of the blocks that are rotated together. A shorter block would not show that it wrapped.</summary>
    public const int BlockMin = 1 << 10, BlockMax = 1 << 14;

    public const int ScaleMax = 4 * 64;

    /// <summary>Only buffers get this width, because they may exceed the bound on a parameter's change.</summary>
    public const int BufferBits = 80;

    public const int ValueBitsMax = 64;

    public const float BufferMax = 1L << 34;

    // Math.Pow may differ between platforms.
    private static readonly double[] Roots = [1, 1.189207115002721, 1.4142135623730951, 1.681792830507429];

    public bool IsNarrow => Bits is 8 or 10 or 16;

    /// <summary>The amount of weight times value that one unit stands for.</summary>
    public double Step => Math.ScaleB(Roots[Scale & 3], Scale >> 2);

    /// <summary>A wide value is split into digits of 16 bits and a last one of 32. Each takes a word, so carries fit.</summary>
    public int Digits => (Bits / 16) - 1;

    /// <summary>The words for <see cref="BlockMin"/> narrow values.</summary>
    private int GroupWords => (BlockMin + (32 / Bits) - 1) / (32 / Bits);

    public long Words => IsNarrow ? (Length + BlockMin - 1L) / BlockMin * GroupWords : (long)Length * Digits;

    /// <summary>Returns a part with the finest step that is at least the given one.</summary>
    public static RingPart Of(int length, int bits, double step)
    {
        var part = new RingPart(length, bits, 4 * Math.Clamp(Math.ILogB(step), -ScaleMax / 4, ScaleMax / 4));
        while (part.Step < step && part.Scale < ScaleMax)
        {
            part = part with { Scale = part.Scale + 1 };
        }

        return part;
    }

    public string? Validate() => (IsNarrow ? Length >= BlockMin : Length > 0 && Bits is 32 or 48 or ValueBitsMax or BufferBits)
        && Math.Abs(Scale) <= ScaleMax ? null
        : $"A part of the ring has {Length} values of {Bits} bits and a step of 2^{Scale / 4}. The step must be from 2^-64 to "
            + $"2^64, and the width 32, 48, 64 or 80 bits, or 8, 10 or 16 bits for at least {BlockMin} values.";
}
