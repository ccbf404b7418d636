using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.Pooling;
using FedActors.Analyses.Pooling.Binning;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// Finds the pooled range of a numeric label without its extremes. A label far outside it would show in every constant and
/// weight of the model.
/// </summary>
internal sealed class LabelRangeStage(ContestProblem problem) : IContestStage<FindingLabelRange>
{
    // Only labels far outside the range are capped, so its ends need be known only to this share of its width.
    private const double Precision = 0.01;

    private readonly PooledQuantiles _quantiles = new(problem.Study);

    public static ContestState Begin(ContestProblem problem) => problem.Raw.Classes == 0
        ? new FindingLabelRange(EdgeSearch.Start(feature: 0) with { FindsRange = true })
        : new Surveying(LabelRange: null);

    public string Describe(FindingLabelRange state) => "planning the features";

    public ContestQuery Ask(FindingLabelRange state) => new(state.Stage) { Edges = _quantiles.Ask([state.Search]) };

    public SumLayout Layout(ContestQuery query) => _quantiles.AddTo(new SumLayout(), query.Edges!);

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum) => _quantiles.Answer(
        query.Edges!, _ => data.ArrayOf(problem.Raw.Label.Name), [.. Enumerable.Range(0, data.Rows)], data, sum);

    public ContestState Update(FindingLabelRange state, SumReader total)
    {
        EdgeSearch search = _quantiles.Update([state.Search], total, bins: 2, state.Search.Rows)[0];
        float[] bounds = search.LowerBounds();
        if (!search.IsComplete && !IsPrecise(search, bounds))
        {
            return state with { Search = search };
        }

        return new Surveying(bounds is [] ? null : new NumberRange(bounds[0], bounds[^1]));
    }

    private static bool IsPrecise(EdgeSearch search, float[] bounds) => bounds.All(bound =>
        FloatKey.ValueOf(FloatKey.Of(bound) + (1 << (search.Shift + EdgeQuery.StepBits))) - bound
            < Precision * (bounds[^1] - bounds[0]));
}
