namespace FedActors.Security.Noise;

/// <summary>
/// Adds integer noise to the exact sum in ring units, so that floating-point rounding cannot leak the underlying value.
/// </summary>
/// <remarks>
/// I. Mironov, "On significance of the least significant bits for differential privacy", CCS 2012. Discrete Gaussian noise
/// satisfies the bound of continuous noise with the same standard deviation: C. Canonne, G. Kamath, T. Steinke, "The discrete
/// Gaussian for differential privacy", NeurIPS 2020.
/// </remarks>
internal static class SumNoise
{
    // The scale is chosen so that the noise's standard deviation is about 2^22 ring units, which makes rounding negligible and
    // is within the exact sampler's range.
    private const int NoiseBits = 22;

    /// <summary>
    /// Returns the fixed-point scale of a differentially private round's sum, coarsened to match the magnitude of the noise.
    /// </summary>
    public static FixedPointScale ScaleFor(RoundPrivacy privacy, FixedPointScale finest) =>
        finest.CoarsenedTo(NoiseBits - Math.ILogB(privacy.ClipNorm * privacy.SumMultiplier));

    /// <summary>
    /// Returns the standard deviation of the sum's noise in ring units: the multiplier times the sensitivity, including
    /// rounding to the ring.
    /// </summary>
    public static long StandardDeviation(RoundPrivacy privacy, FixedPointScale scale, int dimension) =>
        (long)Math.Ceiling(privacy.SumMultiplier * Sensitivity(privacy.ClipNorm, scale.Exponent, dimension));

    /// <summary>Returns the L2 sensitivity of the sum in ring units, including the error of rounding to the ring.</summary>
    internal static double Sensitivity(double clipNorm, int exponent, int dimension) =>
        Math.ScaleB(clipNorm * (1 + ClipTolerance), exponent) + (Math.Sqrt(dimension) / 2);

    /// <summary>
    /// An update whose norm exceeds the clip bound by more than this fraction is rejected. The sensitivity includes this
    /// tolerance.
    /// </summary>
    public const double ClipTolerance = 1e-6;

    public static void AddTo(ModelSum sum, RoundPrivacy privacy, ISecretRandomness secrets) =>
        sum.AddNoise(
            ring => DiscreteGaussian.ForStddev(StandardDeviation(privacy, sum.Scale, sum.Dimension), secrets).AddTo(ring));

    /// <summary>
    /// Computes the next round's clip bound from the number of unclipped updates, to which the aggregator adds noise.
    /// </summary>
    /// <param name="within">The number of updates in the sum that were within the bound.</param>
    /// <remarks>Each update counts +1/2 or -1/2 in units of 2^-16, so that the noise on the count is also an integer.</remarks>
    public static double NextClipNorm(
        RoundPrivacy privacy, AdaptiveClipOptions options, int within, int counted, ISecretRandomness secrets)
    {
        const int Units = 1 << 16;
        Span<long> count = [((2L * within) - counted) * (Units / 2)];
        DiscreteGaussian.ForStddev(Math.Ceiling(privacy.CountNoise!.Value * Units), secrets).AddTo(count);
        return AdaptiveClip.Next(options, privacy.ClipNorm, (double)count[0] / Units, privacy.Denominator);
    }
}
