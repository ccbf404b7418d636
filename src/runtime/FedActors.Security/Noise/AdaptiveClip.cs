namespace FedActors.Security.Noise;

/// <summary>Adapts the clip bound towards a quantile of the update norms, using a noisy count of the unclipped updates.</summary>
/// <remarks>
/// G. Andrew, O. Thakkar, B. McMahan, S. Ramaswamy, "Differentially private learning with adaptive clipping", NeurIPS 2021,
/// Algorithm 1. Each update's indicator bit is 1 if the update was not clipped, so the bound decreases when too many updates
/// are within it. A round's noise is scaled by the bound used in that round, never by the next bound.
/// </remarks>
internal static class AdaptiveClip
{
    private const double ClipMin = 1e-6, ClipMax = 1e6;

    /// <summary>
    /// The next round's bound: b = (sum (b_i - 1/2) + N(0, sigma_b^2)) / m + 1/2, C' = C exp(-eta (b - gamma)).
    /// </summary>
    /// <param name="noisyBits">The noisy sum of +1/2 for each update within the bound and -1/2 for each other update.</param>
    /// <param name="cohort">m, the expected number of updates; a fixed value.</param>
    public static double Next(AdaptiveClipOptions options, double clip, double noisyBits, double cohort)
    {
        double share = Math.Clamp((noisyBits / cohort) + 0.5, 0, 1);
        return Math.Clamp(clip * Math.Exp(-options.LearningRate * (share - options.Quantile)), ClipMin, ClipMax);
    }

    /// <summary>
    /// Returns the noise multiplier to use for the sum, such that the sum and the count together have the privacy cost of one
    /// release at <paramref name="noiseMultiplier"/>.
    /// </summary>
    /// <param name="countStddev">
    /// sigma_b, the standard deviation of the noise on the count. It must exceed z / 2, or the count alone uses the whole
    /// budget.
    /// </param>
    public static double SumNoiseMultiplier(double noiseMultiplier, double countStddev) =>
        1 / Math.Sqrt((1 / (noiseMultiplier * noiseMultiplier)) - (1 / (4 * countStddev * countStddev)));
}
