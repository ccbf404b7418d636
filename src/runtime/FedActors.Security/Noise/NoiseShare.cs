namespace FedActors.Security.Noise;

/// <summary>
/// Computes each client's share of the distributed noise in ring (fixed-point) units, such that the minimum number of honest
/// survivors together add the full noise. Colluders do not count, because they can subtract their own shares.
/// </summary>
internal static class NoiseShare
{
    /// <summary>
    /// The fixed-point scale for counting unclipped updates. An update within the clip bound adds half this value to the count,
    /// and any other update subtracts half.
    /// </summary>
    public const int CountUnits = 1 << 10;

    /// <summary>The standard deviation of a client's noise on each element of its update.</summary>
    /// <param name="exponent">The scale exponent s: one ring unit is 2^-s.</param>
    public static long OfUpdate(RoundPrivacy privacy, int exponent, int dimension, int honest) =>
        Share(
            privacy.Noise, privacy.SumMultiplier, SumNoise.Sensitivity(privacy.ClipNorm, exponent, dimension), dimension, honest);

    /// <summary>
    /// Returns the standard deviation of a client's noise on the count of unclipped updates, or null if the clip bound is
    /// fixed.
    /// </summary>
    public static long? OfCount(RoundPrivacy privacy, int honest) =>
        privacy.CountNoise is not { } stddev ? null : Share(privacy.Noise, 2 * stddev, CountUnits / 2, dimension: 1, honest);

    /// <summary>
    /// Returns the combined noise multiplier of the sum and the count of unclipped updates, assuming that only the minimum
    /// number of honest survivors add the task's noise.
    /// </summary>
    public static double Multiplier(MaskedTask task, double clipNorm)
    {
        SecAggSetting setting = task.Setting;
        double honest = Math.Max(1, setting.SurvivorsMin - setting.ColludersMax);
        double sensitivity = SumNoise.Sensitivity(clipNorm, setting.Encoding.Exponent, setting.Dimension);
        double whole = Multiplier(task.Noise, task.NoiseDeviation!.Value, sensitivity, setting.Dimension, honest);
        double ofCount = task.CountDeviation is { } deviation
            ? Multiplier(task.Noise, deviation, CountUnits / 2, dimension: 1, honest)
            : double.PositiveInfinity;
        return 1 / Math.Sqrt((1 / (whole * whole)) + (1 / (ofCount * ofCount)));
    }

    /// <summary>Creates the sampler for the noise that a client adds to its vector before masking it.</summary>
    /// <param name="secrets">The random source. Real runs use the operating system's generator.</param>
    public static RingNoise Draw(NoiseKind kind, long deviation, ISecretRandomness secrets) => kind == NoiseKind.Skellam
        ? new Skellam((double)deviation * deviation, secrets).AddTo
        : DiscreteGaussian.ForStddev(deviation, secrets).AddTo;

    private static double Multiplier(NoiseKind kind, long deviation, double sensitivity, int dimension, double honest)
    {
        double variance = (double)deviation * deviation * honest;
        return kind == NoiseKind.Skellam
            ? SkellamBounds.Multiplier(variance, Math.Sqrt(dimension) * sensitivity, sensitivity)
            : Math.Sqrt(variance) / sensitivity;
    }

    private static long Share(NoiseKind kind, double multiplier, double sensitivity, int dimension, int honest)
    {
        double whole = kind == NoiseKind.Skellam
            ? Math.Sqrt(SkellamBounds.Variance(multiplier, Math.Sqrt(dimension) * sensitivity, sensitivity))
            : multiplier * sensitivity;
        return (long)Math.Ceiling(whole / Math.Sqrt(honest));
    }
}
