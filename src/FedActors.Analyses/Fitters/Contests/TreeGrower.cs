using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.TreeModels;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>The seed node's side of the trees that grow in one stage.</summary>
internal sealed class TreeGrower(ContestProblem problem)
{
    private readonly ConcurrentDictionary<(bool IsStacked, int Fold), SeedBooster> _boosters = new();

    public TreeEntry Start(WithTrees state, bool isStacked, int count)
    {
        TreeProblem trees = CreateProblem(state, isStacked, TreeRecipe.CountMax);
        float[][] edges = problem.Load(state.Setup.Edges, ContestJson.Default.SingleArrayArray);
        BoostSetup setup =
            state.Setup.Labels.SetupWith(trees, [.. problem.PlanOf(state.Setup).SelectForTrees().Select(at => edges[at])]);
        setup = setup with { BaseMargins = problem.CreateLinear(state.Setup, state.Link, []).BaseMargins,
            IsPoisson = state.Link == Link.Log };
        var first = SeedBooster.Start(problem.Store(setup, BoostJson.Default.BoostSetup), trees.Outputs);
        FoldTrial[] trials = state is RefittingTrees ? [new FoldTrial(ContestRows.NoFold, Rows: 0, Sites: 0)] : state.Setup.Folds;
        return new TreeEntry(isStacked, Array.ConvertAll(trials, trial => trial with { Training = first }), count);
    }

    public SeedBooster FindBooster(WithTrees state, TreeEntry entry, FoldTrial trial) =>
        _boosters.GetOrAdd((entry.IsStacked, trial.Fold), _ =>
    {
        bool isRefit = state is RefittingTrees;
        int count = isRefit ? entry.Count : TreeRecipe.CountMax;
        TreeProblem trees = CreateProblem(state, entry.IsStacked, count);
        BoostSetup setup = problem.Load(trial.Training!.Setup, BoostJson.Default.BoostSetup);
        return new SeedBooster(trees, new TestMetrics(trees), problem.Pages, setup, earlier: [], hasTestRows: !isRefit)
        {
            Models = state.Trees.Sum(each => each.Trials.Length),
        };
    });

    /// <summary>Returns the model from which a fold's trees start.</summary>
    public PlannedModel FindStart(WithTrees state, bool isStacked, int fold)
    {
        if (!isStacked || state.Linear is not { } linear)
        {
            return problem.CreateLinear(state.Setup, state.Link, []);
        }

        string weights = fold == ContestRows.NoFold
            ? linear.Weights
            : linear.FoldWeights[Array.FindIndex(state.Setup.Folds, each => each.Fold == fold)];
        return problem.CreateLinear(state.Setup, state.Link, PackedFloats.Unpack(problem.Pages.Get(weights)));
    }

    /// <summary>Returns a candidate's model for a fold. Stacked trees that are absent count as none.</summary>
    public PlannedModel Assemble(WithTrees state, CandidateKind kind, int fold)
    {
        if (kind == CandidateKind.Average)
        {
            return PlannedModel.Average(
                Assemble(state, CandidateKind.Trees, fold), Assemble(state, CandidateKind.LinearAndTrees, fold));
        }

        PlannedModel start = FindStart(state, isStacked: kind != CandidateKind.Trees, fold);
        if (state.Trees.FirstOrDefault(each => each.IsStacked == (kind != CandidateKind.Trees)) is not { } entry)
        {
            return start;
        }

        FoldTrial trial = entry.Trials.First(each => each.Fold == fold);
        return start with { Trees = FindBooster(state, entry, trial).Ensemble(trial.Training!, entry.Count) };
    }

    /// <summary>Returns the validation loss after 0, 1, 2, ... iterations, as far as all folds have been scored.</summary>
    public double[] ListLosses(WithTrees state, TreeEntry entry)
    {
        (long Rows, double[][] History)[] all =
            [.. entry.Trials.Select(trial => (trial.Rows, FindBooster(state, entry, trial).History(trial.Training!)))];
        return
        [
            .. Enumerable.Range(0, all.Min(each => each.History.Length))
                .Select(at => all.Sum(each => each.Rows * each.History[at][0]) / all.Sum(each => each.Rows)),
        ];
    }

    private TreeProblem CreateProblem(WithTrees state, bool isStacked, int count) =>
        TreeRecipe.Create(problem.Study, problem.PlanOf(state.Setup), state.Link, state.Setup.Labels.Rows, isStacked, count);
}
