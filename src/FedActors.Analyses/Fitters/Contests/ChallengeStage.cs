using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.Numerics;
using FedActors.Analyses.SavedModels.AutoModels;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// Scores the simple methods and the best correction on the same validation rows. Exponential smoothing stays, unless another
/// beats it by more than chance. The winner's errors also set the width of its intervals.
/// </summary>
internal sealed class ChallengeStage(ContestProblem problem) : IContestStage<Challenging>
{
    private const string Rows = "validation rows", Squares = "squared errors", Sizes = "absolute errors";

    // The best of many candidates gains about the loss of this many rows by chance.
    private const double ChanceRows = 20;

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
        : new SumLayout().Fixed(Rows).Exact(Squares, Entrants * query.Models!.Length).Exact(Sizes, Entrants);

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
        Candidate[] entrants = [.. Simple.Zip(losses, (kind, own) => new Candidate(kind, own)), learnt.Winner];
        int best = Enumerable.Range(0, Entrants).MaxBy(at => at == 0 ? 0 : MeasureLead(squares[at], squares[0], rows));

        PlannedModel model = best < Simple.Length ? PlannedModel.CreateSimple((SimpleMethod)best) : Load(state.Model);
        model = model with { ErrorScale = ForecastInterval.Calibrate(total.Values(Sizes)[best], rows) };
        IEnumerable<Candidate> simple = entrants[..^1]
            .Where(each => each.Kind != CandidateKind.LastSeason || plan.Series!.Season > 0);
        var ranking = new Ranking([.. simple, .. learnt.Candidates], entrants[best]);
        return new Decided(state.Setup, ranking, problem.Store(model, ContestJson.Default.PlannedModel));
    }

    /// <summary>
    /// Returns the folds' mean gain, less its standard error and what chance gives. Smoothing improves as a series grows, so the
    /// gain counts only as far as the latest fold has it.
    /// </summary>
    private static double MeasureLead(double[] challenger, double[] smoothing, long rows)
    {
        double[] gains = [.. challenger.Zip(smoothing, (own, other) => other > 0 ? 1 - (own / other) : 0)];
        double mean = gains.Average();
        double variance = gains.Average(gain => (gain - mean) * (gain - mean)) / Math.Max(1, gains.Length - 1);
        return Math.Min(mean, gains[0]) - Math.Sqrt(variance) - (ChanceRows / rows);
    }

    private PlannedModel Load(string key) => problem.Load(key, ContestJson.Default.PlannedModel);
}
