namespace FedActors.Analyses.Fitters.Histograms;

/// <summary>
/// The int64 values of one histogram bin: the gradient sum, the Hessian sum and, if needed, the row count. For a small table,
/// the count is stored in the high bits of the Hessian sum, which makes the histograms a third smaller.
/// </summary>
/// <param name="Width">The number of int64 values.</param>
/// <param name="CountShift">The number of low bits of the second value that hold the Hessian sum.</param>
/// <param name="Packing">The fields of a bin whose width is 1.</param>
internal readonly record struct BinFormat(int Width, int CountShift, BinPacking Packing = default)
{
    /// <summary>The bit position of the row count when it is packed into the same value as the Hessian sum.</summary>
    public const int PackedShift = 46;

    /// <summary>
    /// The largest number of rows for which the Hessian sum cannot overflow into the bits that hold the row count.
    /// </summary>
    public const int PackedRowsMax = (1 << (PackedShift - BoostSetup.HessianBits)) - 1;

    public static BinFormat WithoutCounts => new(2, 63);

    public static BinFormat Packed => new(2, PackedShift);

    public static BinFormat WithCounts => new(3, 63);
}
