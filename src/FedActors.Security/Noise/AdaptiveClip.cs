namespace FedActors.Security.Noise;

/// <summary>
/// Moves the clip bound to a quantile of the updates' norms, from a noisy count of those that were not clipped.
/// </summary>
/// <remarks>
/// G. Andrew, O. Thakkar, B. McMahan, S. Ramaswamy, "Differentially private learning with adaptive clipping", NeurIPS 2021,
/// Algorithm 1. A bit is 1 where an update was NOT clipped, so that the bound falls when too many fit. The noise of a round is
/// made with the bound that the round's updates were clipped to, never with the next one.
/// </remarks>
internal static class AdaptiveClip
{
    private const double ClipMin = 1e-6, ClipMax = 1e6;

    /// <summary>
    /// The next round's bound: b = (sum (b_i - 1/2) + N(0, sigma_b^2)) / m + 1/2, C' = C exp(-eta (b - gamma)).
    /// </summary>
    /// <param name="noisyBits">
    /// The noisy sum of a half for each update within the bound and of minus a half for each other.
    /// </param>
    /// <param name="cohort">m, fixed: the expected number of updates.</param>
    public static double Next(AdaptiveClipOptions options, double clip, double noisyBits, double cohort)
    {
        double share = Math.Clamp((noisyBits / cohort) + 0.5, 0, 1);
        return Math.Clamp(clip * Math.Exp(-options.LearningRate * (share - options.Quantile)), ClipMin, ClipMax);
    }

    /// <summary>
    /// The noise multiplier left for the sum, so that sum and count together cost what <paramref name="noiseMultiplier"/> alone
    /// would.
    /// </summary>
    /// <param name="countStddev">
    /// sigma_b of the noise on the sum of bits; above z / 2, else the count alone spends everything.
    /// </param>
    public static double SumNoiseMultiplier(double noiseMultiplier, double countStddev) =>
        1 / Math.Sqrt((1 / (noiseMultiplier * noiseMultiplier)) - (1 / (4 * countStddev * countStddev)));
}
