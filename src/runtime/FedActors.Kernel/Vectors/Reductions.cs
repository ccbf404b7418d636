using System.Runtime.Intrinsics;

namespace FedActors.Core.Vectors;

/// <summary>
/// Computes sums over float32 vectors in a fixed order, so that every machine gives bit-identical results. Element i is added
/// in float64 to accumulator i mod 16. The 16 accumulators are then combined pairwise: accumulator j with j + 8, then with j +
/// 4, j + 2 and j + 1.
/// </summary>
internal static class Reductions
{
    private const int Lanes = 16, ChangeLanes = 8;

    /// <summary>
    /// Returns the dot product in float64. Each product is exact, and the error is below (d / 16 + 4) * 2^-53 times the sum of
    /// the products' magnitudes. NaN propagates.
    /// </summary>
    public static double Dot(ReadOnlySpan<float> x, ReadOnlySpan<float> y)
    {
        if (x.Length != y.Length)
        {
            throw new ArgumentException(
                $"The first vector has {x.Length} elements, the second {y.Length}; their lengths must be equal.", nameof(y));
        }

        ref float first = ref MemoryMarshal.GetReference(x);
        ref float second = ref MemoryMarshal.GetReference(y);
        Vector256<double> a = default, b = default, c = default, d = default;
        int i = 0;
        for (; i <= x.Length - Lanes; i += Lanes)
        {
            nuint low = (nuint)i, high = low + 8;
            (Vector256<double> x0, Vector256<double> x1) = Vector256.Widen(Vector256.LoadUnsafe(ref first, low));
            (Vector256<double> x2, Vector256<double> x3) = Vector256.Widen(Vector256.LoadUnsafe(ref first, high));
            (Vector256<double> y0, Vector256<double> y1) = Vector256.Widen(Vector256.LoadUnsafe(ref second, low));
            (Vector256<double> y2, Vector256<double> y3) = Vector256.Widen(Vector256.LoadUnsafe(ref second, high));
            a += x0 * y0;
            b += x1 * y1;
            c += x2 * y2;
            d += x3 * y3;
        }

        Span<double> lanes = stackalloc double[Lanes];
        Spill(a, b, c, d, lanes);
        for (int lane = 0; i < x.Length; i++, lane++)
        {
            lanes[lane] += (double)x[i] * y[i];
        }

        return Combine(lanes);
    }

    /// <summary>
    /// Returns the squared Euclidean norm in float64, computed as the <see cref="Dot"/> product of the vector with itself.
    /// </summary>
    public static double NormSquared(ReadOnlySpan<float> x) => Dot(x, x);

    /// <summary>The squared Euclidean norm of an update that is read in chunks. The chunks are added in order.</summary>
    public static double NormSquared(IUpdateSource update)
    {
        const int Piece = 1 << 14;
        var buffer = new float[Math.Min(Piece, update.Length)];
        double total = 0;
        for (int offset = 0; offset < update.Length; offset += Piece)
        {
            Span<float> piece = buffer.AsSpan(0, Math.Min(Piece, update.Length - offset));
            update.Read(offset, piece);
            total += NormSquared(piece);
        }

        return total;
    }

    private static void Spill(Vector256<double> a, Vector256<double> b, Vector256<double> c, Vector256<double> d, Span<double> lanes)
    {
        a.CopyTo(lanes);
        b.CopyTo(lanes[4..]);
        c.CopyTo(lanes[8..]);
        d.CopyTo(lanes[12..]);
    }

    private static double Combine(Span<double> lanes)
    {
        for (int half = Lanes / 2; half > 0; half /= 2)
        {
            for (int lane = 0; lane < half; lane++)
            {
                lanes[lane] += lanes[lane + half];
            }
        }

        return lanes[0];
    }

    /// <summary>
    /// Returns the squared Euclidean distance between two vectors. Eight accumulators are combined in a fixed order, so every
    /// machine gives bit-identical results.
    /// </summary>
    public static double ChangeSquared(ReadOnlySpan<float> before, ReadOnlySpan<float> after)
    {
        Vector512<double> totals = Vector512<double>.Zero;
        int i = 0;
        for (; i <= before.Length - ChangeLanes; i += ChangeLanes)
        {
            Vector512<double> change = WidenLanes(after[i..]) - WidenLanes(before[i..]);
            totals += change * change;
        }

        double total = 0;
        for (int lane = 0; lane < ChangeLanes; lane++)
        {
            total += totals[lane];
        }

        for (; i < before.Length; i++)
        {
            double change = (double)after[i] - before[i];
            total += change * change;
        }

        return total;
    }

    private static Vector512<double> WidenLanes(ReadOnlySpan<float> values)
    {
        (Vector256<double> low, Vector256<double> high) = Vector256.Widen(Vector256.Create(values[..ChangeLanes]));
        return Vector512.Create(low, high);
    }
}
