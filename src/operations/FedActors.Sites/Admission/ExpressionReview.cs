using FedActors.Analyses.StatisticalMethods.Preparation;

namespace FedActors.Sites.Admission;

/// <summary>
/// Checks that a run's conditions and derived columns single out nobody, whether alone, together or beside earlier runs.
/// </summary>
/// <param name="rows">The run's rows, which must stay open.</param>
internal sealed class ExpressionReview(
    RunDescription run, Screening screening, SiteRows rows, ConditionHistory history, int cellMin)
{
    private readonly DataRequest _request = run.Data;
    private (long[] Lines, ScreenedRows Rows)? _last;

    /// <inheritdoc cref="ProjectReview.IsExact"/>
    public bool IsExact { get; init; }

    /// <summary>Evaluates the expressions for the rows with these line numbers.</summary>
    public ScreenedRows Screen(long[] lines)
    {
        if (_last?.Lines != lines)
        {
            double[][] values = screening.IsEmpty
                ? [] : Evaluate(rows.Derived, lines, [.. screening.Conditions, .. screening.Components]);
            int conditions = screening.Conditions.Count;
            People people = rows.PeopleOf(lines);
            _last = (lines, new(ConditionCounts.Of(values[..conditions], people),
                screening.LeverageOf(lines.Length, values[conditions..], cellMin, people), people));
        }

        return _last!.Value.Rows;
    }

    /// <summary>Returns why the site must not disclose sums over these rows, or null. The text names no row.</summary>
    /// <param name="pooled">The query whose totals the site relies on; null to decide by the site's own rows.</param>
    /// <param name="records">Whether the sums are about to leave, so that the history must record the conditions.</param>
    public string? Check(long[] lines, StudyQuery? pooled, bool records)
    {
        if (cellMin == 1)
        {
            return null;
        }

        ScreenedRows own = Screen(lines);
        ScreeningTotals? totals = screening.IsComplete(pooled?.Screening) ? pooled!.Screening : null;
        string few = $"fewer than {cellMin} {(rows.RowsPerPerson > 1 ? "people" : "rows")} (node.policy.cell-min)";
        if (ConditionCounts.Rare(screening.Conditions, totals?.Counts ?? own.Counts, cellMin) is { } rare)
        {
            return $"{rare} singles out {few}. Move the limit, or remove the condition";
        }

        if (screening.Components.Count > 0
            && own.Leverage.SinglesOut(totals?.Products ?? own.Leverage.Products(), cellMin, own.People))
        {
            return $"a combination of the derived columns and their parts singles out {few}. Simplify data.derive, or correct outliers";
        }

        return IsExact
            || history.Check(EntriesOf(lines, totals, pooled?.Analysed), (one, other) => DifferInFew(one, other, lines), records)
            is not var (asked, _) ? null
            : $"{asked.Text} differs from a condition of an earlier run in {few}. Use that run's limit, or a more distant one";
    }

    /// <summary>Describes the earlier conditions from which one of the run's differs in few of the site's rows.</summary>
    public IEnumerable<string> CloseTo(long[] lines) =>
        history.Flag(EntriesOf(lines, null, null), (one, other) => DifferInFew(one, other, lines))
        .Select(earlier => $"run {earlier.Run} (the condition {earlier.Text})");

    private AnsweredCondition[] EntriesOf(long[] lines, ScreeningTotals? totals, long? analysed)
    {
        ScreenedRows own = Screen(lines);
        IEnumerable<AnsweredCondition> conditions = screening.Conditions.Select((condition, at) => Entry($"{condition}",
            [.. ConditionCounts.Sides(own.Counts, at).Select((count, side) =>
                new ConditionSide(count, totals is null ? null : ConditionCounts.Sides(totals.Counts!, at)[side]))]));
        return _request.Where is not { } filter ? [.. conditions]
            : [.. conditions, Entry($"{RowFilter.Parse(filter)}", [new(own.People.All, analysed)])];
    }

    /// <summary>A category has no magnitude, and counts as 0. Its conditions are checked instead.</summary>
    private static double[][] Evaluate(Table table, long[] lines, params Expression[] expressions)
    {
        var evaluator = new TableEvaluator(table, "the run", expressions);
        int[] places = Array.ConvertAll(lines, line => Array.BinarySearch(table.Lines, line));
        return [.. expressions.Select(evaluator.Of)
            .Select(series => Array.ConvertAll(places, row => series.Type == SeriesType.Category ? 0 : series.Values[row]))];
    }

    private AnsweredCondition Entry(string text, ConditionSide[] sides) =>
        new(run.Run, text, sides, _request.Derive) { IsExact = IsExact, CountsPeople = rows.RowsPerPerson > 1 };

    private bool DifferInFew(AnsweredCondition asked, AnsweredCondition earlier, long[] lines)
    {
        // A filter holds in all of its run's rows, so it is compared on the whole table.
        lines = asked.IsFilter ? rows.Offered.Lines : lines;
        return ValuesOf(asked, lines) is { } now && ValuesOf(earlier, lines) is { } before
            && ConditionCounts.Between(now, before, rows.PeopleOf(lines)).Any(count => Threshold.IsFew(count, cellMin));
    }

    /// <summary>Returns null if the table no longer has the columns or the types that the condition needs.</summary>
    private double[]? ValuesOf(AnsweredCondition condition, long[] lines)
    {
        try
        {
            Expression test = condition.IsFilter
                ? RowFilter.Parse(condition.Text).ToExpression() : ExpressionParser.Parse(condition.Text);
            Table table = new RequestedColumns(rows.Offered, new() { Derive = condition.Derived }, isOfRun: true).Derive()?.Table
                ?? rows.Offered;
            return test.Columns.Any(column => table.Profile.Find(column.Text) is null) ? null : Evaluate(table, lines, test)[0];
        }
        catch (DataRequestException)
        {
            return null;
        }
    }
}
