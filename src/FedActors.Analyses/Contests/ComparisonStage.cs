using FedActors.Analyses.AutoModels;
using FedActors.Analyses.Features;

namespace FedActors.Analyses.Contests;

/// <summary>Scores the candidates with trees as the linear ones were scored, and names the winner.</summary>
internal sealed class ComparisonStage(ContestProblem problem) : IContestStage
{
    private const string Losses = "validation losses";

    // A candidate within this share of the lowest loss ties with it.
    private const double Tie = 0.002;

    private readonly TreeGrower _grower = new(problem, isRefit: false);

    /// <summary>Returns the index of the first candidate that ties with the best.</summary>
    public static int Choose(Candidate[] simplestFirst) =>
        Array.FindIndex(simplestFirst, candidate => candidate.Loss <= (1 + Tie) * simplestFirst.Min(each => each.Loss));

    public ContestState Begin(ContestState state) => state.Trees is null ? state.EndStage() : state;

    public string Describe(ContestState state) => "comparing the candidates";

    public ContestQuery Ask(ContestState state) => problem.AskWithPlan(state) with
    {
        Models =
        [
            .. from candidate in ListCandidates(state)
               from fold in state.Folds!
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

    public ContestState Update(ContestState state, SumReader total)
    {
        IEnumerable<double> losses =
            total.Values(Losses).Chunk(state.Folds!.Length).Select(sums => sums.Sum() / state.ValidationRows);
        Candidate[] all =
            [.. state.Candidates ?? [], .. ListCandidates(state).Zip(losses, (each, loss) => each with { Loss = loss })];

        // Of the linear candidates, only the best has been fitted to all training rows.
        Candidate[] eligible = Array.FindAll(all, each => each == state.Winner || each.Kind >= CandidateKind.Trees);
        return state.EndStage() with { Candidates = all, Winner = eligible[Choose(eligible)] };
    }

    private static IEnumerable<Candidate> ListCandidates(ContestState state)
    {
        var linear = new Candidate(CandidateKind.Average, Loss: null)
        {
            IsMultiplicative = state.Link == Link.Log, Penalty = state.Winner?.Penalty,
        };
        foreach (TreeEntry entry in state.Trees!)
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
