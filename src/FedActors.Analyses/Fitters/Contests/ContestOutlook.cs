using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Contests.Costs;
using FedActors.Analyses.Fitters.Contests.States;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>Counts the steps that a contest has left. A step is a query, or an iteration of all trees.</summary>
internal sealed class ContestOutlook(ContestProblem problem)
{
    // A fit that has had its usual queries is still expected to need a few.
    private const int LinearQueriesLeftMin = 3;

    private readonly TreeGrower _grower = new(problem);
    private (long Rows, CostEstimate Estimate, RunCost Cost)? _last;

    private enum Phase
    {
        Queries,
        Trees,
        Closing,
    }

    public RunOutlook Find(ContestState state, string stage)
    {
        (string? plan, LabelCensus? labels) = state switch
        {
            WithSetup now => (now.Setup.Plan, now.Setup.Labels),
            FindingEdges now => (now.Plan, now.Labels),
            _ => (null, null),
        };
        if (plan is null || labels is null)
        {
            return new(stage, (int)Phase.Queries, state.Step, Left: double.NaN);
        }

        if (_last?.Rows != labels.Rows)
        {
            int sites = problem.Study.Sites.Count;
            CostEstimate created = problem.Options.Estimate(problem.PlanCosts(problem.LoadBasis(plan).Plan, labels.Rows));
            _last = (labels.Rows, created, created.Estimate((labels.Rows + labels.TestRows) / sites));
        }

        (Phase phase, int done, double left) = CountSteps(state, _last.Value.Estimate);
        return new(stage, (int)phase, done, left) { Cost = _last.Value.Cost };
    }

    private (Phase Phase, int Done, double Left) CountSteps(ContestState state, CostEstimate estimate)
    {
        const int Closing = CostEstimate.ClosingQueries;
        switch (state)
        {
            case RacingTrees race:
                double[][] curves = [.. race.Trees.Select(entry => _grower.ListLosses(race, entry))];
                double tolerance = problem.PlanCosts(race.Setup).Tolerance;
                double trees = race.Trees.Zip(curves).Where(each => each.First.End is null)
                    .Max(each => (double?)TreeStage.EstimateRest(each.Second, estimate.Iterations, tolerance)) ?? 0;
                return (Phase.Trees, curves.Max(losses => losses.Length), trees + Closing);
            case RefittingTrees refit:
                return (Phase.Trees, Done: 0, TreeStage.CountRefitLeft(refit) + Closing);
            case WithTrees or Challenging or Decided:
                return (Phase.Closing, Done: 0, Closing);
            default:
                int usual = CostEstimate.PlanningQueries + (estimate.FitsLinear ? CostEstimate.LinearQueries : 0);
                int queries = Math.Max(LinearQueriesLeftMin, usual - state.Step);
                return (Phase.Queries, state.Step, queries + (estimate.Iterations * estimate.IterationPace) + Closing);
        }
    }
}
