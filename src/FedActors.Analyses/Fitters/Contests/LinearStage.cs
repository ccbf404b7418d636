using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Fitters.Contests.States;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// Fits each form of linear model under ever weaker penalties, as long as its validation loss falls. The refit then trains the
/// best form on all training rows.
/// </summary>
internal sealed class LinearStage(ContestProblem problem) : IContestStage<FittingLinear>
{
    private const double StrengthMax = 512, StrengthMin = 0.01, StrengthStep = 4;

    // The penalty if there are no validation rows.
    private const double StrengthUsual = 8;

    // A smaller relative fall of the validation loss does not justify a weaker penalty.
    private const double GainMin = 0.0003;

    private readonly ConcurrentDictionary<(Link Link, bool HasSplines), (double Strength, QuasiNewton Method)> _methods = new();

    public static ContestState Begin(ContestProblem problem, ContestSetup setup, string products)
    {
        AdditiveBasis basis = problem.LoadBasis(setup.Plan);
        (IReadOnlyList<Link> links, bool hasSplines) = (basis.Plan.Label.Links, basis.Splines.Any());
        var start = new Descent(new float[basis.Width * basis.Plan.Label.Outputs]);
        if (setup.Folds is [])
        {
            var usual = new Ranking([], Name(links[0], hasSplines, StrengthUsual, loss: null));
            return new RefittingLinear(setup, products, [new(links[0], hasSplines, StrengthUsual, [start])], usual, []);
        }

        bool[] forms = hasSplines ? [false, true] : [false];
        Descent[] fits = [.. setup.Folds.Select(_ => start)];
        PenaltyPath[] paths = [.. from form in forms from link in links select new PenaltyPath(link, form, StrengthMax, fits)];
        return new ChoosingPenalties(setup, products, paths);
    }

    public string Describe(FittingLinear state) => "fitting the linear models";

    public ContestQuery Ask(FittingLinear state) => problem.AskWithPlan(state.Stage, state.Setup) with
    {
        Models =
        [
            .. from path in state.Paths
               from fit in path.Fits.Index()
               where fit.Item.Trial is not null
               select new FoldModel(
                   state is RefittingLinear ? ContestRows.NoFold : state.Setup.Folds[fit.Index].Fold,
                   problem.CreateLinear(state.Setup, path.Link, fit.Item.Trial!)),
        ],
    };

    public SumLayout Layout(ContestQuery query) => query.Models!.Index()
        .Aggregate(
        new SumLayout { HasHistograms = true }, (all, fit) => all.Part($"{fit.Index}", LinearSums.Layout(fit.Item.Model)));

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum) =>
        LinearSums.Answer(query.Models!, problem.RowsOf(query, data), sum);

    public ContestState Update(FittingLinear state, SumReader total)
    {
        int asked = 0;
        PenaltyPath Advance(PenaltyPath path) => path with
        {
            Fits = Array.ConvertAll(path.Fits, fit => fit.Trial is not { } trial
                ? fit
                : FindMethod(state, path).Update(fit, LinearSums.Read(trial, total.Part($"{asked++}")))),
        };
        PenaltyPath[] paths = Array.ConvertAll(state.Paths, Advance);
        paths = state is RefittingLinear ? paths : Array.ConvertAll(paths, path => WeakenIfConverged(state, path));
        if (paths.Any(path => path.Fits.Any(fit => fit.Trial is not null)))
        {
            return state with { Paths = paths };
        }

        if (state is not RefittingLinear refit)
        {
            return BeginRefit(state, paths);
        }

        var linear = new LinearFit(refit.Ranking, refit.FoldWeights, Store(paths[0].Fits[0].Best!.Weights));
        return TreeStage.BeginRace(problem, state.Setup, paths[0].Link, linear);
    }

    private static Candidate Name(Link link, bool hasSplines, double strength, double? loss) =>
        new(hasSplines ? CandidateKind.Splines : CandidateKind.Linear, loss) { IsMultiplicative = link == Link.Log,
            Penalty = strength };

    private string Store(float[] weights) => problem.Pages.Put(PackedFloats.Pack(weights));

    private RefittingLinear BeginRefit(FittingLinear state, PenaltyPath[] paths)
    {
        Candidate[] candidates = Array.ConvertAll(paths, path => path.Best!);
        var ranking = new Ranking(candidates, Ranking.Choose(candidates));
        PenaltyPath best = paths.First(path => path.Best == ranking.Winner);
        var refit = new PenaltyPath(best.Link, best.HasSplines, best.Best!.Penalty!.Value, [new Descent(best.BestWeights![0])]);
        return new RefittingLinear(state.Setup, state.Products, [refit], ranking, Array.ConvertAll(best.BestWeights, Store));
    }

    /// <summary>A path that has ended has no fits.</summary>
    private PenaltyPath WeakenIfConverged(FittingLinear state, PenaltyPath path)
    {
        while (path.Fits is not [] && Array.TrueForAll(path.Fits, fit => fit.Trial is null))
        {
            double loss = path.Fits.Sum(fit => fit.Best!.Validation) / state.Setup.ValidationRows;
            double before = path.Best?.Loss ?? double.PositiveInfinity;
            if (loss < before)
            {
                path = path with
                {
                    Best = Name(path.Link, path.HasSplines, path.Strength, loss),
                    BestWeights = Array.ConvertAll(path.Fits, fit => fit.Best!.Weights),
                };
            }

            if (loss > (1 - GainMin) * before || path.Strength / StrengthStep < StrengthMin)
            {
                return path with { Fits = [] };
            }

            path = path with { Strength = path.Strength / StrengthStep };
            path = path with { Fits = Array.ConvertAll(path.Fits, FindMethod(state, path).Restart) };
        }

        return path;
    }

    private QuasiNewton FindMethod(FittingLinear state, PenaltyPath path)
    {
        if (_methods.TryGetValue((path.Link, path.HasSplines), out var known) && known.Strength == path.Strength)
        {
            return known.Method;
        }

        AdditiveBasis basis = problem.LoadBasis(state.Setup.Plan);
        CrossProducts products = problem.Load(state.Products, ContestJson.Default.CrossProducts);
        double[] shares = [.. state.Setup.Labels.Classes.Select(rows => (double)rows / state.Setup.Labels.Rows)];
        double weight = shares is [] ? 1 : shares.Average(share => share * (1 - share));
        var penalty = new Penalty(basis);
        bool[] unused = basis.FindUnused(path.HasSplines);
        var method = new QuasiNewton(penalty, path.Strength, products.CreateSolver(weight, penalty, path.Strength, unused))
        {
            RoundsMax = products.Dense > 0 ? 30 : 100,
        };
        return (_methods[(path.Link, path.HasSplines)] = (path.Strength, method)).Method;
    }
}
