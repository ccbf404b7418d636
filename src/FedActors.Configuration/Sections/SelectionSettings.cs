using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class SelectionSettings
{
    private static readonly SettingSection<SelectionOptions> PowerOfChoice = new SettingSection<SelectionOptions>()
        .Set("candidates", Number(1, 1000), o => o.PowerOfChoiceCandidates,
            "The number of candidates per selected site. 1 is uniform selection. More candidates speed up early learning but "
            + "bias the model towards sites with a high loss.")
            .CountsAlways();

    private static readonly SettingSection<SelectionOptions> Fedcs = new SettingSection<SelectionOptions>()
        .Set("candidates", Number(1, 1000), o => o.FedcsCandidates,
            "The number of candidates per selected site. 1 is uniform selection. More candidates shorten rounds but exclude "
            + "slow sites more often.")
            .CountsAlways();

    private static readonly SettingSection<OortOptions> Oort = new SettingSection<OortOptions>()
        .Set("exploration", Number(0, 1), o => o.Exploration,
            "The initial exploration share: the fraction of the cohort that is reserved for sites that have not contributed "
            + "yet.")
            .CountsAlways()
        .Set("exploration-decay", Number(above: 0, max: 1), o => o.ExplorationDecay,
            "The factor by which the exploration share is multiplied after each round. Lower values favour known sites sooner.")
            .CountsAlways()
        .Set("exploration-min", Number(0, 1), o => o.ExplorationMin,
            "The minimum exploration share. It applies as long as some sites have never contributed.").CountsAlways()
        .Set("in-time", Number(above: 0, max: 1), o => o.InTime,
            "The fraction of known sites that count as fast enough. Lower values shorten rounds but exclude more data.")
            .CountsAlways()
        .Set("slow-penalty", Number(0, 10), o => o.SlowPenalty,
            "The exponent of the penalty for slow sites. If a site takes k times as long as the slowest site that counts as "
            + "fast enough (see in-time), its utility is divided by k to this power. 0 disables the penalty.")
            .CountsAlways()
        .Set("pacer-rounds", Whole(1, 1_000_000), o => o.PacerRounds,
            "The number of rounds in each window of Oort's pacer. If a window yields less utility than the previous one, "
            + "in-time is raised by pacer-step to admit slower sites.")
            .CountsAlways()
        .Set("pacer-step", Number(0, 1), o => o.PacerStep,
            "The amount by which in-time increases when a pacer window yields less utility, which admits slower sites once the "
            + "fast ones contribute little. 0 disables the pacer.")
            .CountsAlways()
        .Set("fairness", Number(0, 1), o => o.Fairness,
            "The weight, from 0 to 1, given to rarely selected sites relative to utility. 1 selects all sites equally often.")
            .CountsAlways()
        .Set("counted-max", Whole(0, 1_000_000), o => o.CountedMax,
            "A site that has contributed more than this many times is selected only if there are not enough other sites. 0 "
            + "sets no limit.")
            .CountsAlways();

    public static SettingSection<SelectionOptions> Section { get; } = new SettingSection<SelectionOptions>()
        .Set("name", OneOf<SelectionKind>(), o => o.Kind,
            "The selection method. uniform: all sites are equally likely. poisson: each site is selected independently, so the "
            + "cohort size varies. auto: poisson with privacy.mechanism = central, and uniform otherwise. power-of-choice: the "
            + "random candidates with the highest recent loss, which saves rounds on non-IID data. fedcs: the random "
            + "candidates that are likely to finish first, which shortens rounds. oort: considers both loss and speed. Real "
            + "runs with fedcs or oort depend on the sites' timing and are not bit-reproducible.")
            .CountsAlways()
        .Section("power-of-choice", PowerOfChoice, o => o, (_, v) => v).In(Chosen(SelectionKind.PowerOfChoice))
        .Section("fedcs", Fedcs, o => o, (_, v) => v).In(Chosen(SelectionKind.Fedcs))
        .Section("oort", Oort, o => o.Oort).In(Chosen(SelectionKind.Oort));

    private static SettingScope Chosen(SelectionKind kind) => When("selection.name", o => o.Run.Selection.Kind, kind);
}
