using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.SavedModels.AutoModels;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// Scores the candidates with trees as the linear ones were scored, and names the winner. If the sites may change, the best
/// linear model is scored again, so that all finalists have the same rows.
/// </summary>
internal sealed class ComparisonStage(ContestProblem problem) : IContestStage<Comparing>
{
    private const string Losses = "validation losses";

    private readonly TreeGrower _grower = new(problem);

    public string Describe(Comparing state) => "comparing the candidates";

    public ContestQuery Ask(Comparing state) => problem.AskWithPlan(state.Stage, state.Setup) with
    {
        Models =
        [
            .. from candidate in ListFinalists(state)
               where candidate.TreesWeight is null
               from fold in state.Setup.Folds
               select new FoldModel(fold.Fold, Assemble(state, candidate, fold.Fold).ForSites()),
        ],
        Blends = ListFinalists(state).Any(each => each.TreesWeight is not null) ? TreeBlend.Weights : null,
    };

    public SumLayout Layout(ContestQuery query)
    {
        int blends = (query.Blends?.Length ?? 0) * query.Models!.DistinctBy(each => each.Fold).Count();
        SumLayout layout = new SumLayout().Exact(SumTopic.ValidationLosses, Losses, query.Models!.Length + blends);
        return problem.HasFixedSites ? layout : CohortCount.AddTo(layout, problem);
    }

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum)
    {
        ContestRows rows = problem.RowsOf(query, data);
        if (!problem.HasFixedSites)
        {
            CohortCount.Answer(rows, sum);
        }

        IGrouping<int, (int, FoldModel)>[] folds = [.. query.Models!.Index().GroupBy(each => each.Item.Fold)];
        foreach ((int place, IGrouping<int, (int, FoldModel)> fold) in folds.Index())
        {
            int[] scored = rows.SelectValidation(fold.Key);
            (PlannedRows features, double[] labels) = (rows.Planned.Subset(scored), rows.SelectLabels(scored));
            PlannedScorer? scorer = null;
            (double[] earlier, double[] last) = ([], []);
            foreach ((int at, FoldModel each) in fold)
            {
                scorer = new PlannedScorer(rows.Basis.Plan, each.Model.Decode());
                (earlier, last) = (last, scorer.ComputeMargins(features));
                sum.Values(Losses)[at] = scorer.MeasureMargins([.. last], labels);
            }

            foreach ((int blend, double weight) in (query.Blends ?? []).Index())
            {
                sum.Values(Losses)[query.Models!.Length + (blend * folds.Length) + place] =
                    scorer!.MeasureMargins(Blend(earlier, last, weight), labels);
            }
        }
    }

    public ContestState Update(Comparing state, SumReader total)
    {
        Comparing counted = problem.HasFixedSites ? state : state with { Setup = CohortCount.Update(state.Setup, total) };
        if (!FindShifts(counted).SequenceEqual(FindShifts(state)))
        {
            return counted;
        }

        Ranking ranking = counted.Setup.ValidationRows > 0
            ? Rank(counted, total.Values(Losses))
            : new BestSoFar(problem).Rank(state) ?? Ranking.Create([.. ListCandidates(state)]);
        return TreeStage.BeginRefit(problem, counted, ranking);
    }

    /// <summary>Returns one candidate for each kind of trees, and then their average.</summary>
    public static IEnumerable<Candidate> ListCandidates(WithTrees state)
    {
        var linear = new Candidate(CandidateKind.Average, Loss: null)
        {
            IsMultiplicative = state.Link == Link.Log, Penalty = state.Linear?.Ranking.Winner.Penalty,
        };
        foreach (TreeEntry entry in state.Trees)
        {
            Candidate grown = linear with { Trees = entry.Count, End = entry.End };
            yield return entry.IsStacked
                ? grown with { Kind = CandidateKind.LinearAndTrees }
                : grown with { Kind = CandidateKind.Trees, Penalty = null };
        }

        if (state.Trees.Length > 1)
        {
            yield return linear with { Trees = state.Trees.Sum(entry => entry.Count) };
        }
    }

    private static double[] Blend(double[] first, double[] second, double weight) => first.Length == second.Length
        ? [.. first.Zip(second, (one, other) => (weight * one) + ((1 - weight) * other))]
        : throw new DisclosureException("the query asks for an average, but has only one model");

    /// <summary>
    /// If a class has left with its sites, the others' rows would favour a candidate that has forgotten it. So the margins are
    /// shifted to the cohort's shares of the classes. Returns an empty array if no class is absent.
    /// </summary>
    private static double[] FindShifts(Comparing state)
    {
        double[] logs =
            state.Setup.Survey.Roll is { LacksClass: true } roll ? Array.ConvertAll(roll.CompareShares(), Math.Log) : [];
        return logs is [var first, var second] ? [second - first] : logs;
    }

    /// <summary>No row can show whether trees alone know an absent class, whereas the linear model has kept it.</summary>
    private IEnumerable<Candidate> ListFinalists(Comparing state)
    {
        IEnumerable<Candidate> candidates = ListCandidates(state).SelectMany(ListBlends);
        if (problem.HasFixedSites || state.Linear is not { } linear)
        {
            return candidates;
        }

        return candidates.Where(each => each.Kind == CandidateKind.LinearAndTrees || FindShifts(state) is [])
            .Prepend(linear.Ranking.Winner);
    }

    private IEnumerable<Candidate> ListBlends(Candidate candidate) =>
        candidate.Kind == CandidateKind.Average && problem.Study.IsCheapContest
            ? TreeBlend.Weights.Select(weight => candidate with { TreesWeight = weight })
            : [candidate];

    private PlannedModel Assemble(Comparing state, Candidate candidate, int fold)
    {
        PlannedModel model = _grower.Assemble(state, candidate, fold);
        return FindShifts(state) is [_, ..] shifts
            ? model with { BaseMargins = [.. model.BaseMargins.Zip(shifts, (margin, shift) => (float)(margin + shift))] }
            : model;
    }

    private Ranking Rank(Comparing state, double[] sums)
    {
        IEnumerable<double> losses = sums.Chunk(state.Setup.Folds.Length).Select(each => each.Sum() / state.Setup.ValidationRows);
        Candidate[] finalists =
        [
            .. ListFinalists(state).Zip(losses, (each, loss) => each with { Loss = loss })
                .GroupBy(each => each.Kind, (_, blends) => blends.MinBy(each => each.Loss)!),
        ];
        Ranking ranking = finalists[0] is { Kind: < CandidateKind.Trees, Loss: { } ofLinear }
            ? Ranking.AddTrees(state.Linear!.Ranking.Rescore(ofLinear), finalists[1..])
            : Ranking.AddTrees(state.Linear?.Ranking, finalists);
        return problem.Study.IsCheapContest
            ? TreeBlend.PreferAverage(ranking, problem.PlanOf(state.Setup).Label.Kind, state.Setup.ValidationRows)
            : ranking;
    }
}
