using System.Numerics;

namespace FedActors.Analyses.Fitters.Histograms;

/// <summary>
/// Fits a bin's gradient sum, Hessian sum and row count into one int64 value. Each row drops its low bits before it is added, so
/// the sums still do not depend on how the rows are divided. Such sums choose splits, but never the values of leaves.
/// </summary>
/// <param name="Code">The count's bits and both shifts, in one byte each; 0 if the bins are not packed.</param>
internal readonly record struct BinPacking(int Code)
{
    // With more rows, an average row would keep fewer than five bits.
    private const int CountBitsMax = 17;

    /// <summary>The number of low bits that a gradient drops.</summary>
    public int GradientShift => (byte)(Code >> 8);

    public int HessianShift => (byte)(Code >> 16);

    private int CountBits => (byte)Code;

    private int SumBits => (63 - CountBits) / 2;

    /// <summary>Whether the bins of so many rows can be packed.</summary>
    public static bool Holds(long rows) => rows < 1 << CountBitsMax;

    /// <summary>Returns the finest packing in which no sum over these rows can overflow.</summary>
    /// <param name="gradients">The sum of the magnitudes of the rows' weighted gradients.</param>
    public static BinPacking Choose(long rows, long gradients, long hessians)
    {
        static int CountBitsOf(long value) => 64 - BitOperations.LeadingZeroCount((ulong)value);
        var counts = new BinPacking(CountBitsOf(rows | 1));
        if (!Holds(rows))
        {
            return default;
        }

        // Rounding adds up to one unit to each row, before a straggler weights it.
        long room = (1L << counts.SumBits) - (rows * Attendee.StrideMax);
        return new(counts.Code | (CountBitsOf(gradients / room) << 8) | (CountBitsOf(hessians / room) << 16));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long Pack(long gradient, long hessian, long rows) =>
        (((gradient >> GradientShift << SumBits) + (hessian >> HessianShift)) << CountBits) + rows;

    /// <summary>Rounds a row's gradient to the nearest unit. Its Hessian is rounded up, so that it stays positive.</summary>
    /// <param name="pair">See <see cref="Gradients.Compute"/>. A row that is not sampled has 0.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long PackRow(ulong pair, int weight)
    {
        long gradient = ((int)pair + ((1L << GradientShift) / 2)) >> GradientShift;
        long hessian = ((long)(pair >> 32) + (1L << HessianShift) - 1) >> HessianShift;
        return ((weight * ((gradient << SumBits) + hessian)) << CountBits) + (pair != 0 ? 1 : 0);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public GradientSum Unpack(long bin) => new(
        bin >> (CountBits + SumBits) << GradientShift,
        ((bin >> CountBits) & ~(-1L << SumBits)) << HessianShift,
        bin & ~(-1L << CountBits));
}
