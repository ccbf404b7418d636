using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class SelectionSettings
{
    private static readonly SettingSection<SelectionOptions> PowerOfChoice = new SettingSection<SelectionOptions>()
        .Set("candidates", Number(1, 1000), o => o.PowerOfChoiceCandidates,
            "So many candidates for each centre asked: 1 is uniform, more learns faster at first and leans further towards hard data.").CountsAlways();

    private static readonly SettingSection<SelectionOptions> Fedcs = new SettingSection<SelectionOptions>()
        .Set("candidates", Number(1, 1000), o => o.FedcsCandidates,
            "So many candidates for each centre asked: 1 is uniform, more makes rounds shorter and leaves slow centres out more often.").CountsAlways();

    private static readonly SettingSection<OortOptions> Oort = new SettingSection<OortOptions>()
        .Set("exploration", Number(0, 1), o => o.Exploration, "The share of the first cohort that goes to centres nobody knows yet.").CountsAlways()
        .Set("exploration-decay", Number(above: 0, max: 1), o => o.ExplorationDecay,
            "It is multiplied by this from round to round; lower settles sooner on those who are known.").CountsAlways()
        .Set("exploration-min", Number(0, 1), o => o.ExplorationMin,
            "Where it stops falling; it matters as long as there are centres that were never counted.").CountsAlways()
        .Set("in-time", Number(above: 0, max: 1), o => o.InTime,
            "So large a share of the known centres is quick enough; lower makes rounds shorter and leaves more data out.").CountsAlways()
        .Set("slow-penalty", Number(0, 10), o => o.SlowPenalty,
            "A centre that takes k times as long as the slowest of these counts k to this power less; 0 does not mind slow ones.").CountsAlways()
        .Set("pacer-rounds", Whole(1, 1_000_000), o => o.PacerRounds, "After so many rounds it is seen whether they brought less than as many before; if so, pacer-step lets slower centres in.").CountsAlways()
        .Set("pacer-step", Number(0, 1), o => o.PacerStep,
            "in-time grows by this where pacer-rounds brought less: slower centres are let in when the quick ones have told what they know. 0 never lets them in.").CountsAlways()
        .Set("fairness", Number(0, 1), o => o.Fairness,
            "From 0 to 1, how much having been asked seldom counts beside everything else: 1 asks all equally often.").CountsAlways()
        .Set("counted-max", Whole(0, 1_000_000), o => o.CountedMax,
            "A centre that was counted more often is asked only where others are lacking; 0 sets no bound.").CountsAlways();

    public static SettingSection<SelectionOptions> Section { get; } = new SettingSection<SelectionOptions>()
        .Set("name", OneOf<SelectionKind>(), o => o.Kind,
            "uniform: everybody with the same chance; poisson: the same, each for itself, so that cohorts differ in size; auto: uniform, and poisson where "
            + "privacy.mechanism = central counts on it. power-of-choice: of some drawn at random, those with the greatest last loss; fewer rounds where centres "
            + "differ. fedcs: of some drawn at random, those who are likely to be done first; shorter rounds. oort: both at once. Real runs with fedcs or oort follow "
            + "how fast centres were, and no longer repeat bit for bit.").CountsAlways()
        .Section("power-of-choice", PowerOfChoice, o => o, (_, v) => v).In(Chosen(SelectionKind.PowerOfChoice))
        .Section("fedcs", Fedcs, o => o, (_, v) => v).In(Chosen(SelectionKind.Fedcs))
        .Section("oort", Oort, o => o.Oort).In(Chosen(SelectionKind.Oort));

    private static SettingScope Chosen(SelectionKind kind) => When("selection.name", o => o.Run.Selection.Kind, kind);
}
