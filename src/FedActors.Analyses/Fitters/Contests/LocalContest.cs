using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.SavedModels.AutoModels;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>Holds a contest on one site's rows, on the calling thread.</summary>
internal static class LocalContest
{
    /// <returns>The last state, and a function that returns the winner as it was trained without a fold.</returns>
    public static (Decided End, Func<int, PlannedModel> AssembleFold) Run(
        ContestProblem problem, ISiteData data, CancellationToken cancellation)
    {
        var contest = new Contest(problem, _ => new AnalysisResult(StudyPlan.AutoKind));
        ContestState state = contest.Start();
        WithTrees? folds = null;
        while (contest.Ask(state) is { } query)
        {
            cancellation.ThrowIfCancellationRequested();
            folds = state switch
            {
                Comparing finalists => finalists,
                RefittingLinear refit =>
                    new Comparing(
                        refit.Setup, refit.Paths[0].Link, new(refit.Ranking, refit.FoldWeights, Weights: ""), Trees: []),
                _ => folds,
            };
            SumLayout layout = contest.Layout(query);
            var sum = new SumWriter(layout);
            contest.Answer(query, data, sum);
            state = contest.Update(state, new SumReader(layout, sum.Encode(data)));
        }

        var end = (Decided)state;
        return (end, fold => new TreeGrower(problem).Assemble(folds!, end.Ranking.Winner, fold));
    }
}
