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

    // The plan's number of trees allows for long races. The time left assumes this share of it until the losses show more.
    private const double UsualShare = 0.5;

    private readonly TreeGrower _grower = new(problem);
    private (long Rows, CostEstimate Estimate, RunCost Cost)? _last;
    private (string Key, double Iterations)? _waiting;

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
        string[] present = [.. problem.Study.Cohort?.Select(each => each.Site) ?? problem.Study.Sites];
        if (plan is null || labels is null)
        {
            return new(stage, (int)Phase.Queries, state.Step, Left: double.NaN) { Sites = present };
        }

        if (_last?.Rows != labels.Rows)
        {
            int sites = problem.Study.Sites.Count;
            CostEstimate created = problem.Options.Estimate(problem.PlanCosts(problem.LoadBasis(plan).Plan, labels.Rows));
            _last = (labels.Rows, created, created.Estimate((labels.Rows + labels.TestRows) / sites));
        }

        return CountSteps(state, stage, _last.Value.Estimate) with { Cost = _last.Value.Cost, Sites = present };
    }

    private static int CountUsualIterations(CostEstimate estimate) => (int)(UsualShare * estimate.Iterations);

    private RunOutlook CountSteps(ContestState state, string stage, CostEstimate estimate)
    {
        const int Closing = CostEstimate.ClosingQueries;
        switch (state)
        {
            case RacingTrees race:
                int grown = race.Trees.Max(entry => _grower.ListLosses(race, entry).Length);
                return new(stage, (int)Phase.Trees, grown, CountIterations(race, estimate) + Closing);
            case RefittingTrees refit:
                return new(stage, (int)Phase.Trees, Done: 0, TreeStage.CountRefitLeft(refit) + Closing);
            case WithTrees or Challenging or Decided:
                return new(stage, (int)Phase.Closing, Done: 0, Closing);
            default:
                int usual = CostEstimate.PlanningQueries + (estimate.FitsLinear ? CostEstimate.LinearQueries : 0);
                int queries = Math.Max(LinearQueriesLeftMin, usual - state.Step);
                double iterations = CountLaterIterations(state, estimate);
                return new(stage, (int)Phase.Queries, state.Step, queries + (iterations * estimate.IterationPace) + Closing)
                {
                    LaterBytes = iterations * estimate.TreeBytes,
                };
        }
    }

    /// <summary>A race that waits for a newcomer's linear fits does not change meanwhile.</summary>
    private double CountLaterIterations(ContestState state, CostEstimate estimate)
    {
        if (state.Memory.Race is not { } key)
        {
            return CountUsualIterations(estimate);
        }

        if (_waiting?.Key != key)
        {
            _waiting = (key, CountIterations(problem.Recall<WithTrees>(key), estimate));
        }

        return _waiting.Value.Iterations;
    }

    /// <summary>Half of an iteration's cost is taken as fixed, and half as that of the kinds that still grow.</summary>
    private double CountIterations(WithTrees race, CostEstimate estimate)
    {
        double tolerance = problem.PlanCosts(race.Setup).Tolerance;
        double[] rests =
        [
            .. from entry in race.Trees
               where entry.End is null
               let first = entry.ListModels().Max(trial => trial.Training!.IterationsMin)
               select TreeStage.EstimateRest(_grower.ListLosses(race, entry), first, CountUsualIterations(estimate), tolerance),
        ];
        return rests is [] ? 0 : (rests.Max() + rests.Average()) / 2;
    }
}
