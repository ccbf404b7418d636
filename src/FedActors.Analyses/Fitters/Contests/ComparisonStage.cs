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
               from fold in state.Setup.Folds
               select new FoldModel(fold.Fold, Assemble(state, candidate.Kind, fold.Fold).ForSites()),
        ],
    };

    public SumLayout Layout(ContestQuery query)
    {
        SumLayout layout = new SumLayout().Exact(SumTopic.ValidationLosses, Losses, query.Models!.Length);
        return problem.HasFixedSites ? layout : CohortCount.AddTo(layout, problem);
    }

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum)
    {
        ContestRows rows = problem.RowsOf(query, data);
        if (!problem.HasFixedSites)
        {
            CohortCount.Answer(rows, sum);
        }

        foreach (IGrouping<int, (int, FoldModel)> fold in query.Models!.Index().GroupBy(each => each.Item.Fold))
        {
            int[] scored = rows.SelectValidation(fold.Key);
            (PlannedRows features, double[] labels) = (rows.Planned.Subset(scored), rows.SelectLabels(scored));
            foreach ((int at, FoldModel each) in fold)
            {
                sum.Values(Losses)[at] = new PlannedScorer(rows.Basis.Plan, each.Model.Decode()).Measure(features, labels);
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
        if (problem.HasFixedSites || state.Linear is not { } linear)
        {
            return ListCandidates(state);
        }

        return ListCandidates(state).Where(each => each.Kind == CandidateKind.LinearAndTrees || FindShifts(state) is [])
            .Prepend(linear.Ranking.Winner);
    }

    private PlannedModel Assemble(Comparing state, CandidateKind kind, int fold)
    {
        PlannedModel model = _grower.Assemble(state, kind, fold);
        return FindShifts(state) is [_, ..] shifts
            ? model with { BaseMargins = [.. model.BaseMargins.Zip(shifts, (margin, shift) => (float)(margin + shift))] }
            : model;
    }

    private Ranking Rank(Comparing state, double[] sums)
    {
        IEnumerable<double> losses = sums.Chunk(state.Setup.Folds.Length).Select(each => each.Sum() / state.Setup.ValidationRows);
        Candidate[] finalists = [.. ListFinalists(state).Zip(losses, (each, loss) => each with { Loss = loss })];
        return finalists[0] is { Kind: < CandidateKind.Trees, Loss: { } ofLinear }
            ? Ranking.AddTrees(state.Linear!.Ranking.Rescore(ofLinear), finalists[1..])
            : Ranking.AddTrees(state.Linear?.Ranking, finalists);
    }
}
