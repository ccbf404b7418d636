namespace FedActors.Security.Accounting;

/// <summary>A group of identical releases of the sampled Gaussian mechanism.</summary>
internal readonly record struct SampledReleases(double Noise, double Rate, long Count)
{
    /// <summary>The lower truncation limit of the mechanism's output, in standard deviations of the noise.</summary>
    public double From { get; private init; } = double.NegativeInfinity;

    /// <summary>The upper truncation limit of the mechanism's output, in standard deviations of the noise.</summary>
    public double To { get; private init; } = double.PositiveInfinity;

    /// <summary>The approximate standard deviation of one release's privacy loss, used to choose the grid spacing.</summary>
    public double LossStddev => Rate == 1 ? 1 / Noise : Rate * Math.Sqrt(Stable.ExpMinusOne(Math.Min(40, 1 / (Noise * Noise))));

    /// <summary>
    /// Returns a copy with truncated tails. At most <paramref name="tail"/> of the probability mass is removed from each tail.
    /// </summary>
    public SampledReleases Within(double tail) => this with
    {
        From = -NormalTail.Quantile(tail),
        To = Math.Max(NormalTail.Quantile(tail), (1 / Noise) + NormalTail.Quantile(Math.Min(0.5, tail / Rate))),
    };

    /// <summary>log E[exp(tilt * loss)] of all these releases together.</summary>
    public double LogMoment(LossDirection direction, double tilt) =>
        Count * SampledGaussianDivergence.LogMoment(direction == LossDirection.Remove ? tilt + 1 : -tilt, Noise, Rate, From, To);

    /// <summary>
    /// Groups events by noise multiplier and sampling rate. Releases without sampling are merged exactly into one release with
    /// the equivalent noise.
    /// </summary>
    /// <exception cref="NotSupportedException">An event is not a sampled Gaussian release.</exception>
    public static IReadOnlyList<SampledReleases> Of(IReadOnlyList<PrivacyEvent> events)
    {
        if (events.FirstOrDefault(happened => happened is not PrivacyEvent.SampledGaussian) is { } other)
        {
            throw new NotSupportedException(
                $"The pld accountant does not support {other.GetType().Name}, only SampledGaussian. The rdp accountant supports "
                + "every kind of event.");
        }

        SampledReleases[] all = [.. events.Cast<PrivacyEvent.SampledGaussian>().Where(g => g.Count > 0 && g.SamplingRate > 0)
            .GroupBy(g => (g.NoiseMultiplier, g.SamplingRate))
            .Select(group => new SampledReleases(group.Key.NoiseMultiplier, group.Key.SamplingRate, group.Sum(g => g.Count)))];
        double precision =
            all.Where(release => release.Rate == 1).Sum(release => release.Count / (release.Noise * release.Noise));
        SampledReleases[] whole = precision > 0 ? [new SampledReleases(1 / Math.Sqrt(precision), 1, 1)] : [];
        return [.. whole, .. all.Where(release => release.Rate < 1)];
    }
}
