using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.SavedModels.AutoModels;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// Finds the best model of a contest that cannot continue. A candidate that has not been trained on all rows is delivered as the
/// mean of its folds' models.
/// </summary>
internal sealed class BestSoFar(ContestProblem problem)
{
    private readonly TreeGrower _grower = new(problem);

    /// <summary>Returns null if nothing has been learnt.</summary>
    public Decided? Find(ContestState state) => state switch
    {
        Decided done => done,
        Challenging last => new Decided(last.Setup, last.Ranking, last.Model),
        FittingLinear when state.Memory.Best is { } earlier => problem.Recall<Decided>(earlier),
        ChoosingPenalties choice => ChoosePath(choice),
        RefittingLinear refit => StopRefit(refit),
        RefittingTrees refit => StopRefit(refit),
        WithTrees race => Rank(race) is { } ranking ? Assemble(race, ranking) : null,
        _ => null,
    };

    /// <summary>Ranks the candidates by the losses that they reported while they grew. Returns null if there is none.</summary>
    public Ranking? Rank(WithTrees race)
    {
        var loss = new ModelLoss(problem.PlanOf(race.Setup).Label, race.Link);
        Candidate[] trees =
        [
            .. from each in race.Trees.Zip(ComparisonStage.ListCandidates(race))
               let curve = _grower.ListLosses(race, each.First).Take(1 + each.First.Count).ToArray()
               where curve.Length > 1
               select each.Second with { Loss = Standardise(race, curve[^1], loss) },
        ];
        return trees is [] ? race.Linear?.Ranking : Ranking.AddTrees(race.Linear?.Ranking, trees);
    }

    /// <summary>
    /// Trees report their own loss, which need not be the contest's measure. The stacked trees begin with the linear model, whose
    /// loss is thus known in both units.
    /// </summary>
    private double Standardise(WithTrees race, double ofTrees, ModelLoss loss)
    {
        if (race.Linear?.Ranking.Winner.Loss is not { } linear)
        {
            return loss.Standardise(ofTrees);
        }

        double[] stacked = _grower.ListLosses(race, race.Trees.First(entry => entry.IsStacked));
        return stacked is [> 0 and var first, ..] ? ofTrees * linear / first : linear;
    }

    private Decided? ChoosePath(ChoosingPenalties state)
    {
        PenaltyPath[] paths = [.. state.Paths.Select(path => TakeProgress(state, path)).Where(path => path.Best is not null)];
        if (paths is [])
        {
            return null;
        }

        var ranking = Ranking.Create(Array.ConvertAll(paths, path => path.Best!));
        PenaltyPath best = paths.First(path => path.Best == ranking.Winner);
        return Decide(state, ranking, best.BestWeights!.Select(weights => problem.CreateLinear(state.Setup, best.Link, weights)));
    }

    /// <summary>Fits that have not converged count too, once they have left the constant.</summary>
    private static PenaltyPath TakeProgress(ChoosingPenalties state, PenaltyPath path) =>
        path.Fits.Any(HasMoved) ? LinearStage.KeepIfBest(path, LinearStage.Validate(state, path)) : path;

    private static bool HasMoved(Descent fit) => fit.Best?.Weights.Any(weight => weight != 0) == true;

    private Decided? StopRefit(RefittingLinear state)
    {
        (Link link, Descent fit) = (state.Paths[0].Link, state.Paths[0].Fits[0]);
        return state.FoldWeights is [] && !HasMoved(fit)
            ? null
            : Decide(state, state.Ranking, [problem.CreateLinear(state.Setup, link, fit.Best?.Weights ?? fit.Trial!)]);
    }

    private Decided? StopRefit(RefittingTrees state)
    {
        if (state.Trees[0].Final is not null)
        {
            return Assemble(state, state.Ranking);
        }

        if (state.Memory.Race is { } race)
        {
            return Assemble(problem.Recall<WithTrees>(race), state.Ranking);
        }

        // The contest has no folds, or release 0.6.0 has discarded their trees.
        if (state.Linear is { } linear)
        {
            return Assemble(state, linear.Ranking);
        }

        PlannedModel grown = _grower.AssembleSingle(state, CandidateKind.Trees, ContestRows.NoFold);
        return grown.Trees is [] ? null : Decide(state, Ranking.Create([state.Ranking.Winner with { Loss = null }]), [grown]);
    }

    private Decided Assemble(WithTrees race, Ranking ranking)
    {
        bool hasFinal = ranking.Winner.Kind < CandidateKind.Trees || race.Trees[0].Final is not null;
        IEnumerable<int> folds = hasFinal ? [ContestRows.NoFold] : race.Setup.Folds.Select(each => each.Fold);
        return Decide(race, ranking, folds.Select(fold => _grower.Assemble(race, ranking.Winner, fold)));
    }

    private Decided Decide(WithSetup state, Ranking ranking, IEnumerable<PlannedModel> models) =>
        new(state.Setup, ranking, problem.Store(PlannedModel.Average([.. models]), ContestJson.Default.PlannedModel));
}
