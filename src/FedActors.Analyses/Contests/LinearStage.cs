using FedActors.Analyses.Additive;
using FedActors.Analyses.Features;

namespace FedActors.Analyses.Contests;

/// <summary>
/// Fits each form of linear model under ever weaker penalties, as long as its validation loss falls. The refit then trains the
/// best form on all training rows.
/// </summary>
internal sealed class LinearStage(ContestProblem problem, bool isRefit) : IContestStage
{
    private const double StrengthMax = 512, StrengthMin = 0.01, StrengthStep = 4;

    // The penalty if there are no validation rows.
    private const double StrengthUsual = 8;

    // A smaller relative fall of the validation loss does not justify a weaker penalty.
    private const double GainMin = 0.0003;

    private readonly ConcurrentDictionary<(Link Link, bool HasSplines), (double Strength, QuasiNewton Method)> _methods = new();

    public ContestState Begin(ContestState state)
    {
        AdditiveBasis basis = problem.BasisOf(state);
        PlannedLabel label = basis.Plan.Label;
        float[] zeros = new float[basis.Width * label.Outputs];
        state = isRefit ? state : state with { Link = label.Links[0] };
        if (state.Products is null || (!isRefit && state.Folds is []))
        {
            return state.EndStage();
        }

        if (isRefit)
        {
            Candidate best = state.Winner ?? Name(state.Link, basis.Splines.Any(), StrengthUsual, loss: null);
            float[] start = state.FoldWeights is [var first, ..] ? PackedFloats.Unpack(problem.Pages.Get(first)) : zeros;
            var path = new PenaltyPath(state.Link, best.Kind == CandidateKind.Splines, best.Penalty!.Value, [new Descent(start)]);
            return state with { Winner = best, Paths = [path] };
        }

        bool[] forms = basis.Splines.Any() ? [false, true] : [false];
        Descent[] fits = [.. state.Folds!.Select(_ => new Descent(zeros))];
        return state with { Paths =
            [.. forms.SelectMany(_ => label.Links, (splines, link) => new PenaltyPath(link, splines, StrengthMax, fits))] };
    }

    public string Describe(ContestState state) => "fitting the linear models";

    public ContestQuery Ask(ContestState state) => problem.AskWithPlan(state) with
    {
        Models =
        [
            .. from path in state.Paths!
               from fit in path.Fits.Index()
               where fit.Item.Trial is not null
               select new FoldModel(
                   isRefit ? ContestRows.NoFold : state.Folds![fit.Index].Fold,
                   problem.CreateLinear(state, path.Link, fit.Item.Trial!)),
        ],
    };

    public SumLayout Layout(ContestQuery query) => query.Models!.Index()
        .Aggregate(
        new SumLayout { HasHistograms = true }, (all, fit) => all.Part($"{fit.Index}", LinearSums.Layout(fit.Item.Model)));

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum) =>
        LinearSums.Answer(query.Models!, problem.RowsOf(query, data), sum);

    public ContestState Update(ContestState state, SumReader total)
    {
        int asked = 0;
        PenaltyPath Advance(PenaltyPath path) => path with
        {
            Fits = Array.ConvertAll(path.Fits, fit => fit.Trial is not { } trial
                ? fit
                : FindMethod(state, path).Update(fit, LinearSums.Read(trial, total.Part($"{asked++}")))),
        };
        PenaltyPath[] paths = Array.ConvertAll(state.Paths!, Advance);
        paths = isRefit ? paths : Array.ConvertAll(paths, path => WeakenIfConverged(state, path));
        if (paths.Any(path => path.Fits.Any(fit => fit.Trial is not null)))
        {
            return state with { Paths = paths };
        }

        state = state.EndStage() with { Paths = null };
        return isRefit ? state with { Weights = Store(paths[0].Fits[0].Best!.Weights) } : Choose(state, paths);
    }

    private static Candidate Name(Link link, bool hasSplines, double strength, double? loss) =>
        new(hasSplines ? CandidateKind.Splines : CandidateKind.Linear, loss) { IsMultiplicative = link == Link.Log,
            Penalty = strength };

    private string Store(float[] weights) => problem.Pages.Put(PackedFloats.Pack(weights));

    private ContestState Choose(ContestState state, PenaltyPath[] paths)
    {
        Candidate[] candidates = Array.ConvertAll(paths, path => path.Best!);
        PenaltyPath best = paths[ComparisonStage.Choose(candidates)];
        return state with
        {
            Candidates = candidates, Winner = best.Best, Link = best.Link,
            FoldWeights = Array.ConvertAll(best.BestWeights!, Store),
        };
    }

    /// <summary>A path that has ended has no fits.</summary>
    private PenaltyPath WeakenIfConverged(ContestState state, PenaltyPath path)
    {
        while (path.Fits is not [] && Array.TrueForAll(path.Fits, fit => fit.Trial is null))
        {
            double loss = path.Fits.Sum(fit => fit.Best!.Validation) / state.ValidationRows;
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

    private QuasiNewton FindMethod(ContestState state, PenaltyPath path)
    {
        if (_methods.TryGetValue((path.Link, path.HasSplines), out var known) && known.Strength == path.Strength)
        {
            return known.Method;
        }

        AdditiveBasis basis = problem.BasisOf(state);
        CrossProducts products = problem.Load(state.Products!, ContestJson.Default.CrossProducts);
        double[] shares = [.. state.Labels!.Classes.Select(rows => (double)rows / state.Labels.Rows)];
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
