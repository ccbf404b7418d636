using System.Numerics.Tensors;
using System.Runtime.Intrinsics;

namespace FedActors.Core.Robust;

/// <summary>Accumulates the inner products of all pairs of updates, one block of columns at a time. Not thread-safe.</summary>
/// <remarks>
/// The product of two float32 values is exact in float64, so fused and separate multiply-add give identical results. Each tile
/// of 4 x 2 rows keeps its sums in sixteen registers, and processes column ranges that fit into the L1 cache.
/// </remarks>
internal sealed class InnerProducts
{
    private const int Stretch = 512, TileRows = 4, TileColumns = 2, Lanes = 4;

    private readonly int _count, _edge;
    private readonly double[] _wide, _products;

    public InnerProducts(int count)
    {
        // Pad with zero rows to a whole number of tiles.
        (_count, _edge) = (count, (count + TileRows - 1) / TileRows * TileRows);
        _wide = new double[_edge * Stretch];
        _products = new double[_edge * _edge];
    }

    public double this[int i, int j] => _products[(Math.Max(i, j) * _edge) + Math.Min(i, j)];

    public void Add(ColumnBlock block)
    {
        for (int offset = 0; offset < block.Length; offset += Stretch)
        {
            int length = Math.Min(Stretch, block.Length - offset);
            for (int row = 0; row < _count; row++)
            {
                Span<double> wide = _wide.AsSpan(row * Stretch, Stretch);
                TensorPrimitives.ConvertTruncating(block[row].Slice(offset, length), wide);
                wide[length..].Clear();
            }

            for (int i = 0; i < _edge; i += TileRows)
            {
                for (int j = 0; j < i + TileRows; j += TileColumns)
                {
                    AddTile(i, j, length);
                }
            }
        }
    }

    public void Add(InnerProducts other) => TensorPrimitives.Add(_products, other._products, _products);

    private unsafe void AddTile(int i, int j, int length)
    {
        Vector256<double> s00 = default, s01 = default, s10 = default, s11 = default, s20 = default, s21 = default, s30 = default, s31 = default;
        fixed (double* wide = _wide)
        {
            double* first = wide + (i * Stretch), second = wide + (j * Stretch), end = first + length;
            for (; first < end; first += Lanes, second += Lanes)
            {
                Vector256<double> b0 = Vector256.Load(second), b1 = Vector256.Load(second + Stretch);
                Vector256<double> a = Vector256.Load(first);
                s00 = Vector256.MultiplyAddEstimate(a, b0, s00);
                s01 = Vector256.MultiplyAddEstimate(a, b1, s01);
                a = Vector256.Load(first + Stretch);
                s10 = Vector256.MultiplyAddEstimate(a, b0, s10);
                s11 = Vector256.MultiplyAddEstimate(a, b1, s11);
                a = Vector256.Load(first + (2 * Stretch));
                s20 = Vector256.MultiplyAddEstimate(a, b0, s20);
                s21 = Vector256.MultiplyAddEstimate(a, b1, s21);
                a = Vector256.Load(first + (3 * Stretch));
                s30 = Vector256.MultiplyAddEstimate(a, b0, s30);
                s31 = Vector256.MultiplyAddEstimate(a, b1, s31);
            }
        }

        Keep(i, j, s00, s01);
        Keep(i + 1, j, s10, s11);
        Keep(i + 2, j, s20, s21);
        Keep(i + 3, j, s30, s31);
    }

    private void Keep(int i, int j, Vector256<double> left, Vector256<double> right)
    {
        _products[(i * _edge) + j] += Sum(left);
        _products[(i * _edge) + j + 1] += Sum(right);
    }

    /// <summary>Adds the vector's four elements in the same order on every machine.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static double Sum(Vector256<double> lanes) => lanes[0] + lanes[1] + lanes[2] + lanes[3];
}
