namespace FedActors.Security.Noise;

/// <summary>
/// Noise for the exact sum, drawn as integers in the units of its ring: no float is ever rounded in a way that tells what lies
/// under the noise.
/// </summary>
/// <remarks>
/// I. Mironov, "On significance of the least significant bits for differential privacy", CCS 2012; C. Canonne, G. Kamath, T.
/// Steinke, "The discrete Gaussian for differential privacy", NeurIPS 2020: discrete noise of a standard deviation obeys the
/// bound of continuous noise.
/// </remarks>
internal static class SumNoise
{
    // The noise is about 2^22 units wide: fine against its own size, and within what the exact sampler draws.
    private const int NoiseBits = 22;

    /// <summary>The scale of a private round's sum: no finer than the noise has use for.</summary>
    public static FixedPointScale ScaleFor(RoundPrivacy privacy, FixedPointScale finest) =>
        finest.CoarsenedTo(NoiseBits - Math.ILogB(privacy.ClipNorm * privacy.SumMultiplier));

    /// <summary>
    /// The standard deviation of a sum's noise, in units of its ring: the multiplier times how much one site can move the sum,
    /// its rounding to the ring included.
    /// </summary>
    public static long StandardDeviation(RoundPrivacy privacy, FixedPointScale scale, int dimension) =>
        (long)Math.Ceiling(privacy.SumMultiplier * Sensitivity(privacy.ClipNorm, scale.Exponent, dimension));

    /// <summary>How far one client can move a sum of the ring, its rounding to the ring included.</summary>
    internal static double Sensitivity(double clipNorm, int exponent, int dimension) =>
        Math.ScaleB(clipNorm * (1 + ClipTolerance), exponent) + (Math.Sqrt(dimension) / 2);

    /// <summary>
    /// An update longer than the clip bound by more than this share of it is refused; the sensitivity has room for it.
    /// </summary>
    public const double ClipTolerance = 1e-6;

    public static void AddTo(ModelSum sum, RoundPrivacy privacy, ISecretRandomness secrets) =>
        sum.AddNoise(
            ring => DiscreteGaussian.ForStddev(StandardDeviation(privacy, sum.Scale, sum.Dimension), secrets).AddTo(ring));

    /// <summary>The clip bound of the next round, from a count to which the aggregator adds the noise.</summary>
    /// <param name="within">How many updates in the sum were within the bound.</param>
    /// <remarks>The count is taken in halves and in units of 2^-16, so that its noise is an integer too.</remarks>
    public static double NextClipNorm(
        RoundPrivacy privacy, AdaptiveClipOptions options, int within, int counted, ISecretRandomness secrets)
    {
        const int Units = 1 << 16;
        Span<long> count = [((2L * within) - counted) * (Units / 2)];
        DiscreteGaussian.ForStddev(Math.Ceiling(privacy.CountNoise!.Value * Units), secrets).AddTo(count);
        return AdaptiveClip.Next(options, privacy.ClipNorm, (double)count[0] / Units, privacy.Denominator);
    }
}
