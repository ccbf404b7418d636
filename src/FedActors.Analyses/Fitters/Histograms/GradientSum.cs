namespace FedActors.Analyses.Fitters.Histograms;

/// <summary>
/// The fixed-point gradient and Hessian sums of a set of rows. <paramref name="Rows"/> is 0 if histograms have no counts.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct GradientSum(long Gradient, long Hessian, long Rows)
{
    /// <summary>The number of int64 values.</summary>
    public const int Length = 3;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static GradientSum At(ReadOnlySpan<long> histogram, int at, BinFormat format)
    {
        if (format.Width == 1)
        {
            return format.Packing.Unpack(histogram[at]);
        }

        long rows = format.Width > 2 ? histogram[at + 2] : histogram[at + 1] >>> format.CountShift;
        return new(histogram[at], histogram[at + 1] & ~(-1L << format.CountShift), rows);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static GradientSum operator +(GradientSum a, GradientSum b) =>
        new(a.Gradient + b.Gradient, a.Hessian + b.Hessian, a.Rows + b.Rows);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static GradientSum operator -(GradientSum a, GradientSum b) =>
        new(a.Gradient - b.Gradient, a.Hessian - b.Hessian, a.Rows - b.Rows);
}
