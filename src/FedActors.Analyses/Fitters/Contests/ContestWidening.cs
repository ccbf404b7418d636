using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Fitters.Contests.States;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>Adds the classes and categories that a newcomer has appended to the study to the plan and the fits.</summary>
internal sealed class ContestWidening
{
    private readonly ContestProblem _problem;
    private readonly BasisWidening _terms;

    public ContestWidening(ContestProblem problem, ContestSetup narrow)
    {
        long[] Pad(long[] rows) => [.. rows, .. new long[problem.Raw.Classes - rows.Length]];
        SiteRoll roll = narrow.Survey.Roll!;
        Setup = narrow with
        {
            Plan = problem.Store(Widen(problem.PlanOf(narrow), problem.Study)),
            Labels = narrow.Labels with { Classes = Pad(narrow.Labels.Classes) },
            Survey = narrow.Survey with { Roll = roll with { Classes = Pad(roll.Classes), Present = Pad(roll.Present) } },
        };
        (_problem, _terms) = (problem, new BasisWidening(problem.LoadBasis(narrow.Plan), problem.LoadBasis(Setup.Plan)));
    }

    public ContestSetup Setup { get; }

    public FittingLinear Widen(FittingLinear state) => state with
    {
        Setup = Setup,
        Paths = Array.ConvertAll(state.Paths, Widen),
        Products = WidenProducts(state.Products),
        Cohort = state.Cohort! with
        {
            Products = WidenProducts(state.Cohort.Products),
            Absences = [.. state.Cohort.Absences.Select(each => each with { Products = WidenProducts(each.Products) })],
        },
    };

    private static FeaturePlan Widen(FeaturePlan plan, Study study) => plan with
    {
        Label = plan.Label with { Column = study.Column(plan.Label.Column.Name) },
        Inputs = [.. plan.Inputs.Select(column => study.Column(column.Name))],
        Features =
        [
            .. plan.Features.Select(feature => feature.Levels > 0 && study.Column(feature.Column).Levels is { } levels
                ? feature with { Levels = levels.Count }
                : feature),
        ],
    };

    private PenaltyPath Widen(PenaltyPath path) => path with
    {
        Fits = Array.ConvertAll(path.Fits, _terms.Widen),
        BestWeights = path.BestWeights?.Select(_terms.WidenWeights).ToArray(),
        StandIns = path.StandIns?.Select(each => new StandIn(_terms.Widen(each.Anchor))).ToArray(),
    };

    /// <summary>Before the first round, the key is empty.</summary>
    private string WidenProducts(string key) => key is "" ? key : _problem.Store(_terms.Widen(_problem.LoadProducts(key)));
}
