using System.Runtime.Intrinsics;

namespace FedActors.Core.Compression;

/// <summary>
/// Quantises the values of a block to levels of a few bits each, and decodes them. Block lengths are multiples of 32.
/// </summary>
internal abstract class LevelCode
{
    public static LevelCode Of(UpdateCompression compression) => compression.Values switch
    {
        ValueCode.Int8 => Int8Levels.Instance,
        ValueCode.Int4 when compression.Rotation => NormalLevels.Instance,
        ValueCode.Int4 => Int4Levels.Instance,
        ValueCode.Sign => SignLevels.Instance,
        _ => throw new ArgumentOutOfRangeException(nameof(compression), compression.Values,
            "Floating-point values have no quantisation levels."),
    };

    /// <summary>
    /// A block whose quantisation step is smaller than this is treated as all zeros, because the step's reciprocal could
    /// overflow.
    /// </summary>
    public const float StepMin = 1e-30f;

    public abstract int Bits { get; }

    /// <summary>The byte value in which every packed code represents zero, or the level nearest to zero.</summary>
    public virtual byte Zeros => 0;

    /// <summary>
    /// Returns the quantisation step of a block: zero if all values are zero, and not finite if any value is not finite.
    /// </summary>
    /// <param name="energy">The sum of the squared values. Only the quantisers for rotated blocks use it.</param>
    public abstract float StepOf(ReadOnlySpan<float> block, double energy);

    /// <summary>Quantises a block and writes the code of each value.</summary>
    /// <param name="step">At least <see cref="StepMin"/>, and finite.</param>
    /// <param name="dither">The random bits for unbiased stochastic rounding; null rounds to the nearest level.</param>
    public abstract void Encode(ReadOnlySpan<float> block, float step, CounterBits? dither, Span<byte> codes);

    /// <summary>Decodes a block by multiplying each value's level by the scale.</summary>
    /// <param name="codes">The codes of n values. Every bit pattern is valid.</param>
    public abstract void Decode(ReadOnlySpan<byte> codes, float scale, Span<float> block);
}

/// <summary>Operations shared by the quantisers whose levels are evenly spaced from -max to max.</summary>
/// <remarks>
/// Stochastic rounding, as in D. Alistarh et al., "QSGD: communication-efficient SGD via gradient quantization and encoding",
/// NeurIPS 2017, section 3.1, with a block's largest magnitude instead of its norm, and blocks as in section 4.
/// </remarks>
internal static class EvenLevels
{
    private const int Lanes = 8;

    /// <summary>Returns the largest |x| divided by the highest level.</summary>
    public static float StepOf(ReadOnlySpan<float> block, float max)
    {
        ref float first = ref MemoryMarshal.GetReference(block);
        Vector256<int> greatest = Vector256<int>.Zero, mask = Vector256.Create(int.MaxValue);
        for (int i = 0; i < block.Length; i += Lanes)
        {
            // With the sign bit cleared, floats sort in the same order as their integer bit patterns, with infinities and NaN
            // last.
            greatest = Vector256.Max(greatest, Vector256.LoadUnsafe(ref first, (nuint)i).AsInt32() & mask);
        }

        int most = 0;
        for (int lane = 0; lane < Lanes; lane++)
        {
            most = Math.Max(most, greatest[lane]);
        }

        return BitConverter.Int32BitsToSingle(most) / max;
    }

    /// <summary>Quantises 32 values.</summary>
    /// <param name="isRandom">True for stochastic rounding; false for rounding to nearest.</param>
    /// <param name="dither">The random bits for stochastic rounding: 16 per value.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<sbyte> Of(ref float first, int at, Vector256<float> perStep, Vector256<float> max, bool isRandom, CounterBits dither)
    {
        Vector256<uint> low = default, high = default;
        if (isRandom)
        {
            Vector256<uint> numbers = Vector256.Create((uint)at / 2) + Vector256<uint>.Indices;
            (low, high) = (dither.Words(numbers), dither.Words(numbers + Vector256.Create((uint)Lanes)));
        }

        nuint place = (nuint)at;
        Vector256<uint> half = Vector256.Create(0xFFFFu);
        return Vector256.Narrow(
            Vector256.Narrow(Of8(ref first, place, perStep, max, isRandom, low & half), Of8(ref first, place + Lanes, perStep, max, isRandom, low >>> 16)),
            Vector256.Narrow(Of8(ref first, place + (2 * Lanes), perStep, max, isRandom, high & half), Of8(ref first, place + (3 * Lanes), perStep, max, isRandom, high >>> 16)));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Restore(Vector256<sbyte> levels, Vector256<float> scale, ref float first, int at)
    {
        (Vector256<short> low, Vector256<short> high) = Vector256.Widen(levels);
        (Vector256<int> a, Vector256<int> b) = Vector256.Widen(low);
        (Vector256<int> c, Vector256<int> d) = Vector256.Widen(high);
        (Vector256.ConvertToSingle(a) * scale).StoreUnsafe(ref first, (nuint)at);
        (Vector256.ConvertToSingle(b) * scale).StoreUnsafe(ref first, (nuint)at + Lanes);
        (Vector256.ConvertToSingle(c) * scale).StoreUnsafe(ref first, (nuint)at + (2 * Lanes));
        (Vector256.ConvertToSingle(d) * scale).StoreUnsafe(ref first, (nuint)at + (3 * Lanes));
    }

    /// <summary>
    /// Computes floor(x / step + u), with u = (bits + 1/2) / 2^16 or u = 1/2. The bias caused by the limited number of random
    /// bits and by floating-point rounding is below 2^-16 of a step.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<int> Of8(ref float first, nuint at, Vector256<float> perStep, Vector256<float> max, bool isRandom, Vector256<uint> bits)
    {
        Vector256<float> u = isRandom ? (Vector256.ConvertToSingle(bits.AsInt32()) + Vector256.Create(0.5f)) * (1f / (1 << 16)) : Vector256.Create(0.5f);
        Vector256<float> level = Vector256.Floor((Vector256.LoadUnsafe(ref first, at) * perStep) + u);

        // Clamp, because rounding can put the largest value slightly beyond the highest level.
        return Vector256.ConvertToInt32Native(Vector256.MinNative(Vector256.MaxNative(level, -max), max));
    }
}

/// <summary>Quantises each value to a signed byte, from -127 to 127.</summary>
internal sealed class Int8Levels : LevelCode
{
    private const float Max = 127;

    public static Int8Levels Instance { get; } = new();

    public override int Bits => 8;

    public override float StepOf(ReadOnlySpan<float> block, double energy) => EvenLevels.StepOf(block, Max);

    public override void Encode(ReadOnlySpan<float> block, float step, CounterBits? dither, Span<byte> codes)
    {
        ref float first = ref MemoryMarshal.GetReference(block);
        ref sbyte code = ref Unsafe.As<byte, sbyte>(ref MemoryMarshal.GetReference(codes));
        Vector256<float> perStep = Vector256.Create(1 / step), max = Vector256.Create(Max);
        (bool isRandom, CounterBits bits) = (dither is not null, dither.GetValueOrDefault());
        for (int i = 0; i < block.Length; i += Vector256<sbyte>.Count)
        {
            EvenLevels.Of(ref first, i, perStep, max, isRandom, bits).StoreUnsafe(ref code, (nuint)i);
        }
    }

    public override void Decode(ReadOnlySpan<byte> codes, float scale, Span<float> block)
    {
        ref float first = ref MemoryMarshal.GetReference(block);
        ref sbyte code = ref Unsafe.As<byte, sbyte>(ref MemoryMarshal.GetReference(codes));
        Vector256<float> scales = Vector256.Create(scale);
        for (int i = 0; i < block.Length; i += Vector256<sbyte>.Count)
        {
            EvenLevels.Restore(Vector256.LoadUnsafe(ref code, (nuint)i), scales, ref first, i);
        }
    }
}
