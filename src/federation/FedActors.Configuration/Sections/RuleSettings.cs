using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

/// <summary>
/// <c>aggregation.rule</c> and the settings of all aggregation rules. All settings are always read, so that a file can keep one
/// rule's settings while it uses another rule.
/// </summary>
internal static class RuleSettings
{
    // By default, one in five sites in the cohort is assumed to be malicious, as in most of the literature.
    private const int UsualShare = 5;

    private static readonly SettingType<int> Attackers = Whole(1, 1_000_000);

    private static readonly SettingType<double?> Norm = Number(above: 0, max: 1e12).OrNull(1);

    private static readonly SettingSection<TrimmedMean> Trimmed = new SettingSection<TrimmedMean>()
        .Set("trim", Number(above: 0, below: 0.5), o => o.Trim,
            "The fraction of the highest values, and of the lowest values, that is discarded for each parameter before "
            + "averaging: above 0 and below 0.5. The rule tolerates up to this fraction of attackers.")
            .CountsAlways();

    private static readonly SettingSection<Krum> OneKrum = new SettingSection<Krum>()
        .Set("attackers", Attackers, o => o.Attackers,
            "The number of attackers per round, f, that the rule tolerates. A round needs at least 2f + 3 updates. null uses a "
            + "fifth of run.cohort, or fewer if the cohort is too small for that.", usual: "null")
            .CountsAlways();

    private static readonly SettingSection<MultiKrum> Several = new SettingSection<MultiKrum>()
        .Set("attackers", Attackers, o => o.Attackers,
            "The number of attackers per round, f, that the rule tolerates, as for krum.", usual: "null")
            .CountsAlways()
        .Set("chosen", Attackers.OrNull(1), o => o.Chosen,
            "The number of updates that are averaged, at most n - f - 2 for n updates and f attackers; null uses that maximum. "
            + "Averaging fewer updates is more robust but slows down learning.")
            .CountsAlways();

    private static readonly SettingSection<Bulyan> OneBulyan = new SettingSection<Bulyan>()
        .Set("attackers", Attackers, o => o.Attackers,
            "The number of attackers per round, f, that the rule tolerates. A round needs at least 4f + 3 updates. Unlike "
            + "krum, this rule also limits how far attackers can move any single parameter.", usual: "null")
            .CountsAlways();

    private static readonly SettingSection<GeometricMedian> Geometric = new SettingSection<GeometricMedian>()
        .Set("iterations", Whole(1, 100_000), o => o.Iterations,
            "The number of iterations. More iterations approximate the median better and take little time.")
            .CountsAlways()
        .Set("smoothing", Number(above: 0, max: 1), o => o.Smoothing,
            "The lower limit on the distance between an update and the current estimate of the median. Larger values move the "
            + "result towards the mean.")
            .CountsAlways();

    private static readonly SettingSection<CenteredClipping> Centered = new SettingSection<CenteredClipping>()
        .Set("radius", Norm, o => o.Radius,
            "The maximum distance between an update and the previous round's combined update; an update that is further away "
            + "is clipped to this distance. null uses the median distance of the round's updates.")
            .CountsAlways()
        .Set("iterations", Whole(1, 1000), o => o.Iterations,
            "The number of clipping iterations per round. With more iterations, the result adapts to the updates more quickly.")
            .CountsAlways();

    private static readonly SettingSection<NormClipping> Clipped = new SettingSection<NormClipping>()
        .Set("clip-norm", Norm, o => o.ClipNorm,
            "The maximum norm of an update; larger updates are scaled down. null uses the median norm.")
            .CountsAlways()
        .Set("noise", Number(0, 1e6), o => o.Noise,
            "The standard deviation of noise added to each parameter of the mean, to weaken attacks that survive clipping. It "
            + "provides no privacy.")
            .CountsAlways();

    public static SettingSection<RunOptions> Section { get; } = new SettingSection<RunOptions>()
        .Set("rule", OwnMethods.NameOf<RuleKind>(), o => o.Rule?.Name ?? "mean",
            (o, v) =>
                o with { Rule = OwnMethods.FindBuiltIn<RuleKind>(v) is { } kind ? Usual(kind, o.QuorumMax) : new RemoteRule(v) },
            "How updates are combined. \"mean\" is exact and handles any number of updates. The other rules are robust against "
            + "malicious or faulty sites: median, trimmed-mean, krum, multi-krum, bulyan, geometric-median, centered-clipping, "
            + "norm-clipping. A robust rule gives all sites equal weight and keeps every update until the round closes, on "
            + "disk if the updates are large. docs/reference/combinations.md lists the settings that robust rules exclude. "
            + "With run.mode = fedbuff, a fast site may contribute several updates to one model version. "
            + "own-NAME is a rule that a .NET program has registered.")
        .Rule(RuleKind.TrimmedMean, Trimmed)
        .Rule(RuleKind.Krum, OneKrum)
        .Rule(RuleKind.MultiKrum, Several)
        .Rule(RuleKind.Bulyan, OneBulyan)
        .Rule(RuleKind.GeometricMedian, Geometric)
        .Rule(RuleKind.CenteredClipping, Centered)
        .Rule(RuleKind.NormClipping, Clipped);

    /// <summary>Returns the number of updates that the stated rule needs, if a round combines at most this many.</summary>
    public static int CountUpdatesMin(ConfigSection stated, int updatesMax) => Section
        .Read(new ConfigSection(stated.Value).Section("aggregation"), RunSettings.Defaults with { CohortSize = updatesMax })
        .Rule?.UpdatesMin ?? 1;

    /// <summary>Raises the default quorum to the number of updates that the rule needs.</summary>
    public static RunOptions WithQuorum(RunOptions run, bool isSet) =>
        run.Rule is not { } rule || isSet ? run : run with { UploadsMin = Math.Max(run.UploadsMin, Math.Min(rule.UpdatesMin, run.QuorumMax)) };

    private static SettingSection<RunOptions> Rule<TRule>(this SettingSection<RunOptions> section, RuleKind kind, SettingSection<TRule> settings)
        where TRule : class, IRobustRule => section
        .Section(Kebab(kind), settings, o => o.Rule as TRule ?? (TRule)Usual(kind, o.QuorumMax)!, (o, v) => o.Rule is TRule ? o with { Rule = v } : o)
            .CountsWhen(o => o.Rule is TRule).In(Scopes.When($"aggregation.rule = {Kebab(kind)}", o => o.Run.Rule is TRule));

    /// <summary>Creates a rule with its default settings.</summary>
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

/// <summary>The values of <c>aggregation.rule</c>.</summary>
internal enum RuleKind { Mean, Median, TrimmedMean, Krum, MultiKrum, Bulyan, GeometricMedian, CenteredClipping, NormClipping }
