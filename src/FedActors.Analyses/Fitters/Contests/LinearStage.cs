using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Fitters.Boosting;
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

    // After a larger fall, the next penalty is tried anyway, so the fits need not converge.
    private const double GainClear = 0.01;

    private readonly LinearSums _sums = new(problem);
    private readonly LinearObjective _objective = new(problem);

    public static FittingLinear Begin(ContestProblem problem, ContestSetup setup, string products)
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
        double strength = ChooseFirstStrength(problem, basis.Plan);
        PenaltyPath[] paths = [.. from form in forms from link in links select new PenaltyPath(link, form, strength, fits)];
        return new ChoosingPenalties(setup, products, paths);
    }

    public string Describe(FittingLinear state) => "fitting the linear models";

    public ContestQuery Ask(FittingLinear state) =>
        problem.AskWithPlan(state.Stage, state.Setup) with { Models = ListModels(state, fit => fit.Trial) };

    /// <param name="pick">Returns the weights to evaluate, or null to skip the fit.</param>
    public FoldModel[] ListModels(FittingLinear state, Func<Descent, float[]?> pick) =>
    [
        .. from path in state.Paths
           from fit in path.Fits.Select(pick).Index()
           where fit.Item is not null
           select new FoldModel(
               state is RefittingLinear ? ContestRows.NoFold : state.Setup.Folds[fit.Index].Fold,
               problem.CreateLinear(state.Setup, path.Link, fit.Item))
           {
               Packing = _sums.ChoosePacking(state.Setup, path),
           },
    ];

    public SumLayout Layout(ContestQuery query) => _sums.Layout(query);

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum) =>
        _sums.Answer(query.Models!, problem.RowsOf(query, data), sum.Stride, sum);

    public ContestState Update(FittingLinear state, SumReader total)
    {
        int asked = 0;
        Descent Advance(PenaltyPath path, Descent fit) => fit.Trial is not { } trial
            ? fit
            : _objective.FindMethod(state, path)
                .Update(fit, _objective.AddAbsent(state, path, _sums.Read(state.Setup, path, asked++, trial, total)));
        return Continue(
            state, [.. state.Paths.Select(path => path with { Fits = [.. path.Fits.Select(fit => Advance(path, fit))] })]);
    }

    /// <summary>Returns the next round of the paths, or the next stage if all have ended.</summary>
    public ContestState Continue(FittingLinear state, PenaltyPath[] paths)
    {
        paths = state is RefittingLinear ? paths : Array.ConvertAll(paths, path => Weaken(state, path));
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

    /// <summary>Returns the validation loss of a path's present fits, or null if all sites that score have left.</summary>
    public static double? Validate(FittingLinear state, PenaltyPath path)
    {
        long rows = state.Cohort?.ValidationRows ?? state.Setup.ValidationRows;
        return rows > 0 ? path.Fits.Sum(fit => fit.Best!.Validation) / rows : null;
    }

    public static PenaltyPath KeepIfBest(PenaltyPath path, double? loss) => loss >= path.Best?.Loss ? path : path with
    {
        Best = Name(path.Link, path.HasSplines, path.Strength, loss),
        BestWeights = Array.ConvertAll(path.Fits, fit => fit.Best!.Weights),
    };

    /// <summary>The noise that a penalty must suppress grows with the number of features.</summary>
    private static double ChooseFirstStrength(ContestProblem problem, FeaturePlan plan)
    {
        double strength = StrengthMax;
        while (problem.Study.IsCheapContest && strength < plan.Features.Count)
        {
            strength *= StrengthStep;
        }

        return strength;
    }

    private static bool GainsClearly(FittingLinear state, PenaltyPath path) => path.Strength / StrengthStep >= StrengthMin
        && path.Fits.All(fit => fit.Trial is null || fit.Rounds > 1) && Validate(state, path) < (1 - GainClear) * path.Best?.Loss;

    private static Candidate Name(Link link, bool hasSplines, double strength, double? loss) =>
        new(hasSplines ? CandidateKind.Splines : CandidateKind.Linear, loss) { IsMultiplicative = link == Link.Log,
            Penalty = strength };

    private string Store(float[] weights) => problem.Pages.Put(PackedFloats.Pack(weights));

    private RefittingLinear BeginRefit(FittingLinear state, PenaltyPath[] paths)
    {
        var ranking = Ranking.Create(Array.ConvertAll(paths, path => path.Best!));
        PenaltyPath best = paths.First(path => path.Best == ranking.Winner);
        float growth = TrainingRows.TrialFolds / (TrainingRows.TrialFolds - 1f);
        float[][] folds = best.BestWeights!;

        // The folds' mean is close to the optimum for all rows, and their steps have measured its curvature.
        var start = new Descent([.. folds[0].Select((_, at) => folds.Average(weights => weights[at]))])
        {
            Steps = best.Fits.FirstOrDefault()?.Steps
                ?.Select(step => step with { Gradient = Array.ConvertAll(step.Gradient, each => growth * each) }).ToArray(),
        };
        var refit = new PenaltyPath(best.Link, best.HasSplines, best.Best!.Penalty!.Value, [start])
        {
            StandIns = best.StandIns?.Select(each => each.Scale(growth)).ToArray(),
        };
        var next = new RefittingLinear(state.Setup, state.Products, [refit], ranking, Array.ConvertAll(folds, Store));
        return state.Cohort is { } cohort
            ? next with { Cohort = cohort with { Present = HandoverStage.ListShares(problem, next) } }
            : next;
    }

    private PenaltyPath Weaken(FittingLinear state, PenaltyPath path)
    {
        while (path is { HasEnded: false, Fits: not [] }
            && (Array.TrueForAll(path.Fits, fit => fit.Trial is null) || GainsClearly(state, path)))
        {
            (double? loss, double? before) = (Validate(state, path), path.Best?.Loss);
            path = KeepIfBest(path, loss);

            // While the penalty outweighs the rows, the model is nearly constant, and its loss says nothing about weaker ones.
            bool hasStalled = loss > (1 - GainMin) * before && path.Strength <= state.Setup.Labels.Rows;
            if (hasStalled || path.Strength / StrengthStep < (loss is null ? StrengthUsual : StrengthMin))
            {
                return path with { HasEnded = true };
            }

            path = _objective.FadeAbsent(state, path, loss) with { Strength = path.Strength / StrengthStep };
            path = path with { Fits = Array.ConvertAll(path.Fits, _objective.FindMethod(state, path).Restart) };
        }

        return path;
    }
}
