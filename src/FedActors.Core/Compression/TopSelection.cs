using System.Numerics;
using System.Runtime.Intrinsics;

namespace FedActors.Core.Compression;

/// <summary>
/// Finds the k values of largest magnitude by radix selection: three passes find the threshold, and a fourth collects the
/// indices. Ties go to the lowest indices, so the result is deterministic.
/// </summary>
internal static class TopSelection
{
    private const int Lanes = 8;

    // Without its sign, a float32 has 31 bits, which are split into digits of 11, 10 and 10 bits.
    private static readonly (int Shift, int Bits)[] Digits = [(20, 11), (10, 10), (0, 10)];

    /// <summary>
    /// Writes the indices of the largest |x| in ascending order. Infinities and NaN rank above all finite values.
    /// </summary>
    /// <param name="offset">Added to each index.</param>
    /// <param name="indices">int32[k], which receives exactly k indices; k must not exceed the number of values.</param>
    public static void Find(ReadOnlySpan<float> x, int offset, Span<int> indices)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(indices.Length, x.Length);
        int least = 0, wanted = indices.Length;
        Span<int> counts = stackalloc int[1 << 11];
        foreach ((int shift, int bits) in Digits)
        {
            counts = counts[..(1 << bits)];
            counts.Clear();
            if (shift == Digits[0].Shift)
            {
                CountAll(x, shift, counts);
            }
            else
            {
                CountWithin(x, least, shift + bits, shift, counts);
            }

            int digit = counts.Length - 1;
            for (; counts[digit] < wanted; digit--)
            {
                wanted -= counts[digit];
            }

            least |= digit << shift;
        }

        // At this point, "wanted" is the number of values still to select from among those equal to the threshold.
        Take(x, least, wanted, offset, indices);
    }

    private static void CountAll(ReadOnlySpan<float> x, int shift, Span<int> counts)
    {
        ReadOnlySpan<int> keys = MemoryMarshal.Cast<float, int>(x);

        // Alternate between two histograms. Neighbouring values often share a bucket, and the second increment would stall on
        // the first.
        Span<int> others = stackalloc int[counts.Length];
        others.Clear();
        int i = 0;
        for (; i < keys.Length - 1; i += 2)
        {
            counts[(keys[i] & int.MaxValue) >> shift]++;
            others[(keys[i + 1] & int.MaxValue) >> shift]++;
        }

        if (i < keys.Length)
        {
            counts[(keys[i] & int.MaxValue) >> shift]++;
        }

        for (int digit = 0; digit < counts.Length; digit++)
        {
            counts[digit] += others[digit];
        }
    }

    /// <summary>
    /// Builds the histogram of the next radix digit, counting only values whose higher digits match those of the threshold.
    /// </summary>
    private static void CountWithin(ReadOnlySpan<float> x, int least, int above, int shift, Span<int> counts)
    {
        ref int first = ref MemoryMarshal.GetReference(MemoryMarshal.Cast<float, int>(x));
        Vector256<int> prefix = Vector256.Create(least >> above), size = Vector256.Create(int.MaxValue);
        int i = 0;
        for (; i <= x.Length - Lanes; i += Lanes)
        {
            Vector256<int> keys = Vector256.LoadUnsafe(ref first, (nuint)i) & size;
            for (uint found = Vector256.Equals(keys >>> above, prefix).ExtractMostSignificantBits(); found != 0; found &= found - 1)
            {
                counts[(KeyOf(x[i + BitOperations.TrailingZeroCount(found)]) >> shift) & (counts.Length - 1)]++;
            }
        }

        for (; i < x.Length; i++)
        {
            int key = KeyOf(x[i]);
            if (key >> above == least >> above)
            {
                counts[(key >> shift) & (counts.Length - 1)]++;
            }
        }
    }

    private static void Take(ReadOnlySpan<float> x, int least, int equals, int offset, Span<int> indices)
    {
        ref int first = ref MemoryMarshal.GetReference(MemoryMarshal.Cast<float, int>(x));
        Vector256<int> below = Vector256.Create(least - 1), size = Vector256.Create(int.MaxValue);
        int taken = 0, i = 0;
        for (; i <= x.Length - Lanes; i += Lanes)
        {
            Vector256<int> keys = Vector256.LoadUnsafe(ref first, (nuint)i) & size;
            for (uint found = Vector256.GreaterThan(keys, below).ExtractMostSignificantBits(); found != 0; found &= found - 1)
            {
                TakeOne(x, i + BitOperations.TrailingZeroCount(found), least, ref equals, offset, indices, ref taken);
            }
        }

        for (; i < x.Length; i++)
        {
            if (KeyOf(x[i]) >= least)
            {
                TakeOne(x, i, least, ref equals, offset, indices, ref taken);
            }
        }

        Invariant.Require(taken == indices.Length);
    }

    private static void TakeOne(ReadOnlySpan<float> x, int at, int least, ref int equals, int offset, Span<int> indices, ref int taken)
    {
        bool isEqual = KeyOf(x[at]) == least;
        if (!isEqual || equals > 0)
        {
            indices[taken++] = offset + at;
            equals -= isEqual ? 1 : 0;
        }
    }

    private static int KeyOf(float value) => BitConverter.SingleToInt32Bits(value) & int.MaxValue;
}
