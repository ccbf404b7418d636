using FedActors.Analyses.StatisticalMethods.Suppression;
using FedActors.Analyses.StatisticalMethods.Survival;

namespace FedActors.Analyses.StatisticalMethods.KaplanMeier;

/// <summary>The published curves, tables and test, after the seed node has applied the disclosure threshold.</summary>
internal sealed class CurveResult
{
    private const string Withheld = "*";

    private readonly CurvePlan _plan;
    private readonly TimeGrid _grid;
    private readonly CurveState _state;
    private readonly Group[] _groups;
    private readonly Dictionary<string, double> _statistics;

    public CurveResult(CurvePlan plan, CurveState state)
    {
        (TimeGrid grid, LifeTable[] tables, LogRank? stratified) = (state.Query.Grid!, state.Tables!, state.Stratified);
        (_plan, _grid, _state) = (plan, grid, state);
        long[] events = [.. tables.Select(table => table.Events.Sum())], rows = [.. tables.Select(table => table.Rows)];
        long?[] sizes = CellSuppression.OfLine([.. rows, rows.Sum()], plan.CellMin, state.PeopleBy(each => each.All));
        long?[] Line(IEnumerable<long> counts) =>
            [.. counts.Append(counts.Sum()).Zip(sizes, (count, size) => size is null ? null : (long?)count)];
        long?[][] counts = [Line(events), Line(rows.Zip(events, (all, own) => all - own)), sizes];
        CellSuppression.Apply(counts, plan.CellMin, state.People is null ? null
            : [state.PeopleBy(each => each.WithEvent)!, state.PeopleBy(each => each.Censored)!,
                state.PeopleBy(each => each.All)!]);

        LogRank test = stratified ?? LogRank.Empty(tables.Length);
        test.AddStratum(stratified is null ? tables : []);
        _groups = [.. Enumerable.Range(0, tables.Length).Where(at => rows[at] > 0).Select(at => new Group(
            plan.Groups.Label(at), sizes[at], counts[0][at], test.Expected[at],
            sizes[at] is null || Threshold.IsFew(state.People?[at].WithEvent ?? events[at], plan.CellMin) ? null
                : new(plan, state, at)))];

        _statistics = new (string Name, double? Value)[] { ("rows", sizes[^1]), ("events", counts[0][^1]), ("grid", grid.Width) }
            .Where(figure => figure.Value is not null).ToDictionary(figure => figure.Name, figure => figure.Value!.Value);
        if (state.Errors.RunTest(test, events) is (double chiSquared, int degrees, double p)
            && !Threshold.IsFew(state.People?[^1].WithEvent ?? events.Sum(), plan.CellMin))
        {
            (_statistics["logRankChiSquared"], _statistics["logRankDegreesOfFreedom"]) = (chiSquared, degrees);
            _statistics["logRankPValue"] = p;
        }
    }

    private bool HasTest => _statistics.ContainsKey("logRankPValue");

    /// <summary>Rounds a value up to the nearest number of the form d * 10^n, where d is one of the given digits.</summary>
    public static double RoundUp(double value, int[] digits)
    {
        int exponent = (int)Math.Floor(Math.Log10(value));
        return digits.Append(10).Select(digit => double.Parse($"{digit}e{exponent}", CultureInfo.InvariantCulture))
            .First(round => round >= value * (1 - 1e-12));
    }

    public AnalysisResult Result()
    {
        // Publish the estimates at the requested times first, because each published value limits which other values may be
        // published.
        ResultTable[] atTimes = _plan.Times.Length == 0 ? [] : [AtTimes()];
        var curves = _groups.Where(group => group.Estimate is not null)
            .Select(group => (Group: group, Points: group.Estimate!.Curve())).ToList();
        double[] ticks = Ticks(_grid, curves.Select(curve => curve.Points.LastOrDefault()?.Time ?? 0).DefaultIfEmpty().Max());
        string name = _state.Errors.Kind == CurveErrorKind.Clustered
            ? "robust log-rank test with a small-sample F correction" : "log-rank test";
        string test = !HasTest ? "" : $" Groups are compared by the {name}"
            + (_plan.Strata is null ? "." : $", stratified by {_plan.Strata.Names}.");
        string steps = _plan.CellMin == 1 ? "" : " For disclosure control, each step of a curve covers at least "
            + $"{_plan.CellMin} events, and curves and medians end where fewer than {_plan.CellMin} "
            + $"{_plan.Frame.Study.Unit} are at risk. The "
            + "values at the steps are exact; survival between them is not shown.";
        return new AnalysisResult(
            _plan.Groups.Columns.Count == 0 ? "Kaplan-Meier curve" : $"Kaplan-Meier curves by {_plan.Groups.Names}")
        {
            Formula = _plan.Frame.Formula.Text,
            Method = $"Kaplan-Meier estimates with times rounded up to multiples of {_grid.Width}, "
                + $"{_state.Errors.DescribeIntervals("intervals from Greenwood's formula", _plan.IsLogLog)}.{test}{steps}"
                + (_plan.Frame.Start is null
                    ? "" : $" Rows are at risk after their start, and events count from time {_plan.StartTime}.")
                + _plan.Frame.Response.Censoring,
            Statistics = _statistics,
            Tables = [ByGroup(), .. atTimes],
            Curves = [.. curves.Select(curve => CurveOf(curve.Group, curve.Points, ticks))],
            Warnings = _state.Errors.ListWarnings().Concat(Warnings()).ToList() is { Count: > 0 } warnings ? warnings : null,
        };
    }

    private static SurvivalCurve CurveOf(Group group, List<SurvivalPoint> points, double[] ticks) =>
        new(group.Label, group.Rows!.Value, group.Events, points)
        {
            Median = group.Estimate!.Median,
            AtRisk = [.. ticks.Select(time => new RiskCount(time, group.Estimate.AtRisk(time)))],
        };

    private static string Text(long? count) => count?.ToString(CultureInfo.InvariantCulture) ?? Withheld;

    private static string Time(double? time) => time?.ToString("G10", CultureInfo.InvariantCulture) ?? "not reached";

    public static double[] Ticks(TimeGrid grid, double end)
    {
        double last = grid.IntervalOf(end);
        long step = (long)RoundUp(Math.Max(1, last / 6), [1, 2, 3, 4, 5, 6]);
        return [.. Enumerable.Range(0, (int)(last / step) + 1).Select(tick => grid.TimeOf(tick * step))];
    }

    private ResultTable ByGroup()
    {
        string Median(Group group) => group.Estimate switch
        {
            null => Withheld,
            { } curve when _state.Errors.Kind == CurveErrorKind.Withheld => Time(curve.Median?.Estimate),
            { Median: { } median } => $"{Time(median.Estimate)} ({Time(median.Lower)} to {Time(median.Upper)})",
            { MedianLower: { } lower } => $"{Time(null)} ({Time(lower)} to {Time(null)})",
            _ => Time(null),
        };
        string[] Row(Group group) => [group.Label, Text(group.Rows), Text(group.Events),
            .. HasTest ? [group.Events is null ? Withheld : $"{group.Expected:F1}"] : Array.Empty<string>(), Median(group)];
        string[] header = ["Group", "Rows", "Events", .. HasTest ? ["Expected"] : Array.Empty<string>(), "Median (95% CI)"];
        return Noted(new ResultTable("Survival by group", header, [.. _groups.Select(Row)]));
    }

    private ResultTable AtTimes()
    {
        static string[] Estimate(SurvivalPoint? point) => point switch
        {
            null => [Withheld, Withheld],
            { Survival: 0 } => ["0", "-"],
            { StandardError: null } => [$"{point.Survival:F3}", Withheld],
            _ => [$"{point.Survival:F3} ({point.Lower:F3} to {point.Upper:F3})", $"{point.StandardError:F4}"],
        };
        string[] header = ["Group", "Time", "At risk", "Survival (95% CI)", "Standard error"];
        return Noted(new ResultTable("Survival at selected times", header,
        [
            .. _groups.SelectMany(group => _plan.Times.Select(string[] (time) =>
                _state.Reading(time) is not { } known || (_plan.CellMin == 1 && !group.Estimate!.Covers(known))
                    ? [group.Label, Time(time), "-", "not known", "-"]
                    : [group.Label, Time(time), Text(group.Estimate?.AtRisk(known)), .. Estimate(group.Estimate?.At(known))])),
        ]));
    }

    private ResultTable Noted(ResultTable table) => !table.Rows.Any(row => row.Skip(1).Contains(Withheld)) ? table
        : table with { Note = $"{Withheld} Withheld because of the disclosure threshold of {_plan.CellMin}, or to protect "
            + "another withheld value." };

    private IEnumerable<string> Warnings()
    {
        if (_state.StrataWarning is not null)
        {
            yield return _state.StrataWarning;
        }

        foreach (string warning in DefaultGrid.Warnings(_plan, _state))
        {
            yield return warning;
        }

        if (_groups.Where(group => group.Estimate is null).Select(group => group.Label).ToList() is { Count: > 0 } omitted)
        {
            yield return "The curves of these groups are withheld because of the disclosure threshold: "
                + $"{string.Join("; ", omitted)}.";
        }
    }

    /// <param name="Estimate">The group's curve, or null if it is withheld.</param>
    private sealed record Group(string Label, long? Rows, long? Events, double Expected, ProductLimit? Estimate);
}
