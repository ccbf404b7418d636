using FedActors.Analyses.Additive;
using FedActors.Analyses.Binning;
using FedActors.Analyses.Features;
using FedActors.Analyses.TreeModels;

namespace FedActors.Analyses.Contests;

/// <summary>
/// Finds the pooled quantiles of each number. They are the trees' bin edges, and some of them the splines' knots.
/// </summary>
internal sealed class EdgeStage(ContestProblem problem) : IContestStage
{
    private const string Counts = "bin counts";

    public ContestState Begin(ContestState state)
    {
        EdgeSearch[] searches =
        [
            .. problem.PlanOf(state).Features.Index()
                .Where(each => each.Item.Deviation > 0).Select(each => EdgeSearch.Start(each.Index)),
        ];
        return searches is [] ? End(state, searches) : state with { Searches = searches };
    }

    public string Describe(ContestState state) => "finding the bin edges";

    public ContestQuery Ask(ContestState state) => problem.AskWithPlan(state) with { Edges = SelectQueries(state) };

    public SumLayout Layout(ContestQuery query) => new SumLayout().Fixed(Counts, query.Edges!.Sum(column => column.Length));

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum)
    {
        ContestRows rows = problem.RowsOf(query, data);
        int[] training = rows.Training;
        int rowsMin = ContestProblem.HidesSmallCells(data) ? rows.Data.People.RowsMin(data.CellMin) : 1;
        Memory<long> counts = sum.Memory(Counts);
        int end = 0;
        Memory<long>[] parts = [.. query.Edges!.Select(column => counts[end..(end += column.Length)])];
        data.Threads.Run(parts.Length, at =>
        {
            double[] values = rows.Planned.Features[query.Edges![at].Feature];
            query.Edges[at].Answer(rowsMin > 1 ? Coarsen(values, training, rowsMin) : values, training, parts[at].Span);
        });
    }

    public ContestState Update(ContestState state, SumReader total)
    {
        long rows = state.Labels!.Rows;
        Dictionary<int, EdgeSearch> searches = state.Searches!.ToDictionary(search => search.Feature);
        ReadOnlySpan<long> counts = total.Span(Counts);
        foreach (EdgeQuery query in SelectQueries(state))
        {
            searches[query.Feature] = searches[query.Feature].Update(counts[..query.Length], TreeOptions.BinsMax, rows);
            counts = counts[query.Length..];
        }

        EdgeSearch[] all = [.. searches.Values];
        return Array.TrueForAll(all, search => search.IsComplete) ? End(state, all) : state with { Searches = all };
    }

    /// <summary>Replaces each value by the mean of its neighbours, so that no count rests on a few rows.</summary>
    private static double[] Coarsen(double[] values, int[] rows, int rowsMin)
    {
        int[] order = [.. rows.Where(row => double.IsFinite(values[row])).OrderBy(row => values[row])];
        double[] means = [.. Enumerable.Repeat(double.NaN, values.Length)];
        long groups = order.Length / rowsMin;
        for (long group = 0; group < groups; group++)
        {
            int[] members = order[(int)(group * order.Length / groups)..(int)((group + 1) * order.Length / groups)];
            double mean = members.Average(row => values[row]);
            Array.ForEach(members, row => means[row] = mean);
        }

        return means;
    }

    /// <summary>Takes evenly spaced bins, so that a column which is mostly zero also gets knots among its other values.</summary>
    private static float[]? ChooseKnots(EdgeSearch? search, int countMax)
    {
        float[] bounds = Array.FindAll(search?.LowerBounds() ?? [], float.IsFinite);
        int count = Math.Min(countMax, bounds.Length);
        return count < 3
            ? null
            : [.. Enumerable.Range(0, count).Select(knot => bounds[knot * (bounds.Length - 1) / (count - 1)])];
    }

    private ContestState End(ContestState state, EdgeSearch[] searches)
    {
        FeaturePlan plan = problem.PlanOf(state);
        Dictionary<int, EdgeSearch> found = searches.ToDictionary(search => search.Feature);
        int knots = Math.Min(AdditiveBasis.LimitKnots(searches.Length), (int)Math.Clamp(Math.Cbrt(state.Labels!.Rows), 5, 25));
        float[][] edges = [.. plan.Features.Select(
            (_, at) => TreeRecipe.ThinEdges(found.GetValueOrDefault(at)?.Edges() ?? [], state.Labels.Rows))];
        plan = plan with
        {
            Features = [.. plan.Features.Select(
                (feature, at) => feature with { Knots = ChooseKnots(found.GetValueOrDefault(at), knots) })],
        };
        return state.EndStage() with
        {
            Searches = null, Plan = problem.Store(plan), Edges = problem.Store(edges, ContestJson.Default.SingleArrayArray),
        };
    }

    private EdgeQuery[] SelectQueries(ContestState state)
    {
        int length = 0, budget = problem.Study.AnswerBudget / 4;
        return
        [
            .. state.Searches!.Where(search => !search.IsComplete).Select(search => search.Ask())
                .TakeWhile(query => (length += query.Length) <= budget || length == query.Length),
        ];
    }
}
