namespace FedActors.Core.Privacy;

/// <summary>What a round's sum owes to privacy; part of its plan.</summary>
/// <param name="ClipNorm">C: no update in the sum is longer.</param>
/// <param name="SumMultiplier">The standard deviation of the sum's noise over C.</param>
/// <param name="CountNoise">The standard deviation of the noise on the count of unclipped updates; null where the clip bound stays.</param>
/// <param name="Denominator">What the noisy sum is divided by: the expected cohort, whoever came.</param>
public sealed record RoundPrivacy(
    PrivacyMechanism Mechanism, double ClipNorm, double SumMultiplier, double? CountNoise, double Denominator, NoiseKind Noise = NoiseKind.DiscreteGaussian);

/// <summary>Who adds the noise of client-level differential privacy.</summary>
public enum PrivacyMechanism
{
    None,

    /// <summary>The aggregator, to the exact sum: it is trusted with the updates themselves.</summary>
    Central,

    /// <summary>Every centre adds a share under secure aggregation: only sums with all their noise are ever seen.</summary>
    Distributed,
}

/// <summary>Which whole numbers the noise on sums is made of.</summary>
public enum NoiseKind
{
    DiscreteGaussian,

    /// <summary>Differences of two Poisson numbers: sums of shares of it are such noise again, however narrow it is.</summary>
    Skellam,
}

/// <summary>What a committed round cost, in its record: no model is released without it.</summary>
/// <param name="LedgerVersion">The ledger's entry that was written before the noise was drawn.</param>
/// <param name="Epsilon">What the population has spent after this round, at <paramref name="Delta"/>.</param>
/// <param name="SamplingRate">q as it is accounted.</param>
/// <param name="ClipNorm">C of this round.</param>
/// <param name="NextClipNorm">C of the next round.</param>
public sealed record PrivacyCharge(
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
