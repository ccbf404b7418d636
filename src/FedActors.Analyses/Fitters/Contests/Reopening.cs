using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.SavedModels.TreeModels;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// Keeps the candidates that a contest has finished, and continues them for a newcomer: first the linear ones, then the trees.
/// </summary>
internal sealed class Reopening(ContestProblem problem)
{
    private readonly TreeStage _trees = new(problem);

    /// <summary>Returns the state after a round with its memory. A race that has waited for the linear fits resumes.</summary>
    public ContestState Follow(ContestState before, ContestState after)
    {
        ContestMemory memory = before.Memory;
        if (after.Stage == before.Stage)
        {
            return after with { Memory = memory };
        }

        if (before is RefittingLinear && after is WithTrees fresh && memory.Race is { } race)
        {
            return problem.Recall<WithTrees>(race) with
            {
                Setup = fresh.Setup, Linear = fresh.Linear, Memory = memory with { Race = null },
            };
        }

        return after with { Memory = Remember(before) };
    }

    /// <summary>Returns null if the contest must begin again.</summary>
    public ContestState? Regroup(WithSetup state, CohortChange change)
    {
        var linear = (FittingLinear?)(HoldsLinearCandidates(state) ? state : Recall(state.Memory.Linear, state.Setup));
        var race = (WithTrees?)(HoldsTreeCandidates(state) ? state : Recall(state.Memory.Race, state.Setup));
        if (change.EarlierColumns is not null)
        {
            var widening = new ContestWidening(problem, state.Setup);
            linear = linear is null ? null : widening.Widen(linear);
            race = race is null ? null : race with { Setup = widening.Setup };
            if (race is not null && problem.Raw.Classes > TreeOptions.ClassesMax)
            {
                return null;
            }
        }

        WithTrees? trees = race is null ? null : (WithTrees)_trees.Regroup(race, change);
        if (linear is not null && (state is FittingLinear || HandoverStage.HasNewcomer(problem, linear)))
        {
            return ContinueLinear(state, linear, trees, change);
        }

        bool growsWithoutFolds = trees is RefittingTrees && (state is not Decided || change.Newcomers is not []);
        if (trees is RacingTrees || growsWithoutFolds)
        {
            return trees! with { Memory = state.Memory with { Race = null } };
        }

        ContestState next = state is RefittingTrees refit ? _trees.Regroup(refit, change) : state;
        return next with { Memory = state.Memory with { Race = Store(trees) } };
    }

    private static bool HoldsLinearCandidates(ContestState state) =>
        state is ChoosingPenalties or RefittingLinear { Setup.Folds: [] };

    private static bool HoldsTreeCandidates(ContestState state) =>
        state is RacingTrees or Comparing or RefittingTrees { Setup.Folds: [] };

    private ContestMemory Remember(ContestState ended)
    {
        if (HoldsLinearCandidates(ended) && !problem.HasFixedSites)
        {
            return ended.Memory with { Linear = problem.Store(ended) };
        }

        return ended is not RacingTrees && HoldsTreeCandidates(ended) ? ended.Memory with { Race = Store(ended) } : ended.Memory;
    }

    private FittingLinear ContinueLinear(WithSetup state, FittingLinear candidates, WithTrees? race, CohortChange change)
    {
        ContestMemory memory = state.Memory with { Race = Store(race) };
        if (state is not FittingLinear)
        {
            Study earlier = problem.Study with { Columns = change.EarlierColumns ?? problem.Study.Columns };
            memory = memory with { Best = Store(new BestSoFar(new ContestProblem(problem.Options, earlier)).Find(state)) };
        }

        // A final fit without sums could not replace a site that leaves, so the candidates repeat their last round.
        if (state is RefittingLinear { Paths: [{ Fits: [{ Best: not null }] }] } refit
            && !HandoverStage.HasNewcomer(problem, candidates))
        {
            return refit with { Memory = memory };
        }

        // The trees that exist have decided the link.
        PenaltyPath[] paths = Array.FindAll(candidates.Paths, path => race is null || path.Link == race.Link);
        return candidates with { Paths = paths, Memory = memory };
    }

    private string? Store(ContestState? state) => state is null ? null : problem.Store(state);

    private WithSetup? Recall(string? key, ContestSetup setup) =>
        key is null ? null : problem.Recall<WithSetup>(key) with { Setup = setup };
}
