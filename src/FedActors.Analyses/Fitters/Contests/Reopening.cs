using FedActors.Analyses.Fitters.Contests.States;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// Keeps the candidates that a contest has finished, and continues them for a newcomer: first the linear ones, then the trees.
/// </summary>
internal sealed class Reopening(ContestProblem problem)
{
    private readonly IContestStage _trees = new TreeStage(problem);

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
        (FittingLinear? linear, WithTrees? race) = (FindLinear(state), FindRace(state));
        bool isNew = AdmissionStage.IsDue(problem, state) || linear?.Cohort!.Covers(change.After) == false;
        if (!isNew && state is not FittingLinear)
        {
            ContestState? next = state is Decided or Comparing ? state : _trees.Regroup(state, change);
            return next is null ? null : next with { Memory = state.Memory };
        }

        ContestMemory memory = state.Memory;
        if (isNew && new BestSoFar(problem).Find(state) is { } best)
        {
            memory = memory with { Best = problem.Store(best) };
        }

        // A final fit without sums could not replace a site that leaves.
        linear = !isNew && state is RefittingLinear { Paths: [{ Fits: [{ Best: not null }] }] } refit ? refit : linear;
        if (change.EarlierColumns is not null)
        {
            var widening = new ContestWidening(problem, state.Setup);
            linear = linear is null ? null : widening.Widen(linear);
            race = null;
        }

        race = race is null ? null : (WithTrees?)_trees.Regroup(race, change);
        if (linear is null)
        {
            return race is null ? null : race with { Memory = memory with { Race = null } };
        }

        return linear with
        {
            Paths = Array.FindAll(linear.Paths, path => race is null || path.Link == race.Link),
            Memory = memory with { Race = race is null ? null : problem.Store(race) },
        };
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

        return HoldsTreeCandidates(ended) ? ended.Memory with { Race = problem.Store(ended) } : ended.Memory;
    }

    private FittingLinear? FindLinear(WithSetup state) =>
        (FittingLinear?)(HoldsLinearCandidates(state) ? state : Recall(state.Memory.Linear, state.Setup));

    private WithTrees? FindRace(WithSetup state)
    {
        var race = (WithTrees?)(HoldsTreeCandidates(state) ? state : Recall(state.Memory.Race, state.Setup));
        return race is Comparing ? new RacingTrees(race.Setup, race.Link, race.Linear, race.Trees) : race;
    }

    private WithSetup? Recall(string? key, ContestSetup setup) =>
        key is null ? null : problem.Recall<WithSetup>(key) with { Setup = setup };
}
