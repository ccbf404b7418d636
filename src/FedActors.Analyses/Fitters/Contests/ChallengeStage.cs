using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.Numerics;
using FedActors.Analyses.SavedModels.AutoModels;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// Scores the simple methods and the best correction on the same validation rows. The correction wins if it beats the best simple
/// method by more than chance. With a smaller lead, it can be applied in part. The winner's errors calibrate its intervals.
/// </summary>
internal sealed class ChallengeStage(ContestProblem problem) : IContestStage<Challenging>
{
    private const string Rows = "validation rows", Squares = "squared errors", Sizes = "absolute errors";

    // A candidate gains about the loss of this many rows by chance, and more if no known column gives a reason to correct.
    private const double ChanceRows = 20, SearchedChanceRows = 40;

    // With this many validation rows, half of a doubtful correction is applied.
    private const double HalfShareRows = 200;

    // A doubtful correction may add this share to the squared error of a fold, beyond chance.
    private const double FoldLossMax = 0.1;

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
        (int best, double? share) = Choose(squares, state.Setup.Folds, rows, hasKnown: problem.Options.Known is not []);
        Candidate correction = learnt.Winner with { Share = share };
        Candidate[] entrants = [.. Simple.Zip(losses, (kind, own) => new Candidate(kind, own)), correction];
        if (best < Simple.Length && LosesLately(squares, state.Setup.Folds))
        {
            entrants[best] = entrants[best] with { CorrectionRatio = Math.Sqrt(squares[^1][0] / squares[0][0]) };
        }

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
    /// <param name="squares">Each entrant's squared errors in each fold, beginning with the latest.</param>
    public static (int Best, double? Share) Choose(double[][] squares, FoldTrial[] folds, long rows, bool hasKnown)
    {
        int correction = Entrants - 1, simple = Enumerable.Range(0, Simple.Length).MinBy(at => squares[at].Sum());
        double chance = (hasKnown ? ChanceRows : SearchedChanceRows) / rows;
        if (MeasureLead(squares[correction], squares[simple]) > chance)
        {
            return (correction, null);
        }

        // A share keeps smoothing's error if the correction is useless, so it needs a margin only where repeating is better.
        double margin = simple == 0 ? 0 : chance;
        bool isPromising = MeasureGain(squares[correction].Sum(), squares[simple].Sum()) > margin && !LosesLately(squares, folds);
        return isPromising ? (correction, ChooseShare(squares, folds, rows)) : (simple, null);
    }

    /// <summary>Whether the correction is worse than smoothing in the latest fold, by more than chance.</summary>
    private static bool LosesLately(double[][] squares, FoldTrial[] folds) =>
        -MeasureGain(squares[^1][0], squares[0][0]) > ChanceRows / folds[0].Rows;

    /// <summary>
    /// Many rows do not make a correction safe if it has failed in one period, because such a period can return. The loss is
    /// convex, so a share of the correction loses at most that share of what the whole has lost.
    /// </summary>
    private static double ChooseShare(double[][] squares, FoldTrial[] folds, long rows)
    {
        IEnumerable<double> limits =
            from fold in folds.Index()
            let lost = -MeasureGain(squares[^1][fold.Index], squares[0][fold.Index])
            where lost > 0
            select (FoldLossMax + (ChanceRows / fold.Item.Rows)) / lost;
        return Math.Round(limits.Append(rows / (rows + HalfShareRows)).Min(), 3);
    }

    private static double MeasureGain(double challenger, double baseline) => baseline > 0 ? 1 - (challenger / baseline) : 0;

    /// <summary>
    /// Returns the folds' mean gain, less its standard error. Smoothing improves as a series grows, so the gain counts only as
    /// far as the latest fold has it.
    /// </summary>
    private static double MeasureLead(double[] challenger, double[] baseline)
    {
        double[] gains = [.. challenger.Zip(baseline, MeasureGain)];
        double mean = gains.Average();
        double variance = gains.Average(gain => (gain - mean) * (gain - mean)) / Math.Max(1, gains.Length - 1);
        return Math.Min(mean, gains[0]) - Math.Sqrt(variance);
    }

    private PlannedModel Load(string key) => problem.Load(key, ContestJson.Default.PlannedModel);
}
