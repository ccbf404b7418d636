using System.Runtime.Intrinsics;

namespace FedActors.Core.Vectors;

/// <summary>Accumulates float32 vectors in float64.</summary>
internal static class Widened
{
    private const int Lanes = 8;

    /// <summary>
    /// Computes total += factor * x, element by element. On every machine, the product is rounded before it is added.
    /// </summary>
    public static void AddScaled(ReadOnlySpan<float> x, double factor, Span<double> total)
    {
        Invariant.Require(x.Length == total.Length);
        ref float source = ref MemoryMarshal.GetReference(x);
        ref double target = ref MemoryMarshal.GetReference(total);
        Vector256<double> factors = Vector256.Create(factor);
        int i = 0;
        for (; i <= x.Length - Lanes; i += Lanes)
        {
            nuint low = (nuint)i, high = low + 4;
            (Vector256<double> first, Vector256<double> second) = Vector256.Widen(Vector256.LoadUnsafe(ref source, low));
            (Vector256.LoadUnsafe(ref target, low) + (first * factors)).StoreUnsafe(ref target, low);
            (Vector256.LoadUnsafe(ref target, high) + (second * factors)).StoreUnsafe(ref target, high);
        }

        for (; i < x.Length; i++)
        {
            total[i] += x[i] * factor;
        }
    }

    /// <summary>
    /// Returns the sum of (x - y)^2 in a fixed order: element i is added to accumulator i mod 8, and the accumulators are then
    /// added in order.
    /// </summary>
    public static double SquaredDistance(ReadOnlySpan<float> x, ReadOnlySpan<double> y)
    {
        Invariant.Require(x.Length == y.Length);
        ref float left = ref MemoryMarshal.GetReference(x);
        ref double right = ref MemoryMarshal.GetReference(y);
        Vector256<double> a = default, b = default;
        int i = 0;
        for (; i <= x.Length - Lanes; i += Lanes)
        {
            nuint low = (nuint)i;
            (Vector256<double> first, Vector256<double> second) = Vector256.Widen(Vector256.LoadUnsafe(ref left, low));
            first -= Vector256.LoadUnsafe(ref right, low);
            second -= Vector256.LoadUnsafe(ref right, low + 4);
            a += first * first;
            b += second * second;
        }

        double total = 0;
        for (int lane = 0; lane < Lanes; lane++)
        {
            total += lane < 4 ? a[lane] : b[lane - 4];
        }

        for (; i < x.Length; i++)
        {
            double difference = x[i] - y[i];
            total += difference * difference;
        }

        return total;
    }
}
