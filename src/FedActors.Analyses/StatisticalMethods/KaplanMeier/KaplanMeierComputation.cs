using FedActors.Analyses.Numerics;
using FedActors.Analyses.StatisticalMethods.Formulas;
using FedActors.Analyses.StatisticalMethods.Survival;

namespace FedActors.Analyses.StatisticalMethods.KaplanMeier;

/// <summary>
/// Computes Kaplan-Meier curves in two rounds. The first round determines the grid's length, and the second counts each group's
/// events and censorings per interval. Clustered errors take a third round.
/// </summary>
internal sealed class KaplanMeierComputation(CurvePlan plan) : IComputation<CurveState, CurveQuery>
{
    /// <summary>
    /// The maximum number of grid intervals that needs no permission from the sites. On a finer grid, most intervals hold a
    /// single row, so permission is required even with secure aggregation.
    /// </summary>
    public const int IntervalsWithoutPermission = 500;

    // The number of sites whose small counts only the masks protect. The other sites must not receive totals of those counts.
    private const string ProtectingSites = "sites with small counts";

    private int TestedGroups => plan.Strata is null ? 0 : plan.Groups.Count;

    public CurveState Start() => new(new CurveQuery(null, 0), null, null);

    public CurveQuery? Ask(CurveState state) => state switch
    {
        { Tables: null } => state.Query,
        { Errors: { Kind: CurveErrorKind.Clustered, Variances: null } } => state.Query with { Tables = state.Tables },
        _ => null,
    };

    public SumLayout Layout(CurveQuery query) => query switch
    {
        { Grid: null } => TimeGrid.WithBound(
            ValueChecks.AddTo(plan.Strata?.AddTo(new SumLayout()) ?? new(), plan.Frame).Count(SumTopic.Events, "rows")
                .Exact(SumTopic.Events, "time")),
        { Tables: { } tables } => new ClusterRound(plan, tables).Layout(),
        _ => new SumLayout().Fixed(SumTopic.Events, "events", plan.Causes.Length * plan.Groups.Count * query.Intervals)
            .Fixed(SumTopic.Events, "censored", plan.Groups.Count * query.Intervals)
            .Exact(SumTopic.Events, "expected", TestedGroups)
            .Exact(SumTopic.Events, "covariance", SymmetricSystem.PackedLength(TestedGroups))
            .Fixed(SumTopic.Events, "entered", plan.Frame.Start is null ? 0 : plan.Groups.Count * query.Intervals)
            .WithPeople(SumTopic.Events, plan.Frame.Study, (plan.Groups.Count + 1) * CurvePeople.Length)
            .Fixed(SumTopic.Events, "repeats").Fixed(SumTopic.Events, ProtectingSites),
    };

    public void Answer(CurveQuery query, ISiteData data, SumWriter sum)
    {
        if (query.Grid is not { } grid)
        {
            AnswerTimes(data, sum);
            return;
        }

        (int[] groups, CurveRow[] rows) = (plan.Groups.Of(data), PlaceRows(plan.Grid ?? grid, data));
        bool hasSmallCell = data.People.CountBy(row => (groups[row], rows[row].Exit, rows[row].Cause))
            .Concat(plan.Frame.Start is null ? [] : data.People.CountBy(row => (groups[row], rows[row].Entry, 0)))
            .Any(cell => Threshold.IsFew(cell.Value, data.CellMin));
        RequirePermission(data, groups, rows, hasSmallCell);
        if (query.Tables is { } tables)
        {
            new ClusterRound(plan, tables).Answer(data, groups, rows, sum);
            return;
        }

        AnswerCounts(query, data, groups, rows, sum);
        sum.Integers("repeats")[0] = Clusters.CountRepeats(data);
        sum.Integers(ProtectingSites)[0] = hasSmallCell && !data.Permits(SitePermissions.EventTimes) ? 1 : 0;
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

        if (state.Tables is { } tables)
        {
            return state with { Errors = new ClusterRound(plan, tables).Read(state.Errors, total) };
        }

        long[][] Counts(string field) => [.. total.Integers(field).Chunk(state.Query.Intervals)];
        (long[][] events, long[][] entered) = (Counts("events"), Counts("entered"));
        return state with
        {
            Tables = [.. Counts("censored").Select((censored, group) => LifeTable.Of(
                [.. events.Where((_, at) => at % plan.Groups.Count == group)], censored, entered.ElementAtOrDefault(group)))],
            People = total.ReadPeople(plan.Frame.Study)?.Chunk(CurvePeople.Length).Select(CurvePeople.Read).ToArray(),
            Stratified = plan.Strata is null ? null : new LogRank(total.Values("expected"), total.Values("covariance")),
            Errors = ChooseErrors(total),
        };
    }

    public AnalysisResult Finish(CurveState state) =>
        plan.Censored is null ? new CurveResult(plan, state).Result() : new IncidenceResult(plan, state).Result();

    private void AnswerTimes(ISiteData data, SumWriter sum)
    {
        if (!ValueChecks.Pass(plan.Frame, data, sum))
        {
            return;
        }

        // With a stated grid, the field "time" counts the rows of the sites that need no rounding.
        double[] times = plan.Frame.Times(data);
        sum.Values("time")[0] = plan.Grid switch
        {
            null => times.Sum(),
            { } stated when times.All(stated.Contains) => data.Rows,
            _ => 0,
        };
        sum.Integers("rows")[0] = data.Rows;
        TimeGrid.AnswerBound(times, sum);
        plan.Strata?.Answer(data, sum);
    }

    private CurveRow[] PlaceRows(TimeGrid grid, ISiteData data)
    {
        (double[] times, double[] events) = (plan.Frame.Times(data), plan.Frame.Outcome(data));
        ReadOnlySpan<double> starts = plan.Frame.Start is { } start ? start.Values(data) : [];
        var rows = new CurveRow[data.Rows];
        for (int row = 0, none = plan.Censored ?? 0; row < data.Rows; row++)
        {
            int exit = (int)grid.IntervalOf(times[row]);
            int cause = (int)events[row] - (events[row] > none ? 1 : 0);
            bool isEvent = events[row] != none && times[row] >= plan.StartTime;

            // A row that starts and ends within one interval is at risk there only if it has the event.
            int latestEntry = isEvent ? exit - 1 : exit;
            int entry = starts.IsEmpty ? -1 : Math.Min((int)grid.IntervalOf(starts[row]), latestEntry);
            rows[row] = new(entry, exit, isEvent ? cause : -1);
        }

        return rows;
    }

    private void AnswerCounts(CurveQuery query, ISiteData data, int[] groups, CurveRow[] rows, SumWriter sum)
    {
        Span<long> events = sum.Integers("events"), censored = sum.Integers("censored"), entered = sum.Integers("entered");
        foreach ((int at, CurveRow row) in rows.Index())
        {
            int first = groups[at] * query.Intervals;
            (row.Cause < 0 ? censored : events[(row.Cause * censored.Length)..])[first + row.Exit]++;
            if (!entered.IsEmpty)
            {
                entered[first + row.Entry]++;
            }
        }

        sum.WritePeople(plan.Frame.Study, () =>
        [
            .. CurvePeople.Count(data.People, rows, plan.Groups.Count, row => groups[row]),
            .. CurvePeople.Count(data.People, rows, 1, _ => 0),
        ]);
        var test = LogRank.Empty(TestedGroups);
        foreach ((_, LifeTable[] tables) in plan.TabulateStrata(data, groups, rows))
        {
            test.AddStratum(tables);
        }

        test.Expected.CopyTo(sum.Values("expected"));
        test.Covariance.CopyTo(sum.Values("covariance"));
    }

    private CurveErrors ChooseErrors(SumReader total)
    {
        long repeats = total.Integers("repeats")[0], rows = total.Integers("events").Sum() + total.Integers("censored").Sum();
        if (!plan.Errors.AreRobust(isNeeded: repeats > 0))
        {
            return new(CurveErrorKind.Plain);
        }

        return total.Integers(ProtectingSites)[0] > 0
            ? new(CurveErrorKind.Withheld) : new(CurveErrorKind.Clustered, Clusters: rows - repeats);
    }

    private void RequirePermission(ISiteData data, int[] groups, CurveRow[] rows, bool hasSmallCell)
    {
        if (plan.IsBySite && !data.Permits(SitePermissions.FiguresBySite))
        {
            throw new DisclosureException("the analysis requests a curve for each site, but the site's policy does not allow "
                + "per-site results");
        }

        if (!data.Permits(SitePermissions.EventTimes) && FindRisk(data, groups, rows, hasSmallCell) is { } reason)
        {
            throw new DisclosureException($"{reason}. Use a wider grid, or ask the site to grant the \"event-times\" permission");
        }
    }

    /// <summary>Returns why the site's counts could reveal a person's time, or null.</summary>
    private string? FindRisk(ISiteData data, int[] groups, CurveRow[] rows, bool hasSmallCell)
    {
        if (rows.Any(row => row.Exit > IntervalsWithoutPermission))
        {
            return $"the grid has more than {IntervalsWithoutPermission} intervals";
        }

        bool isAlone = !data.CountsOverAllSites && plan.Groups.Count > 1 && groups.Distinct().Count() == 1;
        if (!hasSmallCell || (data.IsMasked && !isAlone))
        {
            return null;
        }

        string exposure = data.IsMasked
            ? "all the site's rows are in one group, so that group's totals could reveal them despite secure aggregation"
            : "secure aggregation is off";
        return $"an interval has fewer events or censorings than node.policy.cell-min = {data.CellMin}, and {exposure}";
    }
}

/// <param name="Grid">The time grid, or null in the first round.</param>
internal sealed record CurveQuery(TimeGrid? Grid, int Intervals)
{
    /// <summary>Each group's counts over all sites, in the round for clustered errors; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LifeTable[]? Tables { get; init; }
}

/// <param name="Tables">The life table of each group, or null until the counts have been received.</param>
/// <param name="Stratified">The sums for the stratified log-rank test, added across sites, if the formula has strata.</param>
internal sealed record CurveState(CurveQuery Query, LifeTable[]? Tables, LogRank? Stratified, string? StrataWarning = null)
{
    /// <summary>Whether all times are known to lie on the grid.</summary>
    public bool IsExact { get; init; }

    /// <summary>The people of each group, and then of all groups; null if each row is a person.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CurvePeople[]? People { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public CurveErrors Errors { get; init; }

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
