namespace FedActors.Analyses.StatisticalMethods.Formulas;

/// <summary>Connects expressions to a study's columns and to its errors.</summary>
internal static class FormulaSyntax
{
    public static AnalysisException ErrorAt(int position, string problem) =>
        new($"at character {position}: {problem}") { Setting = "formula" };

    public static AnalysisException Error(this Expression node, string problem) => ErrorAt(node.Position, problem);

    /// <summary>Reports an invalid expression as an error in the setting <c>formula</c>.</summary>
    public static T Guard<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (ExpressionException error)
        {
            throw new AnalysisException(error.Message) { Setting = "formula" };
        }
    }

    /// <summary>Returns a copy in which each column name is spelled as it is in the study.</summary>
    public static Expression Resolve(this Expression node, Study study) => node.Replacing(column =>
    {
        string[] names = [.. study.Columns.Select(each => each.Name)];
        return study.Find(column.Text) is { } found ? column with { Text = found.Name }
            : throw column.Error($"there is no column \"{column.Text}\". " + (Wording.Nearest(column.Text, names) is { } near
                ? $"Did you mean \"{near}\"?" : $"Columns: {string.Join(", ", names)}."));
    });

    /// <summary>
    /// Whether the expression applies at most one smooth function or power to one column. It then needs no permission.
    /// </summary>
    public static bool IsPlain(this Expression node) =>
        node.Columns.Count() == 1 && node.Descendants.Count(Grammar.IsNonlinear) <= 1
        && node.Descendants.All(part => part.Kind is NodeKind.Column or NodeKind.Number or NodeKind.Parentheses
            || part.IsCall([.. Grammar.Smooth, "I"]) || part.IsOperator("+", "-", "*", "/", "^"));

    /// <summary>Computes a resolved expression for a site's rows. Without rows, it only finds the type.</summary>
    public static Series Evaluate(this Expression expression, Study study, ISiteData? data) => Guard(() =>
        new Evaluator(data?.Rows ?? 0, node => node.Kind == NodeKind.Column ? SeriesOf(study.Column(node.Text), data) : null)
            .Of(expression));

    private static Series SeriesOf(StudyColumn column, ISiteData? data)
    {
        var series = new Series(column.IsDate ? SeriesType.Date : SeriesType.Number, data is null ? [] : [.. data[column.Name]]);
        return column.Levels is null ? series
            : column.HoldsNumbers && column.Levels.Select(Variable.NumberOf).ToArray() is var numbers
                && !numbers.Any(double.IsNaN)
                ? series with { Values = series.Map(level => numbers[(int)level]) }
            : new(SeriesType.Category, series.Values, column.Levels);
    }
}
