using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Contests.States;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>The sites whose rows have fitted each kind of candidate, in a contest whose sites may change.</summary>
internal sealed record ContestFits(FittedSites Linear, FittedSites Trees)
{
    public static ContestFits None { get; } = new(FittedSites.None, FittedSites.None);

    /// <summary>Notes the cohort's sum that has led from one state to the next.</summary>
    public ContestFits Add(ContestProblem problem, ContestState before, ContestState after) => before switch
    {
        WithSetup state when AdmissionStage.IsDue(problem, state) => this,
        FittingLinear => this with { Linear = Linear.Add(problem.Cohort, CountLinearRows(problem, after)) },
        RacingTrees or RefittingTrees => this with { Trees = Trees.Add(problem.Cohort, CountTreeRows(after)) },
        _ => this,
    };

    /// <summary>Returns the sites behind a winner. A simple forecast is fitted to no rows.</summary>
    public FittedSites Select(CandidateKind winner) => winner switch
    {
        CandidateKind.Linear or CandidateKind.Splines => Linear.CountFrom(Trees),
        CandidateKind.Trees => Trees,
        CandidateKind.LinearAndTrees or CandidateKind.Average => Linear.Unite(Trees),
        _ => FittedSites.None,
    };

    private static long? CountTreeRows(ContestState state) => (state as WithTrees)?.Trees.SelectMany(entry => entry.ListModels())
        .Select(trial => trial.Training!.Cohort).FirstOrDefault(cohort => cohort is { IsCounted: true })?.Rows;

    private static long? CountLinearRows(ContestProblem problem, ContestState state)
    {
        if (state is not FittingLinear { Cohort: { } cohort, Setup: var setup })
        {
            return null;
        }

        if (problem.Raw.Classes > 0)
        {
            return setup.Survey.Roll!.Present.Sum();
        }

        // The square of the intercept counts the rows, unless they are weighted or too many for a float.
        float rows = problem.LoadProducts(cohort.Products).FindProduct(0, 0);
        return problem.PlanOf(setup).Label.Kind != LabelKind.Count && rows < 1 << 24 ? (long)rows : null;
    }
}
