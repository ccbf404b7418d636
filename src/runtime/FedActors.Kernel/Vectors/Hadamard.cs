using System.Runtime.Intrinsics;

namespace FedActors.Core.Vectors;

/// <summary>
/// The random rotation of a block: random sign flips followed by the Walsh-Hadamard transform, applied twice. The additions are
/// performed in the same order on every machine.
/// </summary>
/// <remarks>
/// The DRIVE and EDEN algorithms apply the transform once. For a block with a few outliers, one application leaves the values
/// far from normally distributed, which biases one-bit codes by up to 10%. Applying the transform a second time removes that
/// bias.
/// </remarks>
internal static class Hadamard
{
    private const int Lanes = 8, ValuesPerWord = 32;

    /// <summary>Rotates a block. The result is not normalised: it is scaled by the block length n.</summary>
    /// <param name="x">float32[n]; n is a power of two and 32 or more.</param>
    public static void Rotate(Span<float> x, CounterBits bits)
    {
        Transform(x, bits, 0);
        Transform(x, bits, x.Length / ValuesPerWord);
    }

    /// <summary>
    /// Applies the inverse rotation to a block. The result is not normalised: it is scaled by the block length n.
    /// </summary>
    public static void TurnBack(Span<float> x, CounterBits bits)
    {
        Transform(x);
        Transform(x, bits, x.Length / ValuesPerWord);
        TurnSigns(x, bits, 0);
    }

    /// <summary>
    /// Applies the unnormalised Walsh-Hadamard transform (without the factor 1 / sqrt(n)) in place. Applying it twice
    /// multiplies the values by n.
    /// </summary>
    /// <param name="bits">If given, <see cref="TurnSigns"/> is applied first, in the same pass.</param>
    public static void Transform(Span<float> x, CounterBits? bits = null, int word = 0)
    {
        ref float first = ref MemoryMarshal.GetReference(x);
        for (int i = 0; i < x.Length; i += ValuesPerWord)
        {
            FirstStages(ref first, (nuint)i, bits?.Word((uint)word++) ?? 0);
        }

        int half = ValuesPerWord;
        for (; half * 8 <= x.Length; half *= 8)
        {
            ThreeStages(ref first, x.Length, half);
        }

        if (half * 4 == x.Length)
        {
            TwoStages(ref first, half);
        }
        else if (half * 2 == x.Length)
        {
            OneStage(ref first, half);
        }
    }

    /// <summary>Flips the signs that the random bits select: bit i of word j applies to value 32 j + i.</summary>
    public static void TurnSigns(Span<float> x, CounterBits bits, int word)
    {
        ref float first = ref MemoryMarshal.GetReference(x);
        for (int i = 0; i < x.Length; i += ValuesPerWord)
        {
            uint signs = bits.Word((uint)(word + (i / ValuesPerWord)));
            for (int lane = 0; lane < ValuesPerWord; lane += Lanes)
            {
                nuint at = (nuint)(i + lane);
                (Vector256.LoadUnsafe(ref first, at).AsUInt32() ^ SignsOf(signs >> lane)).AsSingle().StoreUnsafe(ref first, at);
            }
        }
    }

    /// <summary>Expands the lowest eight bits into sign masks for eight values. A set bit means negative.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<uint> SignsOf(uint bits)
    {
        Vector256<uint> places = Vector256.Create(1u, 2, 4, 8, 16, 32, 64, 128);
        return Vector256.Equals(Vector256.Create(bits) & places, places) & Vector256.Create(0x80000000u);
    }

    /// <summary>The butterfly stages with strides 1, 2 and 4. The upper element of each pair receives the difference.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<float> WithinLanes(Vector256<float> x)
    {
        const float Minus = -0f;
        x = Vector256.Shuffle(x, Vector256.Create(1, 0, 3, 2, 5, 4, 7, 6)) + (x ^ Vector256.Create(0f, Minus, 0f, Minus, 0f, Minus, 0f, Minus));
        x = Vector256.Shuffle(x, Vector256.Create(2, 3, 0, 1, 6, 7, 4, 5)) + (x ^ Vector256.Create(0f, 0f, Minus, Minus, 0f, 0f, Minus, Minus));
        return Vector256.Create(x.GetUpper(), x.GetLower()) + (x ^ Vector256.Create(0f, 0f, 0f, 0f, Minus, Minus, Minus, Minus));
    }

    /// <summary>Loads the eight values from the given lane of a word, with their signs flipped.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<float> Flipped(ref float first, nuint at, Vector256<uint> signs, int lane)
    {
        // The product moves each value's bit to the sign's position.
        Vector256<uint> moved = signs * (Vector256.Create(128u, 64, 32, 16, 8, 4, 2, 1) << (24 - lane));
        return Vector256.LoadUnsafe(ref first, at + (nuint)lane) ^ (moved.AsSingle() & Vector256.Create(-0f));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void FirstStages(ref float first, nuint at, uint word)
    {
        Vector256<uint> signs = Vector256.Create(word);
        Vector256<float> a = WithinLanes(Flipped(ref first, at, signs, 0)), b = WithinLanes(Flipped(ref first, at, signs, 8));
        Vector256<float> c = WithinLanes(Flipped(ref first, at, signs, 16)), d = WithinLanes(Flipped(ref first, at, signs, 24));
        (a, b, c, d) = (a + b, a - b, c + d, c - d);
        (a + c).StoreUnsafe(ref first, at);
        (b + d).StoreUnsafe(ref first, at + Lanes);
        (a - c).StoreUnsafe(ref first, at + (2 * Lanes));
        (b - d).StoreUnsafe(ref first, at + (3 * Lanes));
    }

    /// <summary>
    /// Fuses three butterfly stages, with strides half, 2 * half and 4 * half. This saves memory traffic and gives the same
    /// result as separate stages.
    /// </summary>
    private static void ThreeStages(ref float first, int length, int half)
    {
        nuint step = (nuint)half;
        for (int block = 0; block < length; block += 8 * half)
        {
            for (nuint i = (nuint)block; i < (nuint)(block + half); i += Lanes)
            {
                Vector256<float> a = Vector256.LoadUnsafe(ref first, i), b = Vector256.LoadUnsafe(ref first, i + step);
                Vector256<float> c = Vector256.LoadUnsafe(ref first, i + (2 * step)), d = Vector256.LoadUnsafe(ref first, i + (3 * step));
                (a, b, c, d) = (a + b, a - b, c + d, c - d);
                (a, b, c, d) = (a + c, b + d, a - c, b - d);
                Vector256<float> e = Vector256.LoadUnsafe(ref first, i + (4 * step)), f = Vector256.LoadUnsafe(ref first, i + (5 * step));
                Vector256<float> g = Vector256.LoadUnsafe(ref first, i + (6 * step)), h = Vector256.LoadUnsafe(ref first, i + (7 * step));
                (e, f, g, h) = (e + f, e - f, g + h, g - h);
                (e, f, g, h) = (e + g, f + h, e - g, f - h);
                (a + e).StoreUnsafe(ref first, i);
                (b + f).StoreUnsafe(ref first, i + step);
                (c + g).StoreUnsafe(ref first, i + (2 * step));
                (d + h).StoreUnsafe(ref first, i + (3 * step));
                (a - e).StoreUnsafe(ref first, i + (4 * step));
                (b - f).StoreUnsafe(ref first, i + (5 * step));
                (c - g).StoreUnsafe(ref first, i + (6 * step));
                (d - h).StoreUnsafe(ref first, i + (7 * step));
            }
        }
    }

    private static void TwoStages(ref float first, int half)
    {
        nuint step = (nuint)half;
        for (nuint i = 0; i < step; i += Lanes)
        {
            Vector256<float> a = Vector256.LoadUnsafe(ref first, i), b = Vector256.LoadUnsafe(ref first, i + step);
            Vector256<float> c = Vector256.LoadUnsafe(ref first, i + (2 * step)), d = Vector256.LoadUnsafe(ref first, i + (3 * step));
            (a, b, c, d) = (a + b, a - b, c + d, c - d);
            (a + c).StoreUnsafe(ref first, i);
            (b + d).StoreUnsafe(ref first, i + step);
            (a - c).StoreUnsafe(ref first, i + (2 * step));
            (b - d).StoreUnsafe(ref first, i + (3 * step));
        }
    }

    private static void OneStage(ref float first, int half)
    {
        nuint step = (nuint)half;
        for (nuint i = 0; i < step; i += Lanes)
        {
            Vector256<float> a = Vector256.LoadUnsafe(ref first, i), b = Vector256.LoadUnsafe(ref first, i + step);
            (a + b).StoreUnsafe(ref first, i);
            (a - b).StoreUnsafe(ref first, i + step);
        }
    }
}
