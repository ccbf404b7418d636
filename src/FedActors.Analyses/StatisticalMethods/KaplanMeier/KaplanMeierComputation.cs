using FedActors.Analyses.Numerics;
using FedActors.Analyses.StatisticalMethods.Formulas;
using FedActors.Analyses.StatisticalMethods.Survival;

namespace FedActors.Analyses.StatisticalMethods.KaplanMeier;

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
            ValueChecks.AddTo(plan.Strata?.AddTo(new SumLayout()) ?? new(), plan.Frame).Count(SumTopic.Events, "rows")
                .Exact(SumTopic.Events, "time"))
        : new SumLayout().Fixed(SumTopic.Events, "events", plan.Causes.Length * plan.Groups.Count * query.Intervals)
            .Fixed(SumTopic.Events, "censored", plan.Groups.Count * query.Intervals)
            .Exact(SumTopic.Events, "expected", TestedGroups)
            .Exact(SumTopic.Events, "covariance", SymmetricSystem.PackedLength(TestedGroups))
            .Fixed(SumTopic.Events, "entered", plan.Frame.Start is null ? 0 : plan.Groups.Count * query.Intervals)
            .WithPeople(SumTopic.Events, plan.Frame.Study, (plan.Groups.Count + 1) * CurvePeople.Length);

    public void Answer(CurveQuery query, ISiteData data, SumWriter sum)
    {
        if (query.Grid is null && !ValueChecks.Pass(plan.Frame, data, sum))
        {
            return;
        }

        (double[] times, double[] events) = (plan.Frame.Times(data), plan.Frame.Outcome(data));
        if (query.Grid is not { } grid)
        {
            // With a stated grid, the field "time" counts the rows of the sites that need no rounding.
            sum.Values("time")[0] = plan.Grid is null ? times.Sum() : times.All(plan.Grid.Contains) ? data.Rows : 0;
            sum.Integers("rows")[0] = data.Rows;
            TimeGrid.AnswerBound(times, sum);
            plan.Strata?.Answer(data, sum);
            return;
        }

        int[] groups = plan.Groups.Of(data), intervals = [.. times.Select(time => (int)(plan.Grid ?? grid).IntervalOf(time))];
        Span<long> eventCounts = sum.Integers("events"), censoredCounts = sum.Integers("censored");
        Span<long> entered = sum.Integers("entered");
        ReadOnlySpan<double> starts = plan.Frame.Start is { } start ? start.Values(data) : [];
        var ends = new CurveRow[data.Rows];
        for (int row = 0, none = plan.Censored ?? 0; row < data.Rows; row++)
        {
            int first = groups[row] * query.Intervals, cause = (int)events[row] - (events[row] > none ? 1 : 0);
            bool isEvent = events[row] != none && times[row] >= plan.StartTime;
            (isEvent ? eventCounts[(cause * censoredCounts.Length)..] : censoredCounts)[first + intervals[row]]++;
            ends[row] = new(-1, intervals[row], isEvent ? cause : -1);
            if (!starts.IsEmpty)
            {
                // A row that starts and ends within one interval is at risk there only if it has the event.
                int entry = Math.Min((int)(plan.Grid ?? grid).IntervalOf(starts[row]), intervals[row] - (isEvent ? 1 : 0));
                entered[first + entry]++;
                ends[row] = ends[row] with { Entry = entry };
            }
        }

        RequirePermission(data, groups, intervals, data.People.CountBy(row => (groups[row], ends[row].Exit, ends[row].Cause))
            .Concat(starts.IsEmpty ? [] : data.People.CountBy(row => (groups[row], ends[row].Entry, 0)))
            .Select(cell => cell.Value));
        sum.WritePeople(plan.Frame.Study, () =>
        [
            .. CurvePeople.Count(data.People, ends, plan.Groups.Count, row => groups[row]),
            .. CurvePeople.Count(data.People, ends, 1, _ => 0),
        ]);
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
                : plan.Grid ?? DefaultGrid.Of(plan, total.Values("time")[0] / rows, bound);
            var query = new CurveQuery(grid, grid.Intervals(bound, (1 + plan.Causes.Length) * plan.Groups.Count));
            bool isExact = plan.Grid is not null && total.Values("time")[0] == rows;
            return state with { Query = query, StrataWarning = plan.Strata?.Read(total), IsExact = isExact };
        }

        long[][] Counts(string field) => [.. total.Integers(field).Chunk(state.Query.Intervals)];
        (long[][] events, long[][] entered) = (Counts("events"), Counts("entered"));
        return state with
        {
            Tables = [.. Counts("censored").Select((censored, group) => LifeTable.Of(
                [.. events.Where((_, at) => at % plan.Groups.Count == group)], censored, entered.ElementAtOrDefault(group)))],
            People = total.ReadPeople(plan.Frame.Study)?.Chunk(CurvePeople.Length).Select(CurvePeople.Read).ToArray(),
            Stratified = plan.Strata is null ? null : new LogRank(total.Values("expected"), total.Values("covariance")),
        };
    }

    public AnalysisResult Finish(CurveState state) =>
        plan.Censored is null ? new CurveResult(plan, state).Result() : new IncidenceResult(plan, state).Result();

    private void RequirePermission(ISiteData data, int[] groups, int[] intervals, IEnumerable<int> people)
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
            : (data.IsMasked && !isAlone) || !people.Any(count => Threshold.IsFew(count, data.CellMin)) ? null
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
internal sealed record CurveState(CurveQuery Query, LifeTable[]? Tables, LogRank? Stratified, string? StrataWarning = null)
{
    /// <summary>Whether all times are known to lie on the grid.</summary>
    public bool IsExact { get; init; }

    /// <summary>The people of each group, and then of all groups; null if each row is a person.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CurvePeople[]? People { get; init; }

    public long?[]? PeopleBy(Func<CurvePeople, long?> count) => People?.Select(count).ToArray();

    public CurveLimits LimitsOf(int group, Study study) => new(
        study.RowsMinWith((Tables![group].Events.Sum() - People?[group].WithEvent) ?? 0),
        study.RowsMinWith(People?[group].Overlaps ?? 0));

    /// <summary>Returns the time at which to read a curve for a stated time, or null if the grid hides the value there.</summary>
    public double? Reading(double time) =>
        Query.Grid!.Contains(time) ? Query.Grid.TimeOf((long)Query.Grid.IntervalOf(time)) : IsExact ? time : null;
}

[JsonSerializable(typeof(CurveState))]
internal sealed partial class CurveJson : JsonSerializerContext;
