using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class SelectionSettings
{
    private static readonly SettingSection<SelectionOptions> PowerOfChoice = new SettingSection<SelectionOptions>()
        .Set("candidates", Number(1, 1000), o => o.PowerOfChoiceCandidates,
            "The number of random candidates drawn for each place in the cohort; 1 is the same as uniform selection. More "
            + "candidates speed up early learning but bias the model towards sites with a high loss.")
            .CountsAlways();

    private static readonly SettingSection<SelectionOptions> Fedcs = new SettingSection<SelectionOptions>()
        .Set("candidates", Number(1, 1000), o => o.FedcsCandidates,
            "The number of random candidates drawn for each place in the cohort; 1 is the same as uniform selection. More "
            + "candidates shorten rounds but exclude slow sites more often.")
            .CountsAlways();

    private static readonly SettingSection<OortOptions> Oort = new SettingSection<OortOptions>()
        .Set("exploration", Number(0, 1), o => o.Exploration,
            "The initial exploration share: the fraction of the cohort that is reserved for sites that have not contributed "
            + "yet.")
            .CountsAlways()
        .Set("exploration-decay", Number(above: 0, max: 1), o => o.ExplorationDecay,
            "The factor by which the exploration share (the part of the cohort reserved for new sites) is multiplied after "
            + "each round. Lower values shift selection sooner to sites that have already contributed.")
            .CountsAlways()
        .Set("exploration-min", Number(0, 1), o => o.ExplorationMin,
            "The lower limit on the exploration share (the part of the cohort reserved for new sites). The limit applies as "
            + "long as some sites have never contributed.").CountsAlways()
        .Set("in-time", Number(above: 0, max: 1), o => o.InTime,
            "The fraction of previously timed sites that count as fast enough; slower sites are penalised (see slow-penalty). "
            + "Lower values shorten rounds but exclude more data.")
            .CountsAlways()
        .Set("slow-penalty", Number(0, 10), o => o.SlowPenalty,
            "The exponent of the penalty for slow sites. If a site takes k times as long as the slowest site that counts as "
            + "fast enough (see in-time), its utility (Oort's selection score) is divided by k^slow-penalty. 0 disables the "
            + "penalty.")
            .CountsAlways()
        .Set("pacer-rounds", Whole(1, 1_000_000), o => o.PacerRounds,
            "The length, in rounds, of the windows that Oort's pacer compares. If the selected sites' total utility is lower "
            + "than in the previous window, the \"in-time\" setting is raised by pacer-step to admit slower sites.")
            .CountsAlways()
        .Set("pacer-step", Number(0, 1), o => o.PacerStep,
            "The amount added to the \"in-time\" setting when utility falls from one window of pacer-rounds rounds to the "
            + "next. This admits slower sites once the fast ones contribute little. 0 disables the adjustment.")
            .CountsAlways()
        .Set("fairness", Number(0, 1), o => o.Fairness,
            "How strongly selection favours rarely selected sites over sites with a high utility score, from 0 to 1. With 1, "
            + "all sites are selected equally often.")
            .CountsAlways()
        .Set("counted-max", Whole(0, 1_000_000), o => o.CountedMax,
            "A site that has contributed more than this many times is selected only if there are not enough other sites. 0 "
            + "sets no limit.")
            .CountsAlways();

    public static SettingSection<SelectionOptions> Section { get; } = new SettingSection<SelectionOptions>()
        .Set("name", OwnMethods.NameOf<SelectionKind>(), o => o.Own?.Name ?? Kebab(o.Kind), WithName,
            "The selection method. uniform: all sites are equally likely. poisson: each site is selected independently, so the "
            + "cohort size varies. auto: \"poisson\" if privacy.mechanism = central, and \"uniform\" otherwise. "
            + "power-of-choice: draws random candidates and selects those with the highest recent loss, which saves rounds on "
            + "non-IID data. fedcs: draws random candidates and selects those likely to finish first, which shortens rounds. "
            + "oort: considers both loss and speed. Outside the simulator, runs with fedcs or oort depend on the sites' timing "
            + "and are not bit-reproducible. own-NAME: a selection that a .NET program has registered.")
            .CountsAlways()
        .Section("power-of-choice", PowerOfChoice, o => o, (_, v) => v).In(Chosen(SelectionKind.PowerOfChoice))
        .Section("fedcs", Fedcs, o => o, (_, v) => v).In(Chosen(SelectionKind.Fedcs))
        .Section("oort", Oort, o => o.Oort).In(Chosen(SelectionKind.Oort));

    private static SelectionOptions WithName(SelectionOptions selection, string name) =>
        OwnMethods.FindBuiltIn<SelectionKind>(name) is { } kind
            ? selection with { Kind = kind, Own = null }
            : selection with { Kind = SelectionKind.Uniform, Own = new OwnSelection(name) };

    private static SettingScope Chosen(SelectionKind kind) => When("selection.name", o => o.Run.Selection.Kind, kind);
}
