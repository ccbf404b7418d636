using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

/// <summary><c>aggregation.rule</c> and the settings of all rules, so that those of one stay known while another is tried.</summary>
internal static class RuleSettings
{
    // Of the cohort: the share that most papers try.
    private const int UsualShare = 5;

    private static readonly SettingType<int> Attackers = Whole(1, 1_000_000);

    private static readonly SettingType<double?> Norm = Number(above: 0, max: 1e12).OrNull(1);

    private static readonly SettingSection<TrimmedMean> Trimmed = new SettingSection<TrimmedMean>()
        .Set("trim", Number(above: 0, below: 0.5), o => o.Trim,
            "This share of the values of each parameter is cut off at either end, above 0 and below 0.5: as many attackers do no harm.").CountsAlways();

    private static readonly SettingSection<Krum> OneKrum = new SettingSection<Krum>()
        .Set("attackers", Attackers, o => o.Attackers,
            "f: how many attackers a round may have; more can win. Needs 2f + 3 updates; null takes a fifth of the cohort, as far as that bears it.", usual: "null").CountsAlways();

    private static readonly SettingSection<MultiKrum> Several = new SettingSection<MultiKrum>()
        .Set("attackers", Attackers, o => o.Attackers, "f, as for krum.", usual: "null").CountsAlways()
        .Set("chosen", Attackers.OrNull(1), o => o.Chosen,
            "How many updates are averaged, up to updates - f - 2; null takes that many. Fewer are safer and learn more slowly.").CountsAlways();

    private static readonly SettingSection<Bulyan> OneBulyan = new SettingSection<Bulyan>()
        .Set("attackers", Attackers, o => o.Attackers, "f, as for krum, but 4f + 3 updates are needed: no single parameter can be moved far either.", usual: "null").CountsAlways();

    private static readonly SettingSection<GeometricMedian> Geometric = new SettingSection<GeometricMedian>()
        .Set("iterations", Whole(1, 100_000), o => o.Iterations, "Steps of its search; more come closer to the median and cost hardly any time.").CountsAlways()
        .Set("smoothing", Number(above: 0, max: 1), o => o.Smoothing, "Distances below this count as this; larger blurs the median towards the mean.").CountsAlways();

    private static readonly SettingSection<CenteredClipping> Centered = new SettingSection<CenteredClipping>()
        .Set("radius", Norm, o => o.Radius, "How far an update may pull from where the last round went; null takes the median of the distances.").CountsAlways()
        .Set("iterations", Whole(1, 1000), o => o.Iterations, "How often a round does so; more follow the updates faster.").CountsAlways();

    private static readonly SettingSection<NormClipping> Clipped = new SettingSection<NormClipping>()
        .Set("clip-norm", Norm, o => o.ClipNorm, "Updates count as if they were no longer than this; null takes the median of their norms.").CountsAlways()
        .Set("noise", Number(0, 1e6), o => o.Noise,
            "Standard deviation of noise on every parameter of the mean, against what clipped attackers can still write into it. Protects no data.").CountsAlways();

    public static SettingSection<RunOptions> Section { get; } = new SettingSection<RunOptions>()
        .Set("rule", OneOf<RuleKind>(), o => Enum.GetValues<RuleKind>().First(kind => Kebab(kind) == (o.Rule?.Name ?? "mean")), (o, v) => o with { Rule = Usual(v, o.QuorumMax) },

            "mean (exact, of any number of updates), or a rule for centres that may do harm: median, trimmed-mean, krum, multi-krum, bulyan, geometric-median, "
            + "centered-clipping, norm-clipping. Every centre then has one vote, however many examples it has, and the updates of a round are kept until it closes: "
            + "large ones on the disk. Such a rule excludes encryption, privacy.mechanism and late = carry. With run.mode = fedbuff a fast centre may have several "
            + "votes in one version.")
        .Rule(RuleKind.TrimmedMean, Trimmed)
        .Rule(RuleKind.Krum, OneKrum)
        .Rule(RuleKind.MultiKrum, Several)
        .Rule(RuleKind.Bulyan, OneBulyan)
        .Rule(RuleKind.GeometricMedian, Geometric)
        .Rule(RuleKind.CenteredClipping, Centered)
        .Rule(RuleKind.NormClipping, Clipped);

    /// <summary>A quorum that nobody has set is as large as the rule needs it.</summary>
    public static RunOptions WithQuorum(RunOptions run, bool isSet) =>
        run.Rule is not { } rule || isSet ? run : run with { UploadsMin = Math.Max(run.UploadsMin, Math.Min(rule.UpdatesMin, run.QuorumMax)) };

    private static SettingSection<RunOptions> Rule<TRule>(this SettingSection<RunOptions> section, RuleKind kind, SettingSection<TRule> settings)
        where TRule : class, IRobustRule => section
        .Section(Kebab(kind), settings, o => o.Rule as TRule ?? (TRule)Usual(kind, o.QuorumMax)!, (o, v) => o.Rule is TRule ? o with { Rule = v } : o)
        .CountsWhen(o => o.Rule is TRule).In(Scopes.When($"aggregation.rule = {Kebab(kind)}", o => o.Run.Rule is TRule));

    /// <summary>A rule of which nothing else is said.</summary>
    private static IRobustRule? Usual(RuleKind kind, int cohort) => kind switch
    {
        RuleKind.Median => new Median(),
        RuleKind.TrimmedMean => new TrimmedMean(0.2),
        RuleKind.Krum => new Krum(Bearable((cohort - 3) / 2, cohort)),
        RuleKind.MultiKrum => new MultiKrum(Bearable((cohort - 3) / 2, cohort)),
        RuleKind.Bulyan => new Bulyan(Bearable((cohort - 3) / 4, cohort)),
        RuleKind.GeometricMedian => new GeometricMedian(100, 1e-6),
        RuleKind.CenteredClipping => new CenteredClipping(null, 1),
        RuleKind.NormClipping => new NormClipping(null, 0),
        _ => null,
    };

    private static int Bearable(int most, int cohort) => Math.Max(1, Math.Min(cohort / UsualShare, most));
}

/// <summary>What makes one vector of a round's updates, as it is named in a configuration.</summary>
internal enum RuleKind { Mean, Median, TrimmedMean, Krum, MultiKrum, Bulyan, GeometricMedian, CenteredClipping, NormClipping }
