namespace FedActors.Security.Noise;

/// <summary>
/// How wide each client's share of distributed noise is, in units of the ring, so that the fewest honest survivors together reach
/// the whole. Whoever colludes with the aggregator knows its own share and can take it out again.
/// </summary>
internal static class NoiseShare
{
    /// <summary>An update within the clip bound adds half of so many units to the count, another takes as many away.</summary>
    public const int CountUnits = 1 << 10;

    /// <summary>The standard deviation of a client's noise on each element of its update.</summary>
    /// <param name="exponent">s: one unit of the ring is 2^-s.</param>
    public static long OfUpdate(RoundPrivacy privacy, int exponent, int dimension, int honest) =>
        Share(
            privacy.Noise, privacy.SumMultiplier, SumNoise.Sensitivity(privacy.ClipNorm, exponent, dimension), dimension, honest);

    /// <summary>The standard deviation of a client's noise on its part of the count; null if the clip bound stays.</summary>
    public static long? OfCount(RoundPrivacy privacy, int honest) =>
        privacy.CountNoise is not { } stddev ? null : Share(privacy.Noise, 2 * stddev, CountUnits / 2, dimension: 1, honest);

    /// <summary>
    /// The noise multiplier of a sum, and of the count beside it, over the fewest honest survivors, where each adds what this
    /// task asks.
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

    /// <summary>Draws a client's noise; it is added to its vector before that is hidden.</summary>
    /// <param name="secrets">The operating system's in real runs.</param>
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
