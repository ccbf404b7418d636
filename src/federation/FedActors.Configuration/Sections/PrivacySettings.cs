using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class PrivacySettings
{
    // The defaults. A value of 0 means that the setting is unset and will be derived from the run.
    private static readonly ClientPrivacy Usual = new() { PopulationSize = 0, NoiseMultiplier = 0, EpsilonMax = 8, Delta = 1e-5, Accountant = AccountantKind.Pld };

    private static readonly SettingScope Adaptive = When("privacy.adaptive-clip.enabled = true", o => o.Run.Privacy is { AdaptiveClip.Enabled: true });

    private static readonly SettingSection<AdaptiveClipOptions> AdaptiveClip = new SettingSection<AdaptiveClipOptions>()
        .Set("enabled", Flag, o => o.Enabled,
            "Whether the clipping norm adapts. If false, it stays at clip-norm.")
            .CountsAlways()
        .Set("quantile", Number(above: 0, below: 1), o => o.Quantile,
            "The target fraction of updates that are not clipped.")
            .CountsAlways().In(Adaptive)
        .Set("learning-rate", Number(above: 0, max: 10), o => o.LearningRate,
            "How quickly the clipping norm adapts.")
            .CountsAlways().In(Adaptive)
        .Set("count-noise", Number(above: 0, max: 1e9).OrNull(1), o => o.CountNoise,
            "The standard deviation of the noise on the count of unclipped updates; null uses cohort / 20.")
            .CountsAlways().In(Adaptive);

    private static readonly SettingSection<ClientPrivacy> Promise = new SettingSection<ClientPrivacy>()
        .Set("noise", OneOf<NoiseKind>(), o => o.Noise,
            "The noise distribution. discrete-gaussian: sampled exactly. skellam: the sites' shares of the noise, however "
            + "small, add up to exactly a Skellam distribution, but the sampling uses floating point and is only approximate. "
            + "skellam requires mechanism = distributed and accountant = rdp.")
        .Set("population", Text, o => o.Population,
            "A name for the group of sites whose privacy is protected. Runs in one store that use the same name share a "
            + "privacy ledger and budget, so use one name for all runs on the same sites' data.")
            .CountsAlways()
        .Set("population-size", Whole(1).OrNull(30), o => o.PopulationSize == 0 ? null : o.PopulationSize, (o, v) => o with { PopulationSize = v ?? 0 },
            "The number of sites in the population; null uses data.centres. Each site takes part in a round with probability "
            + "run.cohort / population-size.")
            .CountsAlways()
        .Set("clip-norm", Number(above: 0, max: 1e12), o => o.ClipNorm,
            "The maximum Euclidean norm of an update. Larger updates are scaled down to this norm. The noise is proportional "
            + "to this value.")
            .CountsAlways()
        .Set("noise-multiplier", Number(above: 0, max: 1e6).OrNull(1), o => o.NoiseMultiplier == 0 ? null : o.NoiseMultiplier, (o, v) => o with { NoiseMultiplier = v ?? 0 },
            "The standard deviation of the noise divided by the sensitivity, which is the most that one site can change the "
            + "sum. null chooses the value that uses up the privacy.epsilon budget in exactly run.rounds rounds.")
            .CountsAlways()
        .Set("epsilon", Number(above: 0, max: 1e6), o => o.EpsilonMax,
            "The population's total privacy budget across all runs, at the configured privacy.delta. The run ends before any "
            + "round that would exceed the budget.")
            .CountsAlways()
        .Set("delta", Number(above: 0, below: 1), o => o.Delta,
            "The probability that the privacy guarantee does not hold. The value must be below 1 / "
            + "population-size.").CountsAlways()
        .Set("accountant", OneOf<AccountantKind>(), o => o.Accountant,
            "The privacy accountant: pld (tight) or rdp (faster, but overestimates epsilon by a few per cent).")
            .CountsAlways()
        .Section("adaptive-clip", AdaptiveClip, o => o.AdaptiveClip,
            "Adapts the clipping norm to a quantile of the update norms. Counting the unclipped updates uses part of the "
            + "privacy budget. With aggregation.encryption, the aggregator sees only a noisy total count, not which updates "
            + "were clipped.");

    public static SettingSection<ClientPrivacy?> Section { get; } = new SettingSection<ClientPrivacy?>()
        .Set("mechanism", OneOf<PrivacyMechanism>(), o => o?.Mechanism ?? PrivacyMechanism.None,
            (_, v) => v == PrivacyMechanism.None ? null : Usual with { Mechanism = v },
            "Who adds the noise. none: no differential privacy. central: the aggregator, which sees the updates, adds noise to "
            + "their exact sum. distributed: each site adds a share of the noise, and the aggregator sees only sums; this "
            + "requires aggregation.encryption. With \"central\" or \"distributed\", all updates have equal weight, regardless "
            + "of the number of examples.")
        .With(Promise, o => o ?? Usual, (o, v) => o is null ? null : v, when: o => o is not null)
            .In(TheRun & When("privacy.mechanism = central or distributed", o => o.Run.Privacy is not null));

    /// <summary>Fills in the values that are derived from the run, and rejects settings that give no valid guarantee.</summary>
    public static ClientPrivacy Complete(SettingRules rules, ClientPrivacy read, FederationOptions options)
    {
        RunOptions run = options.Run;
        ClientPrivacy privacy = read.PopulationSize == 0 ? read with { PopulationSize = options.Data.Centres } : read;
        bool isCalibrated = privacy.NoiseMultiplier == 0;
        string? flaw = (privacy with { NoiseMultiplier = isCalibrated ? 1 : privacy.NoiseMultiplier, AdaptiveClip = new() })
            .Validate(run.CohortSize);
        privacy = isCalibrated && flaw is null ? PrivacyPlanning.Calibrated(privacy, run.CohortSize, run.RoundsMax) : privacy;
        flaw ??= privacy.Validate(run.CohortSize);
        double one = flaw is null ? EpsilonOfOne(privacy, run) : 0;
        rules.With(SettingRules.ClientLevel)
            .Refuse("privacy.population that is empty or too long", read.Population.Length is 0 or > 200,
                $"found {read.Population.Length} characters; expected 1 to 200, for example population = hospitals-2026.")
            .Refuse(flaw is null ? "privacy settings that give no guarantee" : $"privacy.{flaw}", flaw is not null, $"{flaw}.")
            .Refuse("privacy.epsilon below the cost of one round", one > privacy.EpsilonMax,
                $"found {privacy.EpsilonMax}, but one round at noise-multiplier {privacy.NoiseMultiplier:0.####} spends an "
                + $"epsilon of {one:0.####}, so no round could start; raise epsilon, delta or noise-multiplier.");
        return privacy;
    }

    private static double EpsilonOfOne(ClientPrivacy privacy, RunOptions run) =>
        privacy.CreateAccountant().Epsilon([privacy.Releases(run.CohortSize, 1)], privacy.Delta);
}
