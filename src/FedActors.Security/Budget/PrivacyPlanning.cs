namespace FedActors.Core.Privacy;

/// <summary>Derives accountant and noise from a run's <see cref="ClientPrivacy"/>.</summary>
public static class PrivacyPlanning
{
    public static PrivacyEvent.SampledGaussian Releases(this ClientPrivacy privacy, int cohort, long rounds) =>
        new(privacy.NoiseMultiplier, privacy.AccountedRate(cohort), rounds);

    public static IPrivacyAccountant CreateAccountant(this ClientPrivacy privacy) =>
        privacy.Accountant == AccountantKind.Rdp ? new RdpAccountant() : new PldAccountant();

    /// <summary>
    /// The same options with the least noise that keeps <see cref="ClientPrivacy.EpsilonMax"/> over so many rounds.
    /// </summary>
    /// <exception cref="ArgumentException">No noise is enough.</exception>
    public static ClientPrivacy Calibrated(this ClientPrivacy privacy, int cohort, long rounds) => privacy with
    {
        NoiseMultiplier = NoiseCalibration.NoiseMultiplier(
            privacy.CreateAccountant(),
            multiplier => [(privacy with { NoiseMultiplier = multiplier }).Releases(cohort, rounds)],
            privacy.EpsilonMax,
            privacy.Delta),
    };

    /// <summary>The multiplier of the noise on the sum. It is above the run's if the count takes a part of the budget.</summary>
    /// <remarks>z_delta = (z^-2 - (2 sigma_b)^-2)^(-1/2), Andrew et al. 2021, theorem 1.</remarks>
    public static double SumMultiplier(this ClientPrivacy privacy, int cohort) => privacy.AdaptiveClip.Enabled
        ? AdaptiveClip.SumNoiseMultiplier(privacy.NoiseMultiplier, privacy.CountNoise(cohort))
        : privacy.NoiseMultiplier;

    public static RoundPrivacy ForRound(this ClientPrivacy privacy, double clipNorm, int cohort) => new(
        privacy.Mechanism, clipNorm, privacy.SumMultiplier(cohort),
        privacy.AdaptiveClip.Enabled ? privacy.CountNoise(cohort) : null,
        cohort, privacy.Noise);
}
