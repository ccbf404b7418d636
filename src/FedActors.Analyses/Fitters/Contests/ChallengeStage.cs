using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.Numerics;
using FedActors.Analyses.SavedModels.AutoModels;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// Scores the simple methods and the best correction on the same validation rows. One that beats exponential smoothing by more
/// than chance wins. A correction with a smaller lead is applied in part. The winner's errors set the width of its intervals.
/// </summary>
internal sealed class ChallengeStage(ContestProblem problem) : IContestStage<Challenging>
{
    private const string Rows = "validation rows", Squares = "squared errors", Sizes = "absolute errors";

    // A candidate gains about the loss of this many rows by chance, and more if no known column gives a reason to correct.
    private const double ChanceRows = 20, SearchedChanceRows = 40;

    // With this many validation rows, half of a doubtful correction is applied.
    private const double HalfShareRows = 200;

    // In the order of SimpleMethod. The correction comes after them.
    private static readonly CandidateKind[] Simple = [CandidateKind.Smoothing, CandidateKind.LastValue, CandidateKind.LastSeason];

    private static int Entrants => Simple.Length + 1;

    public string Describe(Challenging state) => "comparing the candidates";

    public ContestQuery Ask(Challenging state) => problem.AskWithPlan(state.Stage, state.Setup) with
    {
        Models = [.. state.Setup.Folds.Zip(state.FoldModels, (each, key) => new FoldModel(each.Fold, Load(key).ForSites()))],
    };

    public SumLayout Layout(ContestQuery query) => problem.BasisOf(query).Plan.Smoothing is null
        ? throw new DisclosureException("the query's plan has no simple forecasts")
        : new SumLayout().Fixed(SumTopic.ValidationLosses, Rows)
            .Exact(SumTopic.ValidationLosses, Squares, Entrants * query.Models!.Length)
            .Exact(SumTopic.ValidationLosses, Sizes, Entrants);

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum)
    {
        ContestRows rows = problem.RowsOf(query, data);
        foreach ((int at, FoldModel fold) in query.Models!.Index())
        {
            int[] scored = rows.SelectValidation(fold.Fold);
            PlannedRows features = rows.Planned.Subset(scored);
            sum.Integers(Rows)[0] += scored.Length;
            PlannedModel[] models = [.. Enum.GetValues<SimpleMethod>().Select(PlannedModel.CreateSimple), fold.Model];
            foreach ((int entrant, PlannedModel model) in models.Index())
            {
                OrderlessSum squares = default, sizes = default;
                foreach ((int row, double value) in new PlannedScorer(rows.Basis.Plan, model).Predict(features).Index())
                {
                    double error = SimpleForecast.Scale(rows.Outcomes[scored[row]] - value, features.Simple![row].Unit);
                    squares.Add(error * error);
                    sizes.Add(ForecastInterval.MeasureSize(error, features.Simple[row]));
                }

                sum.Values(Squares)[(entrant * query.Models!.Length) + at] = squares.Value;
                sum.Values(Sizes)[entrant] += sizes.Value;
            }
        }
    }

    public ContestState Update(Challenging state, SumReader total)
    {
        long rows = total.Integers(Rows)[0];
        if (rows == 0)
        {
            return new Decided(state.Setup, state.Ranking, state.Model);
        }

        FeaturePlan plan = problem.PlanOf(state.Setup);
        double[][] squares = [.. total.Values(Squares).Chunk(state.FoldModels.Length)];
        var loss = new ModelLoss(plan.Label, Link.Identity);
        double[] losses = Array.ConvertAll(squares, folds => loss.Standardise(folds.Sum() / rows));
        Ranking learnt = state.Ranking.Rescore(losses[^1]);
        (int best, double? share) = Choose(squares, rows);
        Candidate correction = learnt.Winner with { Share = share };
        Candidate[] entrants = [.. Simple.Zip(losses, (kind, own) => new Candidate(kind, own)), correction];

        PlannedModel model =
            best < Simple.Length ? PlannedModel.CreateSimple((SimpleMethod)best) : Load(state.Model).Scale((float)(share ?? 1));
        double sizes = double.Lerp(total.Values(Sizes)[0], total.Values(Sizes)[best], share ?? 1);
        model = model with { ErrorScale = ForecastInterval.Calibrate(sizes, rows) };
        IEnumerable<Candidate> all = entrants[..^1]
            .Where(each => each.Kind != CandidateKind.LastSeason || plan.Series!.Season > 0)
            .Concat(learnt.Candidates.Select(each => each == learnt.Winner ? correction : each));
        var ranking = new Ranking([.. all], entrants[best]);
        return new Decided(state.Setup, ranking, problem.Store(model, ContestJson.Default.PlannedModel));
    }

    /// <summary>Returns the winner's place among the entrants, and its <see cref="Candidate.Share"/>.</summary>
    private (int Best, double? Share) Choose(double[][] squares, long rows)
    {
        int correction = Entrants - 1;
        double FindChance(int at) => (at == correction && problem.Options.Known is [] ? SearchedChanceRows : ChanceRows) / rows;
        int best = Enumerable.Range(0, Entrants).MaxBy(at => at == 0 ? 0 : MeasureLead(squares[at], squares[0]) - FindChance(at));
        if (best == 0 && squares[correction].Sum() < squares[0].Sum())
        {
            return (correction, Math.Round(rows / (rows + HalfShareRows), 3));
        }

        return (best, null);
    }

    /// <summary>
    /// Returns the folds' mean gain, less its standard error. Smoothing improves as a series grows, so the gain counts only as
    /// far as the latest fold has it.
    /// </summary>
    private static double MeasureLead(double[] challenger, double[] smoothing)
    {
        double[] gains = [.. challenger.Zip(smoothing, (own, other) => other > 0 ? 1 - (own / other) : 0)];
        double mean = gains.Average();
        double variance = gains.Average(gain => (gain - mean) * (gain - mean)) / Math.Max(1, gains.Length - 1);
        return Math.Min(mean, gains[0]) - Math.Sqrt(variance);
    }

    private PlannedModel Load(string key) => problem.Load(key, ContestJson.Default.PlannedModel);
}
