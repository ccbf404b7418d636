using FedActors.Analyses.StatisticalMethods.Suppression;
using FedActors.Analyses.StatisticalMethods.Survival;

namespace FedActors.Analyses.StatisticalMethods.KaplanMeier;

/// <summary>The published cumulative incidences of competing events.</summary>
internal sealed class IncidenceResult(CurvePlan plan, CurveState state)
{
    public AnalysisResult Result()
    {
        (TimeGrid grid, LifeTable[] tables) = (state.Query.Grid!, state.Tables!);
        long?[] sizes =
            CellSuppression.OfLine([.. tables.Select(table => table.Rows), tables.Sum(table => table.Rows)], plan.CellMin,
                state.PeopleBy(each => each.All));
        var groups = tables.Index().Where(each => sizes[each.Index] > 0)
            .Select(each => (Label: plan.Groups.Label(each.Index), each.Item.Rows,
                Estimate: new AalenJohansen(plan, state, each.Index))).ToList();
        double[] ticks = CurveResult.Ticks(grid, groups.Select(group => group.Estimate.End).DefaultIfEmpty().Max());

        // The table comes first, because each published value limits which others may be published.
        string[][] rows = [.. groups.SelectMany(group => (plan.Times.Length > 0 ? plan.Times : ticks[1..]).SelectMany(time =>
            RowsOf(group.Label, time, state.Reading(time) is { } known ? group.Estimate.At(known) : null)))];
        string[] withheld =
            [.. tables.Index().Where(each => sizes[each.Index] is null).Select(each => plan.Groups.Label(each.Index))];
        string[] warnings = [.. state.Errors.ListWarnings(), .. DefaultGrid.Warnings(plan, state), .. withheld.Take(1).Select(_ =>
            $"The curves of these groups are withheld because of the disclosure threshold: {string.Join("; ", withheld)}.")];
        var table = new ResultTable("Cumulative incidence", ["Group", "Event", "Time", "Incidence (95% CI)", "Standard error"], rows)
        {
            Note = !rows.Any(row => row[^1] == "*")
                ? null : "* Off the grid, after the end of follow-up, or withheld because of the "
                + $"disclosure threshold of {plan.CellMin}, which applies to each cause.",
        };
        return new AnalysisResult($"Cumulative incidence of competing events{(plan.Groups.Columns.Count == 0 ? "" : $" by {plan.Groups.Names}")}")
        {
            Formula = plan.Frame.Formula.Text,
            Method = $"Aalen-Johansen estimates with times rounded up to multiples of {grid.Width}, "
                + $"{state.Errors.DescribeIntervals("intervals", plan.IsLogLog)}. The value "
                + $"{plan.Frame.Response.Variable.Levels![plan.Censored!.Value]} counts as censored.",
            Statistics = new Dictionary<string, double> { ["rows"] = sizes[^1] ?? double.NaN, ["grid"] = grid.Width }
                .Where(each => double.IsFinite(each.Value)).ToDictionary(),
            Tables = [table],
            Incidences = [.. groups.Select(group => (group.Label, group.Rows, Steps: group.Estimate.Steps())).SelectMany(group =>
                plan.Causes.Select((cause, at) =>
                    new IncidenceCurve(group.Label, cause, group.Rows, [.. group.Steps.Select(step => step[at])])))],
            Warnings = warnings.Length == 0 ? null : warnings,
        };
    }

    private static string[] FormatEstimate(IncidencePoint? point) => point switch
    {
        null => ["*", "*"],
        { StandardError: null } => [$"{point.Incidence:F3}", "*"],
        _ => [$"{point.Incidence:F3} ({point.Lower:F3} to {point.Upper:F3})", $"{point.StandardError:F4}"],
    };

    private IEnumerable<string[]> RowsOf(string group, double time, IncidencePoint[]? points) =>
        plan.Causes.Select(string[] (cause, at) => [group, cause, $"{time:G10}", .. FormatEstimate(points?[at])]);
}
