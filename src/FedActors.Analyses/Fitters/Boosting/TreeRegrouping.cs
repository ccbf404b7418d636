using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>Prepares a growing or finished model for another cohort.</summary>
/// <param name="problem">The problem after the change, which may have more classes, more categories or larger leaves.</param>
internal sealed class TreeRegrouping(TreeProblem problem, PageStore pages, CohortChange change)
{
    /// <summary>The base margins after the change; null to keep the model's own.</summary>
    public float[]? BaseMargins { get; init; }

    /// <summary>Whether a site is new to these trees. That holds once for each site, so none can keep them growing.</summary>
    public bool BringsNewcomer(TrainingState state) =>
        change.After.Select(each => each.Site).Except(ListSites(state)).Any();

    /// <param name="best">The number of iterations that the model would keep without a newcomer.</param>
    /// <param name="limit">The most iterations that it may have. A newcomer gets half of those since the last newcomer.</param>
    public TrainingState Apply(TrainingState state, int best, int limit)
    {
        if (BringsNewcomer(state))
        {
            state = MakeRoom(state, Math.Min(best + 1, Math.Min(limit - 1, (state.IterationsMin + limit) / 2)));
        }

        BoostSetup setup = SeedBooster.LoadSetup(pages, state.Setup);
        if (setup.BaseMargins.Length < problem.Outputs)
        {
            (state, setup) = (AddClasses(state), AddClasses(setup));
        }

        setup =
            setup with { BaseMargins = BaseMargins ?? setup.BaseMargins, CountsRows = setup.CountsRows || problem.LeafRowsMin > 1 };
        string[] present = [.. change.After.Select(each => each.Site)];

        // The sites of two shifts come and go one by one, so several changes can lie between two sums.
        string[] counted = state.Cohort is { IsCounted: false, CountedSites: { } earlier }
            ? earlier
            : [.. change.Before.Select(each => each.Site)];
        bool hasStayers = counted.Intersect(present).Any();
        CohortState cohort = new CohortCorrection(problem, setup).Change(state.Cohort!, state.Iteration, change.Absent.Count > 0);
        cohort = cohort with
        {
            Sites = [.. ListSites(state).Union(present)],
            CountedSites = counted,
            Events = hasStayers ? cohort.Events & ~CohortEvents.Replaced : cohort.Events | CohortEvents.Replaced,
        };
        return TreeLanes.ForgetSums(state) with { Setup = SeedBooster.StoreSetup(pages, setup), Cohort = cohort, Resends = true };
    }

    private IEnumerable<string> ListSites(TrainingState state) =>
        state.Cohort!.Sites ?? change.Before.Select(each => each.Site).Except(change.Newcomers);

    /// <summary>Drops the iterations beyond a number, and lets the model grow again.</summary>
    private TrainingState MakeRoom(TrainingState state, int keptMax)
    {
        int kept = Math.Min(state.Iteration, keptMax);
        CohortState cohort = state.Cohort!;
        state = state with
        {
            Cohort = cohort with { IterationsMin = kept + 1, Events = cohort.Events | CohortEvents.Joined }, BestValue = null,
        };
        if (kept == state.Iteration && state.Growth is not null)
        {
            return state;
        }

        return state with
        {
            Iteration = kept, Trees = pages.Truncate(state.Trees, kept), History = pages.Truncate(state.History, kept),
            Growth = new TreeGrowth(problem.GrownTrees).Save(), Later = null, StartsIteration = true,
        };
    }

    private TrainingState AddClasses(TrainingState state)
    {
        var empty = new Tree([TreeNode.Leaf(0) with { Cover = 1 }]);
        string? trees = null;
        foreach (byte[] page in pages.NewestFirst(state.Trees).Reverse())
        {
            Tree[] widened = Widen(TreeCodec.Decode(page), (tree, factor) => tree.MapLeaves(value => factor * value), empty);
            trees = pages.Append(trees, TreeCodec.WithStatistics(widened));
        }

        ShiftWeights? shift = state.Cohort!.Shift;
        shift = shift is null ? null : shift with { Weights = Widen(shift.Weights, (weight, _) => weight, 1) };
        return state with
        {
            Trees = trees, Growth = state.Growth is null ? null : new TreeGrowth(problem.GrownTrees).Save(), Later = null,
            Cohort = state.Cohort with { Shift = shift },
        };
    }

    private BoostSetup AddClasses(BoostSetup setup) => setup with
    {
        BaseMargins = Widen(setup.BaseMargins, (margin, factor) => factor * margin, (float)Math.Log(LabelCensus.EmptyClassShare)),
        ClassWeights = Widen(setup.ClassWeights, (weight, _) => weight, 1),
    };

    /// <param name="scale">Multiplies the single output of two classes, of which each gets half.</param>
    private T[] Widen<T>(T[] outputs, Func<T, float, T> scale, T added)
    {
        T[] known = outputs is [var logit] ? [scale(logit, -0.5f), scale(logit, 0.5f)] : outputs;
        return [.. known, .. Enumerable.Repeat(added, problem.Outputs - known.Length)];
    }
}
