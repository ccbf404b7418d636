using System.Runtime.Intrinsics;

namespace FedActors.Learning.Privacy;

/// <summary>
/// Converts each step's clipped gradient into the difference of two consecutive noisy prefix sums. An optimiser that adds up
/// these differences therefore tracks the noisy prefix sums, whose noise grows with the logarithm of the step count instead of
/// its square root.
/// </summary>
/// <remarks>
/// P. Kairouz et al., "Practical and private (deep) learning without sampling or shuffling", ICML 2021, algorithm 1 (DP-FTRL),
/// using <see cref="TreeNoise"/> with its efficient estimator. As in <see cref="LatticeNoise"/>, sums are rounded to a grid
/// after the noise is added, so momentum and Adam see only rounded noisy sums. A restart begins a new tree at zero, and earlier
/// sums keep their noise. Memory use is two float64 vectors, plus up to two per tree level. Each segment of the vector has its
/// own tree and completes a step while it is in the L2 cache.
/// </remarks>
internal sealed class TreeGradient
{
    private const int GridBits = 14, DoubleBits = 50, StretchLength = 4096;

    private readonly TreeNoise[] _trees;
    private readonly long _restartSteps;
    private readonly double[] _sum, _before, _noise = new double[StretchLength];
    private readonly double _rounder;

    /// <param name="deviation">The standard deviation of each tree node's noise; positive.</param>
    /// <param name="sumMax">An upper bound on any coordinate of a gradient sum before noise is added.</param>
    public TreeGradient(SecretBits secrets, int length, double deviation, double sumMax, long restartSteps)
    {
        var noise = new LatticeNoise(secrets, deviation, sumMax);
        _trees = [.. Enumerable.Range(0, (length + StretchLength - 1) / StretchLength)
            .Select(i => new TreeNoise(Math.Min(StretchLength, length - (i * StretchLength)), isEfficient: true, noise.Fill))];
        _restartSteps = restartSteps;
        _sum = new double[length];
        _before = new double[length];
        _rounder = Math.ScaleB(1.5, Math.Max(Math.ILogB(deviation) - GridBits, Math.ILogB(sumMax + (64 * deviation)) + 1 - DoubleBits) + 52);
    }

    /// <summary>Replaces the gradient with the noisy sum after this step minus the noisy sum before it.</summary>
    /// <param name="gradient">The scaled sum of one step's clipped gradients, float32[length].</param>
    public void Protect(Span<float> gradient)
    {
        if (_restartSteps > 0 && _trees[0].Steps == _restartSteps)
        {
            Array.ForEach(_trees, tree => tree.Restart());
            Array.Clear(_sum);
            Array.Clear(_before);
        }

        for (int start = 0; start < gradient.Length; start += StretchLength)
        {
            int length = Math.Min(StretchLength, gradient.Length - start);
            Span<double> noise = _noise.AsSpan(0, length);
            _trees[start / StretchLength].Next(noise);
            Protect(gradient.Slice(start, length), noise, _sum.AsSpan(start, length), _before.AsSpan(start, length));
        }
    }

    private void Protect(Span<float> gradient, Span<double> noise, Span<double> sum, Span<double> before)
    {
        for (int i = 0; i < gradient.Length; i += Vector256<float>.Count)
        {
            (Vector256<double> low, Vector256<double> high) = Vector256.Widen(Vector256.Create<float>(gradient[i..]));
            int middle = i + Vector256<double>.Count;
            Vector256.Narrow(Difference(low, noise[i..], sum[i..], before[i..]), Difference(high, noise[middle..], sum[middle..], before[middle..]))
                .CopyTo(gradient[i..]);
        }
    }

    private Vector256<double> Difference(Vector256<double> gradient, Span<double> noise, Span<double> sum, Span<double> before)
    {
        Vector256<double> exact = Vector256.Create<double>(sum) + gradient, rounder = Vector256.Create(_rounder);
        Vector256<double> rounded = Vector256.Create<double>(noise) + exact + rounder - rounder, difference = rounded - Vector256.Create<double>(before);
        exact.CopyTo(sum);
        rounded.CopyTo(before);
        return difference;
    }
}
