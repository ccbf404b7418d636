using System.Numerics;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Histograms;

/// <summary>
/// Computes each row's gradient and Hessian and rounds them to integers, so that sums do not depend on how the rows are
/// partitioned. Only IEEE 754 basic operations are used, so the results are bit-identical on every processor.
/// </summary>
internal static class Gradients
{
    /// <summary>Arrays are padded to a multiple of this length, which is a multiple of every SIMD vector width.</summary>
    public const int Padding = 16;

    /// <param name="labels">Each row's label: a numeric value or a class index.</param>
    /// <param name="weights">Each row's weight divided by the gradient unit.</param>
    /// <param name="pairs">
    /// Receives one 64-bit word per output and row, with the Hessian in the high 32 bits and the gradient in the low 32 bits.
    /// </param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Compute(TreeObjective objective, float[][] margins, float[] labels, float[] weights, ulong[][] pairs)
    {
        Span<Vector<float>> shares = stackalloc Vector<float>[margins.Length];
        for (int row = 0; row < labels.Length; row += Vector<float>.Count)
        {
            Vector<float> label = new(labels, row), weight = new(weights, row), margin = new(margins[0], row);
            if (objective == TreeObjective.SquaredError)
            {
                Store((margin - label) * weight, new Vector<float>(1 << BoostSetup.HessianBits), pairs[0], row);
            }
            else if (objective == TreeObjective.Poisson)
            {
                // The true Hessian is the mean alone. Adding the label bounds each step, however far the mean is below it.
                Vector<float> mean = Exp(margin);
                Store((mean - label) * weight, (mean + label) * weight * 0.5f, pairs[0], row);
            }
            else if (objective == TreeObjective.Logistic)
            {
                Vector<float> p = Vector<float>.One / (Vector<float>.One + Exp(-margin));
                Store((p - label) * weight, p * (Vector<float>.One - p) * weight, pairs[0], row);
            }
            else
            {
                Vector<float> sum = Exponentials(margins, row, shares);
                for (int output = 0; output < shares.Length; output++)
                {
                    Vector<float> p = shares[output] / sum;
                    Vector<float> isClass = Vector<float>.One & Vector.Equals<float>(label, new Vector<float>(output));
                    Store((p - isClass) * weight, (p + p) * (Vector<float>.One - p) * weight, pairs[output], row);
                }
            }
        }
    }

    /// <summary>The exponential function, within about one unit in the last place for arguments from -80 to 80.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static Vector<float> Exp(Vector<float> x)
    {
        // exp(x) = 2^n exp(r), where r = x - n ln 2. The constant ln 2 is split into two parts, so that the product with the
        // first part is exact.
        x = Vector.ClampNative(x, new Vector<float>(-80), new Vector<float>(80));
        Vector<float> n = Vector.Round(x * 1.44269504f), r = x - (n * 0.693145752f) - (n * 1.42860677e-6f);
        Vector<float> series = (r * (1f / 5040)) + new Vector<float>(1f / 720);
        series = (series * r) + new Vector<float>(1f / 120);
        series = (series * r) + new Vector<float>(1f / 24);
        series = (series * r) + new Vector<float>(1f / 6);
        series = (series * r) + new Vector<float>(0.5f);
        series = (series * r * r) + r + Vector<float>.One;
        return Vector.AsVectorSingle(Vector.AsVectorInt32(series) + (Vector.ConvertToInt32Native(n) << 23));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector<float> Exponentials(float[][] margins, int row, Span<Vector<float>> shares)
    {
        Vector<float> max = new(margins[0], row), sum = Vector<float>.Zero;
        for (int output = 1; output < shares.Length; output++)
        {
            max = Vector.MaxNative(max, new Vector<float>(margins[output], row));
        }

        for (int output = 0; output < shares.Length; output++)
        {
            sum += shares[output] = Exp(new Vector<float>(margins[output], row) - max);
        }

        return sum;
    }

    // Clamping keeps the values within the bounds that prevent overflow. Each fixed-point Hessian is at least 1, so a bin's
    // Hessian sum is 0 only if the bin is empty.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Store(Vector<float> gradient, Vector<float> hessian, ulong[] pairs, int row)
    {
        Vector<float> bound = new(1 << BoostSetup.GradientBits), hessianMax = new(1 << BoostSetup.HessianBits);
        Vector.Widen(Integers(Vector.ClampNative(gradient, -bound, bound)), out Vector<ulong> g0, out Vector<ulong> g1);
        Vector.Widen(Integers(Vector.ClampNative(hessian, Vector<float>.One, hessianMax)), out Vector<ulong> h0, out Vector<ulong> h1);
        (g0 | (h0 << 32)).CopyTo(pairs, row);
        (g1 | (h1 << 32)).CopyTo(pairs, row + Vector<ulong>.Count);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector<uint> Integers(Vector<float> values) => Vector.AsVectorUInt32(Vector.ConvertToInt32Native(Vector.Round(values)));
}
