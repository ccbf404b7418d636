using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace FedActors.Core.Compression;

/// <summary>
/// Quantises each value of a rotated block to four bits. Rotated values are nearly normally distributed, and the 16 levels
/// minimise the squared error for that distribution. The lower three bits encode the magnitude, and the fourth the sign.
/// </summary>
/// <remarks>
/// J. Max, "Quantizing for minimum distortion", IRE Transactions on Information Theory 1960, table I, N = 16. Each level is the
/// mean of the values that map to it.
/// </remarks>
internal sealed class NormalLevels : LevelCode
{
    private const int Lanes = 8, Negative = 8;

    public static NormalLevels Instance { get; } = new();

    public override int Bits => 4;

    /// <summary>The positive levels for values with standard deviation 1.</summary>
    public static Vector256<float> Levels => Vector256.Create(
        0.128395030f, 0.388048299f, 0.656759119f, 0.942340456f, 1.25623120f, 1.61804639f, 2.06901723f, 2.73258957f);

    public override float StepOf(ReadOnlySpan<float> block, double energy) => (float)Math.Sqrt(energy / block.Length);

    public override void Encode(ReadOnlySpan<float> block, float step, CounterBits? dither, Span<byte> codes)
    {
        Invariant.Require(dither is null);
        ref float first = ref MemoryMarshal.GetReference(block);
        ref byte code = ref MemoryMarshal.GetReference(codes);
        Vector256<float> perStep = Vector256.Create(1 / step);
        for (int i = 0; i < block.Length; i += Vector256<byte>.Count)
        {
            Vector256<short> low = Vector256.Narrow(Of8(ref first, i, perStep), Of8(ref first, i + Lanes, perStep));
            Vector256<short> high = Vector256.Narrow(Of8(ref first, i + (2 * Lanes), perStep), Of8(ref first, i + (3 * Lanes), perStep));
            Nibbles.Pack(Vector256.Narrow(low, high).AsByte()).StoreUnsafe(ref code, (nuint)i / 2);
        }
    }

    public override void Decode(ReadOnlySpan<byte> codes, float scale, Span<float> block)
    {
        ref float first = ref MemoryMarshal.GetReference(block);
        ref byte code = ref MemoryMarshal.GetReference(codes);
        Vector256<float> levels = Levels * scale;
        for (int i = 0; i < block.Length; i += Vector256<byte>.Count)
        {
            (Vector256<ushort> low, Vector256<ushort> high) = Vector256.Widen(Nibbles.Unpack(Vector128.LoadUnsafe(ref code, (nuint)i / 2)));
            (Vector256<uint> a, Vector256<uint> b) = Vector256.Widen(low);
            (Vector256<uint> c, Vector256<uint> d) = Vector256.Widen(high);
            Restore(a, levels).StoreUnsafe(ref first, (nuint)i);
            Restore(b, levels).StoreUnsafe(ref first, (nuint)i + Lanes);
            Restore(c, levels).StoreUnsafe(ref first, (nuint)i + (2 * Lanes));
            Restore(d, levels).StoreUnsafe(ref first, (nuint)i + (3 * Lanes));
        }
    }

    /// <summary>
    /// Encodes eight values. Each code is the number of level boundaries below the value's magnitude, plus its sign bit.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<int> Of8(ref float first, int at, Vector256<float> perStep)
    {
        Vector256<float> x = Vector256.LoadUnsafe(ref first, (nuint)at) * perStep;
        Vector256<float> size = Vector256.Abs(x);

        // A vector comparison yields -1 in each element for which it is true.
        Vector256<int> below = Vector256.GreaterThan(size, Vector256.Create(0.258221665f)).AsInt32()
            + Vector256.GreaterThan(size, Vector256.Create(0.522403709f)).AsInt32()
            + Vector256.GreaterThan(size, Vector256.Create(0.799549788f)).AsInt32()
            + Vector256.GreaterThan(size, Vector256.Create(1.09928583f)).AsInt32()
            + Vector256.GreaterThan(size, Vector256.Create(1.43713879f)).AsInt32()
            + Vector256.GreaterThan(size, Vector256.Create(1.84353181f)).AsInt32()
            + Vector256.GreaterThan(size, Vector256.Create(2.40080340f)).AsInt32();
        return ((x.AsInt32() >>> 31) * Negative) - below;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<float> Restore(Vector256<uint> codes, Vector256<float> levels)
    {
        // The permute instruction uses only the lower three bits.
        Vector256<int> sizes = (codes & Vector256.Create(7u)).AsInt32();
        Vector256<float> level = Avx2.IsSupported ? Avx2.PermuteVar8x32(levels, sizes) : Vector256.Shuffle(levels, sizes);
        return (level.AsUInt32() ^ ((codes >>> 3) << 31)).AsSingle();
    }
}
