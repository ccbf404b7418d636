using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Fitters.Contests.States;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// Evaluates the linear fits' best points at a new cohort. The earlier sums less those of the stayers are the leavers' sums,
/// which become a <see cref="StandIn"/>. It is dropped when they return.
/// </summary>
internal sealed class HandoverStage(ContestProblem problem) : IContestStage<FittingLinear>
{
    private const string OfAll = "cohort", OfStayers = "stayers", Fits = "fits";

    private readonly LinearStage _linear = new(problem);
    private readonly ProductStage _products = new(problem);
    private readonly LinearSums _sums = new(problem);
    private readonly LinearObjective _objective = new(problem);

    public static bool IsDue(ContestProblem problem, FittingLinear state) =>
        state.Cohort?.Present.SequenceEqual(ListShares(problem, state)) == false;

    /// <summary>
    /// Whether a present site is unknown to the fits, or has missed most of the rounds so far. The second case needs twice as
    /// many rounds each time, so a site that keeps returning cannot keep the fits open.
    /// </summary>
    public static bool HasNewcomer(ContestProblem problem, FittingLinear state) => problem.ListPresent()
        .Except(state.Cohort!.Present.Select(each => each.Site))
        .Except(state.Cohort.Absences.Where(each => state.Step <= 2 * each.Since).SelectMany(each => each.Sites)).Any();

    /// <summary>Returns the cohort with the strides that apply in a state.</summary>
    public static IReadOnlyList<Attendee> ListShares(ContestProblem problem, FittingLinear state) =>
        state is RefittingLinear ? [.. problem.Cohort.Select(each => each with { Stride = 1 })] : problem.Cohort;

    public string Describe(FittingLinear state) => _linear.Describe(state);

    public ContestQuery Ask(FittingLinear state) => problem.AskWithPlan(ContestStage.Handover, state.Setup) with
    {
        Models = _linear.ListModels(state, SelectWeights),
        Dense = _products.CountDense(state.Setup),
        Stayers = FindStayers(state),
    };

    public SumLayout Layout(ContestQuery query)
    {
        SumLayout part = _products.Layout(query).Part(Fits, _sums.Layout(query));
        SumLayout layout = CohortCount.AddTo(new SumLayout(), problem).Part(OfAll, part);
        return query.Stayers is null ? layout : layout.Part(OfStayers, part);
    }

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum)
    {
        ContestRows rows = problem.RowsOf(query, data);
        void Write(SumWriter part, int stride)
        {
            _products.Answer(query, data, part);
            _sums.Answer(query.Models!, rows, stride, part.Part(Fits));
        }

        CohortCount.Answer(rows, sum);
        Write(sum.Part(OfAll), sum.Stride);
        if (query.Stayers is not null && problem.FindStayer(query, data) is { } stayer)
        {
            Write(sum.Part(OfStayers), stayer.Stride);
        }
    }

    public ContestState Update(FittingLinear state, SumReader total)
    {
        FittingLinear next = ReplaceLeavers(state, total.Part(FindStayers(state) is null ? OfAll : OfStayers));
        next = SeatCohort(DropReturned(next), total);
        LossPoint[][] points = ReadPoints(state, total.Part(OfAll));
        PenaltyPath Continue(PenaltyPath path, LossPoint[] own) =>
            HasNewcomer(problem, state) ? Reopen(state.Cohort!, next, path, own) : Resume(state.Cohort!, next, path, own);
        return _linear.Continue(next, [.. next.Paths.Zip(points, Continue)]);
    }

    private static float[] SelectWeights(Descent fit) => fit.Best?.Weights ?? fit.Trial!;

    private string[] ListLeavers(FittingLinear state) =>
        [.. state.Cohort!.Present.Select(each => each.Site).Except(problem.ListPresent())];

    /// <summary>Returns null unless the stayers' sums are needed and differ from the cohort's.</summary>
    private Attendee[]? FindStayers(FittingLinear state)
    {
        Attendee[] stayers = [.. state.Cohort!.Present.IntersectBy(problem.ListPresent(), each => each.Site)];
        return ListLeavers(state) is [] || stayers.SequenceEqual(ListShares(problem, state)) ? null : stayers;
    }

    private LossPoint[][] ReadPoints(FittingLinear state, SumReader part)
    {
        int asked = 0;
        LossPoint Read(PenaltyPath path, Descent fit) =>
            _sums.Read(state.Setup, path, asked++, SelectWeights(fit), part.Part(Fits));
        return Array.ConvertAll(state.Paths, path => Array.ConvertAll(path.Fits, fit => Read(path, fit)));
    }

    private FittingLinear ReplaceLeavers(FittingLinear state, SumReader ofStayers)
    {
        if (ListLeavers(state) is not [_, ..] leavers)
        {
            return state;
        }

        PenaltyPath AddStandIn(PenaltyPath path, LossPoint[] stayers)
        {
            LossPoint[] folds =
                [.. path.Fits.Zip(stayers, (fit, own) => _objective.AddAbsent(state, path, fit.Best!, sign: -1).Add(own, -1))];
            StandIn standIn = StandIn.Create(folds) with { ModelLoss = LinearStage.Validate(state, path) };
            return path with { StandIns = [.. path.StandIns!, standIn] };
        }

        LinearCohort cohort = state.Cohort!;
        CrossProducts products = problem.LoadProducts(cohort.Products).Combine(_products.Read(state.Setup, ofStayers), -1);
        var absence = new Absence(leavers, leavers.Length, problem.Store(products), state.Step);
        return state with
        {
            Paths = [.. state.Paths.Zip(ReadPoints(state, ofStayers), AddStandIn)],
            Cohort = cohort with { Absences = [.. cohort.Absences, absence] },
        };
    }

    private FittingLinear DropReturned(FittingLinear state)
    {
        Absence[] absences =
            [.. state.Cohort!.Absences.Select(each => each with { Sites = [.. each.Sites.Except(problem.ListPresent())] })];
        T[] Keep<T>(T[] all) => [.. all.Where((_, at) => absences[at].Sites is not [])];
        return state with
        {
            Paths = [.. state.Paths.Select(path => path with { StandIns = Keep(path.StandIns ?? []) })],
            Cohort = state.Cohort with { Absences = Keep(absences) },
        };
    }

    private FittingLinear SeatCohort(FittingLinear state, SumReader total)
    {
        (LinearCohort before, ContestSetup setup) = (state.Cohort!, CohortCount.Update(state.Setup, total));
        CrossProducts present = _products.Read(setup, total.Part(OfAll));
        CrossProducts all =
            before.Absences.Aggregate(present, (sum, each) => sum.Combine(problem.LoadProducts(each.Products), each.Share));
        int[] taught = [.. CohortCount.ListClasses(setup.Survey.Roll!.Present).Union(before.Present is [] ? [] : before.Taught)];
        return state with
        {
            Setup = setup,
            Products = problem.Store(all),
            Cohort = new(ListShares(problem, state), problem.Store(present), setup.ValidationRows, before.Absences, taught),
        };
    }

    /// <param name="points">The new cohort's sums for each fit.</param>
    private PenaltyPath Resume(LinearCohort before, FittingLinear state, PenaltyPath path, LossPoint[] points)
    {
        // The loss of the best penalty is linked to the new validation rows through that of the present one.
        double ratio = points.Sum(point => point.Validation) / state.Cohort!.ValidationRows
            / (path.Fits.Sum(fit => fit.Best!.Validation) / before.ValidationRows);
        ratio = double.IsFinite(ratio) ? ratio : 1;
        Descent[] fits = [.. path.Fits.Zip(points, (fit, own) => fit with { Best = _objective.AddAbsent(state, path, own) })];
        return path with
        {
            Fits = path.HasEnded ? fits : Array.ConvertAll(fits, _objective.FindMethod(state, path).Resume),
            Best = path.Best is { } best ? best with { Loss = best.Loss * ratio } : null,
            StandIns = [.. path.StandIns!.Select(each => each with { ModelLoss = each.ModelLoss * ratio })],
        };
    }

    /// <summary>Continues from the best penalty so far, because no result has seen the newcomers' rows.</summary>
    private PenaltyPath Reopen(LinearCohort before, FittingLinear state, PenaltyPath path, LossPoint[] points)
    {
        float[] margins = problem.CreateLinear(state.Setup, path.Link, []).BaseMargins;
        int[] added = margins.Length > 1 && before.Taught is not [] ? [.. state.Cohort!.Taught.Except(before.Taught)] : [];
        float[] Introduce(float[] weights) => IntroduceClasses(weights, margins, before.Taught, added);
        path = new PenaltyPath(path.Link, path.HasSplines, path.Best?.Penalty ?? path.Strength, path.Fits)
        {
            StandIns =
                [.. path.StandIns!.Select(each => new StandIn(each.Anchor with { Weights = Introduce(each.Anchor.Weights) }))],
        };
        Descent Restart(Descent fit, LossPoint own)
        {
            LossPoint all = _objective.AddAbsent(state, path, own);
            return added is []
                ? _objective.FindMethod(state, path).Update(new Descent(all.Weights) { Steps = fit.Steps }, all)
                : new Descent(Introduce(all.Weights)) { Best = all };
        }

        return path with { Fits = [.. path.Fits.Zip(points, Restart)] };
    }

    /// <summary>
    /// Gives new classes the mean margin of the others. A class without rows has a margin so low that the loss is nearly linear
    /// there, which would mislead both the descent and a stand-in.
    /// </summary>
    private static float[] IntroduceClasses(float[] weights, float[] baseMargins, int[] known, int[] added)
    {
        float[][] outputs = [.. weights.Chunk(weights.Length / baseMargins.Length)];
        foreach (int level in added)
        {
            outputs[level] = [.. outputs[level].Select((_, term) => known.Average(other => outputs[other][term]))];
            outputs[level][0] += known.Average(other => baseMargins[other]) - baseMargins[level];
        }

        return [.. outputs.SelectMany(output => output)];
    }
}
