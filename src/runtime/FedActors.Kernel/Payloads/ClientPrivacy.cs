namespace FedActors.Core.Privacy;

/// <summary>
/// The settings for client-level differential privacy, which guarantees that adding or removing one site barely changes the
/// distribution of the resulting models. Every update is clipped and counted once, and the noise hides whether any given update
/// was included.
/// </summary>
/// <remarks>B. McMahan, D. Ramage, K. Talwar, L. Zhang, "Learning differentially private recurrent language models", ICLR 2018.</remarks>
internal sealed record ClientPrivacy
{
    /// <summary>
    /// With more noise on each parameter of the mean update, in clipping norms, even a small model hardly learns.
    /// </summary>
    internal const double UsefulNoiseMax = 0.25;

    public PrivacyMechanism Mechanism { get; init; } = PrivacyMechanism.Central;

    public NoiseKind Noise { get; init; }

    /// <summary>
    /// The name of the population (the set of sites) in the privacy ledger. Runs on the same sites' data share a privacy
    /// budget.
    /// </summary>
    public string Population { get; init; } = "default";

    /// <summary>
    /// The number of sites in the population, n. Each site takes part in a round with probability (cohort size) / n.
    /// </summary>
    public required int PopulationSize { get; init; }

    /// <summary>
    /// The clip bound C: the maximum Euclidean norm of an update; positive. With adaptive clipping, this is the initial bound.
    /// </summary>
    public double ClipNorm { get; init; } = 1;

    /// <summary>The noise multiplier z: the noise's standard deviation divided by the sensitivity; positive.</summary>
    public required double NoiseMultiplier { get; init; }

    /// <summary>The privacy budget: the maximum total epsilon that all runs on this population may spend; positive.</summary>
    public required double EpsilonMax { get; init; }

    /// <summary>The privacy parameter delta, in (0, 1 / n), where n is the population size.</summary>
    public required double Delta { get; init; }

    public AccountantKind Accountant { get; init; }

    public AdaptiveClipOptions AdaptiveClip { get; init; } = new();

    /// <summary>Returns q, the probability that a site takes part in a round.</summary>
    public double SamplingRate(int cohort) => Math.Min(1, (double)cohort / PopulationSize);

    /// <summary>
    /// Returns the sampling rate q for privacy accounting. With distributed noise, participation is not secret, so no privacy
    /// amplification by sampling is claimed.
    /// </summary>
    public double AccountedRate(int cohort) => Mechanism == PrivacyMechanism.Distributed ? 1 : SamplingRate(cohort);

    /// <summary>
    /// Returns sigma_b, the standard deviation of the noise on the count of unclipped updates in adaptive clipping.
    /// </summary>
    public double CountNoise(int cohort) => AdaptiveClip.CountNoise ?? cohort / 20.0;

    /// <summary>Returns a validation error that starts with the setting's name, or null if the settings are consistent.</summary>
    public string? Validate(int cohort)
    {
        if (PopulationSize < cohort)
        {
            return $"population-size is {PopulationSize}, less than the cohort of {cohort}; allowed: {cohort} or more";
        }

        if (!(ClipNorm > 0 && ClipNorm <= 1e12))
        {
            return $"clip-norm is {ClipNorm}; allowed: above 0, at most 1e12";
        }

        if (!(NoiseMultiplier > 0 && NoiseMultiplier <= 1e6))
        {
            return $"noise-multiplier is {NoiseMultiplier}; allowed: above 0, at most 1e6";
        }

        if (!(EpsilonMax > 0 && double.IsFinite(EpsilonMax)))
        {
            return $"epsilon is {EpsilonMax}; allowed: any number above 0";
        }

        if (!(Delta > 0 && Delta < 1.0 / PopulationSize))
        {
            return $"delta is {Delta}; allowed: above 0 and below 1 / population-size = {1.0 / PopulationSize:R}, because a "
                + "larger delta would permit publishing an entire site's data";
        }

        if (Noise == NoiseKind.Skellam && (Mechanism != PrivacyMechanism.Distributed || Accountant != AccountantKind.Rdp))
        {
            return $"noise is skellam with mechanism {Mechanism} and accountant {Accountant}; set mechanism = distributed and "
                + "accountant = rdp, because Skellam noise is designed to be summed across sites and supports only Renyi (RDP) "
                + "accounting";
        }

        if (!AdaptiveClip.Enabled)
        {
            return null;
        }

        if (!(AdaptiveClip.Quantile is > 0 and < 1 && AdaptiveClip.LearningRate is > 0 and <= 10))
        {
            return $"adaptive-clip has quantile {AdaptiveClip.Quantile} and learning-rate {AdaptiveClip.LearningRate}; allowed: "
                + "a quantile above 0 and below 1, and a learning-rate above 0 and at most 10";
        }

        return 2 * CountNoise(cohort) > NoiseMultiplier ? null
            : $"adaptive-clip.count-noise is {CountNoise(cohort)}; allowed: above noise-multiplier / 2 = "
                + $"{NoiseMultiplier / 2:R}, because with less noise, counting the clipped updates would use the whole privacy "
                + "budget";
    }
}

/// <summary>The privacy accounting method, which computes epsilon from the entries in the privacy ledger.</summary>
internal enum AccountantKind
{
    /// <summary>Privacy loss distributions, which give the tightest bound.</summary>
    Pld,

    /// <summary>
    /// Rényi differential privacy. This method is faster, but the resulting epsilon is between a few per cent and 20% higher.
    /// </summary>
    Rdp,
}
