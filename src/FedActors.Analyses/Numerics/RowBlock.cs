using System.Runtime.Intrinsics;

namespace FedActors.Analyses.Numerics;

/// <summary>
/// A block of matrix rows in column-major order, small enough for the processor's cache. Sums always use four SIMD lanes and
/// fused multiply-add in a fixed order, so the results do not depend on the processor or the number of threads.
/// </summary>
internal sealed class RowBlock(int columns)
{
    public const int RowsMax = 256;

    // The padding keeps columns from competing for the same cache sets.
    private const int Stride = RowsMax + 8, Lanes = 4, TileRows = 3, TileColumns = 4;

    private readonly double[] _values = new double[(columns + TileColumns) * Stride];
    private readonly double[] _weighted = new double[TileRows * Stride], _padded = new double[RowsMax];

    public int Rows { get; set; }

    private int PaddedRows => (Rows + Lanes - 1) / Lanes * Lanes;

    public Span<double> this[int column] => _values.AsSpan(column * Stride, Rows);

    /// <summary>Adds a multiple of a column to a vector.</summary>
    public void AddColumn(int column, double factor, Span<double> destination) =>
        System.Numerics.Tensors.TensorPrimitives.MultiplyAdd(this[column], factor, destination, destination);

    /// <summary>Adds X'v to the sums, where X is this block and v is the vector.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddProducts(ReadOnlySpan<double> vector, Span<double> sums)
    {
        ReadOnlySpan<Vector256<double>> right = MemoryMarshal.Cast<double, Vector256<double>>(Pad(vector));
        for (int column = 0; column < columns; column++)
        {
            var left = MemoryMarshal.Cast<double, Vector256<double>>(_values.AsSpan(column * Stride, PaddedRows));
            Vector256<double> sum = default;
            for (int i = 0; i < left.Length; i++)
            {
                sum = Vector256.FusedMultiplyAdd(left[i], right[i], sum);
            }

            sums[column] += Total(sum);
        }
    }

    /// <summary>Adds X'WX to a packed lower triangle, where X is this block and W is the diagonal matrix of weights.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddCrossProducts(ReadOnlySpan<double> weights, Span<double> packed)
    {
        weights = Pad(weights);
        Span<double> tile = stackalloc double[TileRows * TileColumns];
        for (int row = 0; row < columns; row += TileRows)
        {
            int rowEnd = Math.Min(row + TileRows, columns);
            for (int i = row; i < rowEnd; i++)
            {
                System.Numerics.Tensors.TensorPrimitives.Multiply(
                    _values.AsSpan(i * Stride, PaddedRows), weights, _weighted.AsSpan((i - row) * Stride, PaddedRows));
            }

            for (int column = 0; column < rowEnd; column += TileColumns)
            {
                Multiply(ref _weighted[0], ref _values[column * Stride], (nuint)PaddedRows, tile);
                for (int i = row; i < rowEnd; i++)
                {
                    for (int j = column; j <= Math.Min(i, column + TileColumns - 1); j++)
                    {
                        packed[(i * (i + 1) / 2) + j] += tile[((i - row) * TileColumns) + j - column];
                    }
                }
            }
        }
    }

    // The tile size is chosen so that twelve accumulators and four operands fill the sixteen AVX2 vector registers.
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void Multiply(ref double left, ref double right, nuint length, Span<double> tile)
    {
        Vector256<double> a0 = default, a1 = default, a2 = default, a3 = default, b0 = default, b1 = default;
        Vector256<double> b2 = default, b3 = default, c0 = default, c1 = default, c2 = default, c3 = default;
        for (nuint i = 0; i < length; i += Lanes)
        {
            Vector256<double> a = Vector256.LoadUnsafe(ref left, i), b = Vector256.LoadUnsafe(ref left, i + Stride);
            Vector256<double> c = Vector256.LoadUnsafe(ref left, i + (2 * Stride)), x = Vector256.LoadUnsafe(ref right, i);
            (a0, b0, c0) = (Fused(a, x, a0), Fused(b, x, b0), Fused(c, x, c0));
            x = Vector256.LoadUnsafe(ref right, i + Stride);
            (a1, b1, c1) = (Fused(a, x, a1), Fused(b, x, b1), Fused(c, x, c1));
            x = Vector256.LoadUnsafe(ref right, i + (2 * Stride));
            (a2, b2, c2) = (Fused(a, x, a2), Fused(b, x, b2), Fused(c, x, c2));
            x = Vector256.LoadUnsafe(ref right, i + (3 * Stride));
            (a3, b3, c3) = (Fused(a, x, a3), Fused(b, x, b3), Fused(c, x, c3));
        }

        (tile[0], tile[1], tile[2], tile[3]) = (Total(a0), Total(a1), Total(a2), Total(a3));
        (tile[4], tile[5], tile[6], tile[7]) = (Total(b0), Total(b1), Total(b2), Total(b3));
        (tile[8], tile[9], tile[10], tile[11]) = (Total(c0), Total(c1), Total(c2), Total(c3));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<double> Fused(Vector256<double> left, Vector256<double> right, Vector256<double> sum) =>
        Vector256.FusedMultiplyAdd(left, right, sum);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static double Total(Vector256<double> lanes)
    {
        Vector128<double> halves = lanes.GetLower() + lanes.GetUpper();
        return halves[0] + halves[1];
    }

    // Pads the vector with zeros, so that stale values left after the last row by an earlier block do not affect the products.
    private ReadOnlySpan<double> Pad(ReadOnlySpan<double> vector)
    {
        vector[..Rows].CopyTo(_padded);
        _padded.AsSpan(Rows).Clear();
        return _padded.AsSpan(0, PaddedRows);
    }
}
