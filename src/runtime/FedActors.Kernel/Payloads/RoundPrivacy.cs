namespace FedActors.Core.Privacy;

/// <summary>The differential privacy parameters in a round's plan.</summary>
/// <param name="ClipNorm">The clip bound C: the maximum norm of an update in the sum.</param>
/// <param name="SumMultiplier">The standard deviation of the noise on the sum, divided by the clip bound C.</param>
/// <param name="CountNoise">
/// The standard deviation of the noise on the count of unclipped updates; null if the clip bound is fixed.
/// </param>
/// <param name="Denominator">
/// The divisor of the noisy sum: the expected cohort size, regardless of how many updates arrived.
/// </param>
internal sealed record RoundPrivacy(
    PrivacyMechanism Mechanism, double ClipNorm, double SumMultiplier, double? CountNoise, double Denominator, NoiseKind Noise = NoiseKind.DiscreteGaussian);

/// <summary>Specifies which party adds the noise for client-level differential privacy.</summary>
internal enum PrivacyMechanism
{
    None,

    /// <summary>The aggregator adds noise to the exact sum, and is trusted with the individual updates.</summary>
    Central,

    /// <summary>
    /// Every site adds a share of the noise under secure aggregation, so the aggregator sees only sums that already contain all
    /// the noise.
    /// </summary>
    Distributed,
}

/// <summary>The discrete distribution from which the noise on sums is drawn.</summary>
internal enum NoiseKind
{
    DiscreteGaussian,

    /// <summary>
    /// The difference of two Poisson variables. A sum of Skellam shares is again Skellam-distributed, however small the
    /// variance.
    /// </summary>
    Skellam,
}

/// <summary>
/// The privacy cost of a committed round. The cost is part of the round's record, so every released model has a recorded cost.
/// </summary>
/// <param name="LedgerVersion">The version of the ledger entry that was written before the noise was drawn.</param>
/// <param name="Epsilon">The population's total epsilon after this round, at <paramref name="Delta"/>.</param>
/// <param name="SamplingRate">The sampling rate q used for privacy accounting.</param>
/// <param name="ClipNorm">The clip bound C of this round.</param>
/// <param name="NextClipNorm">The clip bound C of the next round.</param>
internal sealed record PrivacyCharge(
    PrivacyMechanism Mechanism,
    string Population,
    long LedgerVersion,
    double Epsilon,
    double Delta,
    AccountantKind Accountant,
    double NoiseMultiplier,
    double SamplingRate,
    double ClipNorm,
    double NextClipNorm);
