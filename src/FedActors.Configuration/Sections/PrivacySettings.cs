using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class PrivacySettings
{
    // What is 0 here was not said, and follows from the run.
    private static readonly ClientPrivacy Usual = new() { PopulationSize = 0, NoiseMultiplier = 0, EpsilonMax = 8, Delta = 1e-5, Accountant = AccountantKind.Pld };

    private static readonly SettingScope Adaptive = When("privacy.adaptive-clip.enabled = true", o => o.Run.Privacy is { AdaptiveClip.Enabled: true });

    private static readonly SettingSection<AdaptiveClipOptions> AdaptiveClip = new SettingSection<AdaptiveClipOptions>()
        .Set("enabled", Flag, o => o.Enabled, "Whether the bound moves; else it stays at clip-norm.").CountsAlways()
        .Set("quantile", Number(above: 0, below: 1), o => o.Quantile, "The share of updates that shall not be clipped.").CountsAlways()
            .In(Adaptive)
        .Set("learning-rate", Number(above: 0, max: 10), o => o.LearningRate, "How fast the bound follows.").CountsAlways()
            .In(Adaptive)
        .Set("count-noise", Number(above: 0, max: 1e9).OrNull(1), o => o.CountNoise,
            "Standard deviation of the noise on the count; null takes cohort / 20.").CountsAlways().In(Adaptive);

    private static readonly SettingSection<ClientPrivacy> Promise = new SettingSection<ClientPrivacy>()
        .Set("noise", OneOf<NoiseKind>(), o => o.Noise,
            "discrete-gaussian, drawn exactly; or skellam, with mechanism = distributed and accountant = rdp: sums of it are such noise again, however narrow each "
            + "centre's share is, but it is drawn in floating point.")
        .Set("population", Text, o => o.Population,
            "Whose privacy it is: runs on the same centres' data in one store share a ledger and a budget under this name.").CountsAlways()
        .Set("population-size", Whole(1).OrNull(30), o => o.PopulationSize == 0 ? null : o.PopulationSize, (o, v) => o with { PopulationSize = v ?? 0 },
            "How many centres there are; null takes data.centres. Each takes part in a round with probability run.cohort / population-size.").CountsAlways()
        .Set("clip-norm", Number(above: 0, max: 1e12), o => o.ClipNorm,
            "Updates longer than this Euclidean norm are scaled down to it; the noise is proportional to it.").CountsAlways()
        .Set("noise-multiplier", Number(above: 0, max: 1e6).OrNull(1), o => o.NoiseMultiplier == 0 ? null : o.NoiseMultiplier, (o, v) => o with { NoiseMultiplier = v ?? 0 },
            "Standard deviation of the noise over what one centre can change; null takes what spends epsilon in exactly run.rounds rounds.").CountsAlways()
        .Set("epsilon", Number(above: 0, max: 1e6), o => o.EpsilonMax,
            "The most epsilon that may be spent on the population, ever, at this delta. A round that would exceed it does not begin: the run ends.").CountsAlways()
        .Set("delta", Number(above: 0, below: 1), o => o.Delta, "Below 1 / population-size.").CountsAlways()
        .Set("accountant", OneOf<AccountantKind>(), o => o.Accountant, "pld (tight) or rdp (quicker, some per cent above).").CountsAlways()
        .Section("adaptive-clip", AdaptiveClip, o => o.AdaptiveClip,
            "A clip bound that follows a quantile of the updates' norms; its count of unclipped updates takes a part of the noise's budget. With "
            + "aggregation.encryption the count too is only seen as a noisy sum.");

    public static SettingSection<ClientPrivacy?> Section { get; } = new SettingSection<ClientPrivacy?>()
        .Set("mechanism", OneOf<PrivacyMechanism>(), o => o?.Mechanism ?? PrivacyMechanism.None,
            (_, v) => v == PrivacyMechanism.None ? null : Usual with { Mechanism = v },

            "none, or central: the aggregator, which sees the updates, adds noise to their exact sum; distributed: every centre adds a share and only sums are ever "
            + "seen (together with aggregation.encryption). Each update then counts once, whoever has more examples.")
        .With(Promise, o => o ?? Usual, (o, v) => o is null ? null : v, when: o => o is not null)
            .In(TheRun & When("privacy.mechanism = central or distributed", o => o.Run.Privacy is not null));

    /// <summary>Fills in what follows from the run, and refuses what promises nothing.</summary>
    public static ClientPrivacy Complete(ConfigSection section, ClientPrivacy read, RunOptions run, int centres)
    {
        if (read.Population.Length is 0 or > 200)
        {
            throw section.Error("population", $"found {read.Population.Length} characters; wanted are 1 to 200, for example population = hospitals-2026.");
        }

        ClientPrivacy privacy = read.PopulationSize == 0 ? read with { PopulationSize = centres } : read;
        bool isCalibrated = privacy.NoiseMultiplier == 0;
        if ((privacy with { NoiseMultiplier = isCalibrated ? 1 : privacy.NoiseMultiplier, AdaptiveClip = new() }).Validate(run.CohortSize) is { } flaw)
        {
            throw section.Error(flaw[..flaw.IndexOf(' ', StringComparison.Ordinal)], $"{flaw}.");
        }

        if (isCalibrated)
        {
            privacy = privacy.Calibrated(run.CohortSize, run.RoundsMax);
        }

        if (privacy.Validate(run.CohortSize) is null && EpsilonOfOne(privacy, run) is var one && one > privacy.EpsilonMax)
        {
            throw section.Error(
                "epsilon", $"found {privacy.EpsilonMax}, but one round at noise-multiplier {privacy.NoiseMultiplier:0.####} costs {one:0.####}, so that no round could begin; "
                + "raise epsilon, delta or noise-multiplier.");
        }

        return privacy.Validate(run.CohortSize) is { } contradiction
            ? throw section.Error(contradiction[..contradiction.IndexOf(' ', StringComparison.Ordinal)], $"{contradiction}.")
            : privacy;
    }

    private static double EpsilonOfOne(ClientPrivacy privacy, RunOptions run) =>
        privacy.CreateAccountant().Epsilon([privacy.Releases(run.CohortSize, 1)], privacy.Delta);
}
