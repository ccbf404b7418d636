using System.Runtime.Intrinsics;

namespace FedActors.Core.Compression;

/// <summary>Quantises each value to four bits: levels -7 to 7, stored as 1 to 15.</summary>
internal sealed class Int4Levels : LevelCode
{
    private const float Max = 7;
    private const byte Zero = 8;

    public static Int4Levels Instance { get; } = new();

    public override int Bits => 4;

    public override byte Zeros => Zero | (Zero << 4);

    public override float StepOf(ReadOnlySpan<float> block, double energy) => EvenLevels.StepOf(block, Max);

    public override void Encode(ReadOnlySpan<float> block, float step, CounterBits? dither, Span<byte> codes)
    {
        ref float first = ref MemoryMarshal.GetReference(block);
        ref byte code = ref MemoryMarshal.GetReference(codes);
        Vector256<float> perStep = Vector256.Create(1 / step), max = Vector256.Create(Max);
        (bool isRandom, CounterBits bits) = (dither is not null, dither.GetValueOrDefault());
        for (int i = 0; i < block.Length; i += Vector256<sbyte>.Count)
        {
            Vector256<sbyte> levels = EvenLevels.Of(ref first, i, perStep, max, isRandom, bits);
            Nibbles.Pack(levels.AsByte() + Vector256.Create(Zero)).StoreUnsafe(ref code, (nuint)i / 2);
        }
    }

    public override void Decode(ReadOnlySpan<byte> codes, float scale, Span<float> block)
    {
        ref float first = ref MemoryMarshal.GetReference(block);
        ref byte code = ref MemoryMarshal.GetReference(codes);
        Vector256<float> scales = Vector256.Create(scale);
        for (int i = 0; i < block.Length; i += Vector256<sbyte>.Count)
        {
            Vector256<byte> levels = Nibbles.Unpack(Vector128.LoadUnsafe(ref code, (nuint)i / 2)) - Vector256.Create(Zero);
            EvenLevels.Restore(levels.AsSByte(), scales, ref first, i);
        }
    }
}

/// <summary>Packs two four-bit codes into a byte, with the first value in the low nibble.</summary>
internal static class Nibbles
{
    /// <summary>Packs 32 codes of 0 to 15 into 16 bytes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> Pack(Vector256<byte> codes)
    {
        // When two bytes are read as one 16-bit number, the first code is in bits 0 to 3 and the second is in bits 8 to 11.
        Vector256<ushort> pairs = codes.AsUInt16();
        Vector256<ushort> packed = (pairs | (pairs >>> 4)) & Vector256.Create((ushort)0xFF);
        return Vector128.Narrow(packed.GetLower(), packed.GetUpper());
    }

    /// <summary>Unpacks 16 bytes into 32 codes of 0 to 15.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<byte> Unpack(Vector128<byte> packed)
    {
        (Vector128<ushort> low, Vector128<ushort> high) = Vector128.Widen(packed);
        Vector256<ushort> pairs = Vector256.Create(low, high);
        return ((pairs | (pairs << 4)) & Vector256.Create((ushort)0x0F0F)).AsByte();
    }
}
