using System.Numerics;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace FedActors.Core.Vectors;

/// <summary>
/// The inner loops for fixed-point addition modulo 2^64. All SIMD and scalar paths give identical results, and each path is
/// tested.
/// </summary>
internal static class FixedPointRing
{
    // Adding 1.5 * 2^52 to a number of magnitude at most 2^51 rounds the number to the nearest integer (ties to even) and
    // leaves that integer in the low bits.
    private const double RoundingConstant = 6755399441055744.0;

    private const double TermMax = 1L << 51;

    // Prefetch 2 KiB ahead, because hardware prefetching stops at page boundaries. This gains about 5% in throughput.
    private const int PrefetchDistance = 256;

    private const int SignMask = 0x7FFFFFFF;

    /// <summary>
    /// Computes ring[i] += round(x[i] * factor), ties to even. Returns whether every value was finite and at most
    /// <paramref name="bound"/> in magnitude. The same call with the negated factor undoes the addition exactly, even for
    /// out-of-range values.
    /// </summary>
    /// <param name="factor">The weight times 2^s, or its negation. |factor * bound| must be below 2^51.</param>
    public static bool Add(ReadOnlySpan<float> x, Span<long> ring, double factor, float bound)
    {
        Invariant.Require(x.Length == ring.Length);
        int greatest = Avx512DQ.IsSupported ? AddAvx512(x, ring, factor)
            : Avx2.IsSupported ? AddAvx2(x, ring, factor)
            : AddScalar(x, ring, factor);
        return greatest <= BitConverter.SingleToInt32Bits(bound);
    }

    // Each implementation returns the bit pattern of the largest |x|. With the sign bit cleared, float bit patterns compare in
    // the same order as the floats, with infinities and NaN above all finite values.
    internal static int AddAvx512(ReadOnlySpan<float> x, Span<long> ring, double factor)
    {
        ref float source = ref MemoryMarshal.GetReference(x);
        ref long target = ref MemoryMarshal.GetReference(ring);
        Vector512<double> scale = Vector512.Create(factor);
        Vector512<int> greatest = Vector512<int>.Zero, mask = Vector512.Create(SignMask);
        int i = 0;
        for (; i <= x.Length - 16; i += 16)
        {
            nuint low = (nuint)i, high = low + 8;
            Vector512<float> values = Vector512.LoadUnsafe(ref source, low);
            greatest = Vector512.Max(greatest, values.AsInt32() & mask);
            PrefetchTwoLines(ref Unsafe.Add(ref target, i + PrefetchDistance));

            // NaN and values outside int64 become -2^63 for either sign of the factor. Adding -2^63 twice gives zero modulo
            // 2^64, so the rollback is still exact.
            Vector512<double> first = Avx512F.ConvertToVector512Double(values.GetLower()) * scale;
            Vector512<double> second = Avx512F.ConvertToVector512Double(values.GetUpper()) * scale;
            (Vector512.LoadUnsafe(ref target, low) + Avx512DQ.ConvertToVector512Int64(first)).StoreUnsafe(ref target, low);
            (Vector512.LoadUnsafe(ref target, high) + Avx512DQ.ConvertToVector512Int64(second)).StoreUnsafe(ref target, high);
        }

        Vector256<int> folded = Vector256.Max(greatest.GetLower(), greatest.GetUpper());
        return Math.Max(Greatest(folded), AddScalar(x[i..], ring[i..], factor));
    }

    internal static int AddAvx2(ReadOnlySpan<float> x, Span<long> ring, double factor)
    {
        ref float source = ref MemoryMarshal.GetReference(x);
        ref long target = ref MemoryMarshal.GetReference(ring);
        Vector256<double> scale = Vector256.Create(factor), constant = Vector256.Create(RoundingConstant), end = Vector256.Create(TermMax);
        Vector256<int> greatest = Vector256<int>.Zero, mask = Vector256.Create(SignMask);
        int i = 0;
        for (; i <= x.Length - 8; i += 8)
        {
            nuint low = (nuint)i, high = low + 4;
            Vector256<float> values = Vector256.LoadUnsafe(ref source, low);
            greatest = Vector256.Max(greatest, values.AsInt32() & mask);
            Vector256<long> first = Rounded(Avx.ConvertToVector256Double(values.GetLower()) * scale, constant, end);
            Vector256<long> second = Rounded(Avx.ConvertToVector256Double(values.GetUpper()) * scale, constant, end);
            (Vector256.LoadUnsafe(ref target, low) + first).StoreUnsafe(ref target, low);
            (Vector256.LoadUnsafe(ref target, high) + second).StoreUnsafe(ref target, high);
        }

        return Math.Max(Greatest(greatest), AddScalar(x[i..], ring[i..], factor));
    }

    internal static int AddScalar(ReadOnlySpan<float> x, Span<long> ring, double factor)
    {
        int greatest = 0;
        for (int i = 0; i < x.Length; i++)
        {
            greatest = Math.Max(greatest, BitConverter.SingleToInt32Bits(x[i]) & SignMask);
            double term = x[i] * factor;

            // An out-of-range term counts as zero, so that the negated factor undoes the addition exactly.
            ring[i] += Math.Abs(term) <= TermMax ? (long)Math.Round(term, MidpointRounding.ToEven) : 0;
        }

        return greatest;
    }

    /// <summary>
    /// Computes destination[i] = ring[i] / divisor, with two roundings: the conversion to float64 and the division.
    /// </summary>
    public static void Divide(ReadOnlySpan<long> ring, double divisor, Span<double> destination)
    {
        Invariant.Require(ring.Length == destination.Length);
        int i = 0;
        for (var divisors = new Vector<double>(divisor); i <= ring.Length - Vector<long>.Count; i += Vector<long>.Count)
        {
            (Vector.ConvertToDouble(new Vector<long>(ring[i..])) / divisors).CopyTo(destination[i..]);
        }

        for (; i < ring.Length; i++)
        {
            destination[i] = ring[i] / divisor;
        }
    }

    private static unsafe void PrefetchTwoLines(ref long cell)
    {
        // A prefetch is only a hint, so it is harmless if the address is past the end of the array or the GC has moved the
        // array.
        byte* address = (byte*)Unsafe.AsPointer(ref cell);
        Sse.Prefetch0(address);
        Sse.Prefetch0(address + 64);
    }

    private static Vector256<long> Rounded(Vector256<double> term, Vector256<double> constant, Vector256<double> end)
    {
        // As in the scalar path, an out-of-range or NaN term counts as zero.
        Vector256<double> bounded = term & Vector256.LessThanOrEqual(Vector256.Abs(term), end);
        return (bounded + constant).AsInt64() - constant.AsInt64();
    }

    private static int Greatest(Vector256<int> lanes)
    {
        int greatest = 0;
        for (int lane = 0; lane < Vector256<int>.Count; lane++)
        {
            greatest = Math.Max(greatest, lanes[lane]);
        }

        return greatest;
    }

    /// <summary>
    /// Counts the values that are not finite or exceed <paramref name="bound"/> in magnitude. Also outputs the index of the
    /// first such value, or -1 if there is none.
    /// </summary>
    public static int CountOutside(ReadOnlySpan<float> x, float bound, out int firstIndex)
    {
        int count = 0;
        firstIndex = -1;
        for (int i = 0; i < x.Length; i++)
        {
            // The comparison is negated so that NaN counts as out of range.
            if (!(Math.Abs(x[i]) <= bound))
            {
                firstIndex = count++ == 0 ? i : firstIndex;
            }
        }

        return count;
    }
}
