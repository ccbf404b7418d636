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
    private readonly ConcurrentDictionary<(bool IsStacked, int Fold, string Setup), SeedBooster> _boosters = new();

    public TreeEntry Start(WithTrees state, bool isStacked, int count)
    {
        TreeProblem trees = CreateProblem(state, isStacked, TreeRecipe.CountMax);
        float[][] edges = problem.Load(state.Setup.Edges, ContestJson.Default.SingleArrayArray);
        BoostSetup setup =
            state.Setup.Labels.SetupWith(trees, [.. problem.PlanOf(state.Setup).SelectForTrees().Select(at => edges[at])]);
        setup = setup with { BaseMargins = problem.CreateLinear(state.Setup, state.Link, []).BaseMargins,
            IsPoisson = state.Link == Link.Log };
        setup = setup.Stagger(trees, state.Setup.Labels.Rows);
        var first = SeedBooster.Start(SeedBooster.StoreSetup(problem.Pages, setup), trees, state.Setup.Labels);
        var final = new FoldTrial(ContestRows.NoFold, Rows: 0, Sites: 0);
        TreeEntry entry = state is RefittingTrees
            ? new(isStacked, [final], count)
            : new(isStacked, state.Setup.Folds, count) { Final = final };
        return entry.MapModels(_ => first);
    }

    /// <summary>Prepares one kind of trees for another cohort. A newcomer lets trees that have ended grow again.</summary>
    public TreeEntry Regroup(WithTrees state, TreeEntry entry, CohortChange change)
    {
        int limit = FindLimit(entry);
        var regrouping = new TreeRegrouping(CreateProblem(state, entry.IsStacked, limit), problem.Pages, change)
        {
            BaseMargins = problem.CreateLinear(state.Setup, state.Link, []).BaseMargins,
        };
        TreeEntry next = entry.MapModels(trial => regrouping.Apply(trial.Training!, entry.Count, limit));
        return entry.Final is { Training: { } final } && regrouping.BringsNewcomer(final)
            ? next with { End = null, Loss = null, Count = next.ListModels().Max(trial => trial.Training!.IterationsMin) }
            : next with { Loss = null };
    }

    public SeedBooster FindBooster(WithTrees state, TreeEntry entry, FoldTrial trial) =>
        _boosters.GetOrAdd((entry.IsStacked, trial.Fold, trial.Training!.Setup), key =>
    {
        TreeProblem trees = CreateProblem(state, entry.IsStacked, FindLimit(entry));
        BoostSetup setup = problem.LoadSetup(key.Setup);
        bool isScored = trial.Fold != ContestRows.NoFold;
        return new SeedBooster(trees, new TestMetrics(trees), problem.Pages, setup, earlier: [], isScored)
        {
            Models = state.Trees.Sum(each => each.ListModels().Length),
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

    /// <summary>Returns a candidate's model for a fold.</summary>
    public PlannedModel Assemble(WithTrees state, Candidate candidate, int fold)
    {
        if (candidate.Kind != CandidateKind.Average)
        {
            return AssembleSingle(state, candidate.Kind, fold);
        }

        return PlannedModel.Blend(
            AssembleSingle(state, CandidateKind.Trees, fold), AssembleSingle(state, CandidateKind.LinearAndTrees, fold),
            (float)(candidate.TreesWeight ?? 0.5));
    }

    /// <summary>Returns a model that is no average. Stacked trees that are absent count as none.</summary>
    public PlannedModel AssembleSingle(WithTrees state, CandidateKind kind, int fold)
    {
        PlannedModel start = FindStart(state, isStacked: kind != CandidateKind.Trees, fold);
        TreeEntry? entry = state.Trees.FirstOrDefault(each => each.IsStacked == (kind != CandidateKind.Trees));
        if (entry is null || kind < CandidateKind.Trees)
        {
            return start;
        }

        FoldTrial trial = entry.ListModels().First(each => each.Fold == fold);
        int count = trial == entry.Final ? entry.FinalCount : entry.Count;
        return start with { Trees = FindBooster(state, entry, trial).Ensemble(trial.Training!, count) };
    }

    /// <summary>Returns the validation loss after 0, 1, 2, ... iterations, as far as all folds have been scored.</summary>
    public double[] ListLosses(WithTrees state, TreeEntry entry)
    {
        (long Rows, double[][] History)[] all =
            [.. entry.Trials.Select(trial =>
                (Math.Max(1, trial.Rows), FindBooster(state, entry, trial).History(trial.Training!)))];
        return
        [
            .. Enumerable.Range(0, all.Min(each => each.History.Length))
                .Select(at => all.Sum(each => each.Rows * each.History[at][0]) / all.Sum(each => each.Rows)),
        ];
    }

    private static int FindLimit(TreeEntry entry) =>
        entry.Trials is [{ Fold: ContestRows.NoFold }] ? entry.Count : TreeRecipe.CountMax;

    private TreeProblem CreateProblem(WithTrees state, bool isStacked, int count) =>
        TreeRecipe.Create(problem.Study, problem.PlanOf(state.Setup), state.Link, state.Setup.Labels.Rows, isStacked, count);
}
