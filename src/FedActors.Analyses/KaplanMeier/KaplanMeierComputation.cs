using FedActors.Analyses.Formulas;
using FedActors.Analyses.Numerics;
using FedActors.Analyses.Survival;

namespace FedActors.Analyses.KaplanMeier;

/// <summary>
/// Computes Kaplan-Meier curves in two rounds. The first round determines the grid's length, and the second counts each group's
/// events and censorings per interval.
/// </summary>
internal sealed class KaplanMeierComputation(CurvePlan plan) : IComputation<CurveState, CurveQuery>
{
    /// <summary>
    /// The maximum number of grid intervals that needs no permission from the sites. On a finer grid, most intervals hold a
    /// single row, so permission is required even with secure aggregation.
    /// </summary>
    public const int IntervalsWithoutPermission = 500;

    private int TestedGroups => plan.Strata is null ? 0 : plan.Groups.Count;

    public CurveState Start() => new(new CurveQuery(null, 0), null, null);

    public CurveQuery? Ask(CurveState state) => state.Tables is null ? state.Query : null;

    public SumLayout Layout(CurveQuery query) => query.Grid is null
        ? TimeGrid.WithBound(
            ValueChecks.AddTo(plan.Strata?.AddTo(new SumLayout()) ?? new(), plan.Frame).Count("rows").Exact("time"))
        : new SumLayout().Fixed("events", plan.Groups.Count * query.Intervals)
            .Fixed("censored", plan.Groups.Count * query.Intervals)
            .Exact("expected", TestedGroups).Exact("covariance", SymmetricSystem.PackedLength(TestedGroups));

    public void Answer(CurveQuery query, ISiteData data, SumWriter sum)
    {
        if (query.Grid is null && !ValueChecks.Pass(plan.Frame, data, sum))
        {
            return;
        }

        (double[] times, double[] events) = (plan.Frame.Times(data), plan.Frame.Outcome(data));
        if (query.Grid is not { } grid)
        {
            (sum.Integers("rows")[0], sum.Values("time")[0]) = (data.Rows, plan.Grid is null ? times.Sum() : 0);
            TimeGrid.AnswerBound(times, sum);
            plan.Strata?.Answer(data, sum);
            return;
        }

        int[] groups = plan.Groups.Of(data), intervals = [.. times.Select(time => (int)(plan.Grid ?? grid).IntervalOf(time))];
        Span<long> eventCounts = sum.Integers("events"), censoredCounts = sum.Integers("censored");
        for (int row = 0; row < data.Rows; row++)
        {
            (events[row] == 1 ? eventCounts : censoredCounts)[(groups[row] * query.Intervals) + intervals[row]]++;
        }

        RequirePermission(data, groups, intervals, [.. eventCounts, .. censoredCounts]);
        var test = LogRank.Empty(TestedGroups);
        foreach (var stratum in (plan.Strata?.Of(data) ?? []).Index().GroupBy(row => row.Item, row => row.Index))
        {
            var rows = stratum.ToLookup(row => groups[row], row => (intervals[row], events[row] == 1));
            test.AddStratum([.. Enumerable.Range(0, plan.Groups.Count).Select(group => LifeTable.Of(rows[group]))]);
        }

        test.Expected.CopyTo(sum.Values("expected"));
        test.Covariance.CopyTo(sum.Values("covariance"));
    }

    public CurveState Update(CurveState state, SumReader total)
    {
        if (state.Query.Grid is null)
        {
            ValueChecks.Require(plan.Frame, total);
            long rows = total.Integers("rows")[0];
            double bound = TimeGrid.ReadBound(total);
            TimeGrid grid = rows == 0 ? throw new AnalysisException("no site has a complete row.")
                : plan.Grid ?? CoarseGrid(total.Values("time")[0] / rows, bound);
            var query = new CurveQuery(grid, grid.Intervals(bound, 2 * plan.Groups.Count));
            return state with { Query = query, StrataWarning = plan.Strata?.Read(total) };
        }

        int length = state.Query.Intervals;
        return state with
        {
            Tables = [.. total.Integers("events").Chunk(length).Zip(total.Integers("censored").Chunk(length), LifeTable.Of)],
            Stratified = plan.Strata is null ? null : new LogRank(total.Values("expected"), total.Values("covariance")),
        };
    }

    public AnalysisResult Finish(CurveState state) => new CurveResult(plan, state).Result();

    /// <summary>Returns a grid whose interval width is a round number and at least a tenth of the mean follow-up time.</summary>
    private static TimeGrid CoarseGrid(double meanTime, double bound) =>
        new(bound == 0 ? 1 : CurveResult.RoundUp(Math.Max(meanTime / 10, bound / IntervalsWithoutPermission), [1, 2, 5]));

    private void RequirePermission(ISiteData data, int[] groups, int[] intervals, long[] counts)
    {
        if (plan.IsBySite && !data.Permits(SitePermissions.FiguresBySite))
        {
            throw new DisclosureException("the analysis requests a curve for each site, but the site's policy does not allow "
                + "per-site results");
        }

        bool isAlone = !data.CountsOverAllSites && plan.Groups.Count > 1 && groups.Distinct().Count() == 1;
        string? reason = data.Permits(SitePermissions.EventTimes) ? null
            : intervals.Any(interval => interval > IntervalsWithoutPermission)
            ? $"the grid has more than {IntervalsWithoutPermission} intervals"
            : (data.IsMasked && !isAlone) || !counts.Any(count => Threshold.IsFew(count, data.CellMin)) ? null
            : $"an interval has fewer events or censorings than node.policy.cell-min = {data.CellMin}, and "
                + (data.IsMasked ? "all the site's rows are in one group, so that group's totals could reveal them despite "
                    + "secure aggregation" : "secure aggregation is off");
        if (reason is not null)
        {
            throw new DisclosureException($"{reason}. Use a wider grid, or ask the site to grant the \"event-times\" permission");
        }
    }
}

/// <param name="Grid">The time grid, or null in the first round.</param>
internal sealed record CurveQuery(TimeGrid? Grid, int Intervals);

/// <param name="Tables">The life table of each group, or null until the counts have been received.</param>
/// <param name="Stratified">The sums for the stratified log-rank test, added across sites, if the formula has strata.</param>
internal sealed record CurveState(CurveQuery Query, LifeTable[]? Tables, LogRank? Stratified, string? StrataWarning = null);

[JsonSerializable(typeof(CurveState))]
internal sealed partial class CurveJson : JsonSerializerContext;
