using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.SavedModels.AutoModels;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>Scores the candidates with trees as the linear ones were scored, and names the winner.</summary>
internal sealed class ComparisonStage(ContestProblem problem) : IContestStage<Comparing>
{
    private const string Losses = "validation losses";

    private readonly TreeGrower _grower = new(problem);

    public string Describe(Comparing state) => "comparing the candidates";

    public ContestQuery Ask(Comparing state) => problem.AskWithPlan(state.Stage, state.Setup) with
    {
        Models =
        [
            .. from candidate in ListCandidates(state)
               from fold in state.Setup.Folds
               select new FoldModel(fold.Fold, _grower.Assemble(state, candidate.Kind, fold.Fold).ForSites()),
        ],
    };

    public SumLayout Layout(ContestQuery query) => new SumLayout().Exact(Losses, query.Models!.Length);

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum)
    {
        ContestRows rows = problem.RowsOf(query, data);
        foreach ((int at, FoldModel each) in query.Models!.Index())
        {
            int[] scored = rows.SelectValidation(each.Fold);
            var scorer = new PlannedScorer(rows.Basis.Plan, each.Model);
            sum.Values(Losses)[at] = scorer.Measure(rows.Planned.Subset(scored), rows.SelectLabels(scored));
        }
    }

    public ContestState Update(Comparing state, SumReader total)
    {
        IEnumerable<double> losses =
            total.Values(Losses).Chunk(state.Setup.Folds.Length).Select(sums => sums.Sum() / state.Setup.ValidationRows);
        Ranking? linear = state.Linear?.Ranking;
        Candidate[] all =
            [.. linear?.Candidates ?? [], .. ListCandidates(state).Zip(losses, (each, loss) => each with { Loss = loss })];

        // Of the linear candidates, only the best has been fitted to all training rows.
        Candidate[] eligible = Array.FindAll(all, each => each == linear?.Winner || each.Kind >= CandidateKind.Trees);
        return TreeStage.BeginRefit(problem, state, new Ranking(all, Ranking.Choose(eligible)));
    }

    private static IEnumerable<Candidate> ListCandidates(Comparing state)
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
}
