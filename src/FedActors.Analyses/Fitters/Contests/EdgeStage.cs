using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Contests.Costs;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.Pooling;
using FedActors.Analyses.Pooling.Binning;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// Finds the pooled quantiles of each number. They are the trees' bin edges, and some of them the splines' knots.
/// </summary>
internal sealed class EdgeStage(ContestProblem problem) : IContestStage<FindingEdges>
{
    private readonly PooledQuantiles _quantiles = new(problem.Study) { AllowsSampling = !problem.HasFixedSites };

    /// <summary>Returns the same state while a search is open.</summary>
    public static ContestState Continue(ContestProblem problem, FindingEdges state) =>
        state.Searches.All(search => search.IsComplete) ? ProductStage.Begin(problem, CreateSetup(problem, state)) : state;

    public string Describe(FindingEdges state) => "finding the bin edges";

    public ContestQuery Ask(FindingEdges state) => problem.AskWithPlan(state.Stage, state.Plan, state.Survey) with
    {
        Edges = _quantiles.Ask(state.Searches), CountBits = ChoosePacking(state).Bits,
    };

    public SumLayout Layout(ContestQuery query) => _quantiles.AddTo(new SumLayout(), query.Edges!, new(query.CountBits));

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum)
    {
        ContestRows rows = problem.RowsOf(query, data);
        NumberColumn[] features = rows.PooledFeatures;
        _quantiles.Answer(
            query.Edges!, feature => features[feature].ToArray(), rows.Training, rows.Data, sum, new(query.CountBits));
    }

    public ContestState Update(FindingEdges state, SumReader total)
    {
        int bins = problem.PlanCosts(problem.LoadBasis(state.Plan).Plan, state.Labels.Rows).EdgeBins;
        EdgeSearch[] searches = _quantiles.Update(state.Searches, total, bins, state.Labels.Rows, ChoosePacking(state));
        return Continue(problem, state with { Searches = searches });
    }

    /// <summary>The census bounds the counts, unless a site has missed it.</summary>
    private CountPacking ChoosePacking(FindingEdges state)
    {
        bool isBounded = state.Survey.Roll is not { } roll || !problem.ListPresent().Except(roll.Sites).Any();
        return isBounded && problem.Study.IsCheapContest ? CountPacking.Choose(state.Labels.Rows) : default;
    }

    private static ContestSetup CreateSetup(ContestProblem problem, FindingEdges state)
    {
        FeaturePlan plan = problem.LoadBasis(state.Plan).Plan;
        PlannedFeature[] features = [.. plan.Features];
        float[][] edges = Array.ConvertAll(features, _ => Array.Empty<float>());
        EdgeSearch[] varying = Array.FindAll(state.Searches, search => search.Edges() is not []);
        var quantiles = new PooledQuantiles(problem.Study);
        CostPlan costs = problem.PlanCosts(plan, state.Labels.Rows);
        int knotsMax = problem.IsWide ? 0 : costs.LimitKnots(varying.Length);
        foreach (EdgeSearch search in varying)
        {
            PlannedFeature own = features[search.Feature];
            (float mean, float deviation) = own.Deviation > 0 ? (own.Mean, own.Deviation) : PooledMoments.Estimate(search);
            float[]? knots = quantiles.ChooseKnots(search, knotsMax);
            features[search.Feature] = own with { Mean = mean, Deviation = deviation, Knots = knots };
            edges[search.Feature] =
                problem.Study.IsCheapContest ? search.Edges() : TreeRecipe.ThinEdges(search.Edges(), state.Labels.Rows);
        }

        string key = problem.Store(plan with { Features = features });
        return new ContestSetup(
            state.Survey, key, state.Labels, state.Folds, problem.Store(edges, ContestJson.Default.SingleArrayArray))
        {
            OmitsProducts = costs.OmitsProducts(problem.LoadBasis(key).DenseWidth),
        };
    }
}
