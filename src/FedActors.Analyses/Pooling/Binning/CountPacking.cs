using System.Numerics;

namespace FedActors.Analyses.Pooling.Binning;

/// <summary>Puts several counts into each int64 value. No total overflows its field, so their sums stay exact.</summary>
/// <param name="Bits">The width of a count; 0 if each has a value of its own.</param>
internal readonly record struct CountPacking(int Bits)
{
    private int PerValue => Bits is > 0 and <= 32 ? 64 / Bits : 1;

    /// <summary>Leaves room for twice the rows, because a node that starts again reads its table anew.</summary>
    public static CountPacking Choose(long rows) => new(2 + BitOperations.Log2((ulong)rows));

    public int CountValues(int counts) => (counts + PerValue - 1) / PerValue;

    public void Pack(ReadOnlySpan<long> counts, Span<long> values)
    {
        for (int at = 0; at < counts.Length; at++)
        {
            (int value, int field) = Math.DivRem(at, PerValue);
            values[value] += counts[at] << (field * Bits);
        }
    }

    public long[] Unpack(ReadOnlySpan<long> values, int length)
    {
        (long[] counts, long mask) = (new long[length], PerValue == 1 ? -1 : (1L << Bits) - 1);
        for (int at = 0; at < length; at++)
        {
            (int value, int field) = Math.DivRem(at, PerValue);
            counts[at] = (values[value] >>> (field * Bits)) & mask;
        }

        return counts;
    }
}
