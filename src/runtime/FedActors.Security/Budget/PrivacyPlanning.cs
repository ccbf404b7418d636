namespace FedActors.Core.Privacy;

/// <summary>Derives the accountant and the noise level from a run's <see cref="ClientPrivacy"/>.</summary>
internal static class PrivacyPlanning
{
    public static PrivacyEvent.SampledGaussian Releases(this ClientPrivacy privacy, int cohort, long rounds) =>
        new(privacy.NoiseMultiplier, privacy.AccountedRate(cohort), rounds);

    public static IPrivacyAccountant CreateAccountant(this ClientPrivacy privacy) =>
        privacy.Accountant == AccountantKind.Rdp ? new RdpAccountant() : new PldAccountant();

    /// <summary>
    /// Returns a copy with the smallest noise multiplier that stays within <see cref="ClientPrivacy.EpsilonMax"/> over the
    /// given number of rounds.
    /// </summary>
    /// <exception cref="ArgumentException">No noise multiplier is large enough.</exception>
    public static ClientPrivacy Calibrated(this ClientPrivacy privacy, int cohort, long rounds) => privacy with
    {
        NoiseMultiplier = NoiseCalibration.NoiseMultiplier(
            privacy.CreateAccountant(),
            multiplier => [(privacy with { NoiseMultiplier = multiplier }).Releases(cohort, rounds)],
            privacy.EpsilonMax,
            privacy.Delta),
    };

    /// <summary>Whether the noise multiplier is that of <see cref="Calibrated"/>. Finding out needs no calibration.</summary>
    internal static bool IsCalibrated(this ClientPrivacy privacy, int cohort, long rounds)
    {
        bool IsEnough(double multiplier) => privacy.EpsilonMax >= privacy.CreateAccountant()
            .Epsilon([(privacy with { NoiseMultiplier = multiplier }).Releases(cohort, rounds)], privacy.Delta);
        return IsEnough(privacy.NoiseMultiplier) && !IsEnough(privacy.NoiseMultiplier / (1 + (2 * NoiseCalibration.Precision)));
    }

    /// <summary>
    /// Returns the noise multiplier for the sum of updates. It exceeds the run's multiplier if adaptive clipping spends part of
    /// the budget on counting unclipped updates.
    /// </summary>
    /// <remarks>z_delta = (z^-2 - (2 sigma_b)^-2)^(-1/2), Andrew et al. 2021, theorem 1.</remarks>
    public static double SumMultiplier(this ClientPrivacy privacy, int cohort) => privacy.AdaptiveClip.Enabled
        ? AdaptiveClip.SumNoiseMultiplier(privacy.NoiseMultiplier, privacy.CountNoise(cohort))
        : privacy.NoiseMultiplier;

    public static RoundPrivacy ForRound(this ClientPrivacy privacy, double clipNorm, int cohort) => new(
        privacy.Mechanism, clipNorm, SumMultiplier(privacy, cohort),
        privacy.AdaptiveClip.Enabled ? privacy.CountNoise(cohort) : null,
        cohort, privacy.Noise);
}
