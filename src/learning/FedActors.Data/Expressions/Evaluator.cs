namespace FedActors.Data.Expressions;

/// <summary>
/// Computes a valid expression for all rows, with R's rules for missing values. Nothing is short-circuited, so a type error does
/// not depend on the rows, and evaluating no rows checks the types.
/// </summary>
/// <param name="source">Returns the values of a column, or of any other node that it knows; otherwise null.</param>
internal sealed class Evaluator(int rows, Func<Expression, Series?> source)
{
    /// <summary>Computes log(1 + x) with full precision near 0. <see cref="double.LogP1"/> loses precision there.</summary>
    public static double Log1P(double x) => 1 + x is var sum && sum == 1 ? x : Math.Log(sum) * (x / (sum - 1));

    /// <summary>Whether a comparison holds, given the sign of its left side minus its right side.</summary>
    public static bool Holds(string comparison, int sign) => comparison switch
    {
        "==" => sign == 0, "!=" => sign != 0, "<" => sign < 0, "<=" => sign <= 0, ">" => sign > 0, _ => sign >= 0,
    };

    /// <exception cref="ExpressionException">An operation does not accept the type of its argument.</exception>
    public Series Of(Expression node) => source(node) ?? node switch
    {
        { Kind: NodeKind.Number } => new(SeriesType.Number, Repeat(node.Number)),
        { Kind: NodeKind.Text } => new(SeriesType.Category, Repeat(0), [node.Text]),
        { Kind: NodeKind.Constant, Text: "Inf" } => throw node.Fault("Inf is allowed only as a break of cut()."),
        { Kind: NodeKind.Constant } => Series.Logical(Repeat(node.Text switch { "TRUE" => 1, "FALSE" => 0, _ => double.NaN })),
        { Text: "(" or "I" } => Of(node.Parts[0]),
        { IsComparison: true } => Series.Logical(Compare(node, node.Text, node.Parts[0], node.Parts[1])),
        { IsMembership: true } => Series.Logical(Contains(node)),
        { Text: "&" or "|" } => Series.Logical(Join(Condition(node.Parts[0]), Condition(node.Parts[1]), node.Text == "|" ? 1 : 0)),
        { Text: "!" } => Series.Logical(Series.Logical(Condition(node.Parts[0])).Map(value => 1 - value)),
        { Text: "is.na" } => Series.Logical(Array.ConvertAll(Of(node.Parts[0]).Values, value => double.IsNaN(value) ? 1.0 : 0)),
        { Text: "as.Date" } => Date(node.Parts[0]),
        { Text: "ifelse" } => Choose(node),
        { Text: "cut" } => Cut(node, new Intervals(node)),
        { Parts: [var only] } => new(SeriesType.Number, Numbers(node, only).Map(FunctionOf(node.Text))),
        _ => Calculate(node, Numbers(node, node.Parts[0]), Numbers(node, node.Parts[1])),
    };

    /// <summary>Returns 1, 0 or NaN for each row. A column of yes and no, or of numbers, can stand as a condition.</summary>
    public double[] Condition(Expression node) => Of(node) switch
    {
        { Type: SeriesType.Logical } logical => logical.Values,
        { Type: SeriesType.Number } flags when node.Kind == NodeKind.Column => flags.Map(value => value != 0 ? 1 : 0),
        { Levels: { } levels } words when levels.All(level => Wording.YesOrNo(level) is not null) =>
            Recode(words, level => Wording.YesOrNo(level) == true ? 1 : 0),
        _ => throw node.Fault($"{node} is not a condition. Compare it with a value."),
    };

    private static Func<double, double> FunctionOf(string name) => name switch
    {
        "-" => x => -x, "log" => Math.Log, "log2" => Math.Log2, "log10" => Math.Log10, "log1p" => Log1P, "sqrt" => Math.Sqrt,
        "exp" => Math.Exp, "abs" => Math.Abs, _ => x => x,
    };

    private static Series Calculate(Expression node, Series left, Series right)
    {
        SeriesType type = (node.Text, left.Type == SeriesType.Date, right.Type == SeriesType.Date) switch
        {
            ("+", true, true) => throw node.Fault("two dates cannot be added. Subtract them, or add a number of days."),
            ("+" or "-", true, false) or ("+", false, true) or ("pmin" or "pmax", true, true) => SeriesType.Date,
            _ => SeriesType.Number,
        };
        return new(type, Series.Combine(left.Values, right.Values, node.Text switch
        {
            "+" => (x, y) => x + y, "-" => (x, y) => x - y, "*" => (x, y) => x * y, "/" => (x, y) => x / y,
            "pmin" => Math.Min, "pmax" => Math.Max, _ => Math.Pow,
        }));
    }

    /// <param name="decisive">The value that settles the result even if the other side is missing.</param>
    private static double[] Join(double[] left, double[] right, double decisive) =>
        [.. left.Zip(right, (x, y) => x == decisive || y == decisive ? decisive : (x + y) / 2)];

    private static double[] Recode(Series category, Func<string, double> code)
    {
        double[] codes = [.. category.Levels!.Select(code)];
        return category.Map(level => codes[(int)level]);
    }

    private static bool Means(string value, string level) => CategoryKey.Of(value) == CategoryKey.Of(level)
        || (FilterValue.YesOrNo(value) is { } yes && yes == Wording.YesOrNo(level));

    private double[] Repeat(double value) => [.. Enumerable.Repeat(value, rows)];

    private Series Numbers(Expression user, Expression node) => Of(node) is { Type: not SeriesType.Category } numbers ? numbers
        : throw user.Fault($"{user} needs numbers, but {node} is " + (node.Kind == NodeKind.Text
            ? "text. Write a date as as.Date(\"2024-02-01\"), and a column without quotes."
            : $"a category. A comparison such as ({node} == \"yes\") counts as 1 or 0."));

    private Series Date(Expression node) => node.Kind == NodeKind.Text && FilterValue.Days(node.Text) is { } days
        ? new(SeriesType.Date, Repeat(days))
        : Of(node) is ({ Type: SeriesType.Date } or { IsUntyped: true }) and var dates ? new(SeriesType.Date, dates.Values)
        : throw node.Fault($"expected a date such as \"2024-02-01\", found {node}.");

    private Series Cut(Expression node, Intervals intervals) =>
        new(SeriesType.Category, Array.ConvertAll(Numbers(node, intervals.Input).Values, intervals.LevelOf), intervals.Levels);

    private double[] Compare(Expression node, string comparison, Expression left, Expression right)
    {
        (Series first, Series second) = (Of(left), Of(right));
        if (first.Type == SeriesType.Date || second.Type == SeriesType.Date)
        {
            (first, second) =
                (first.Type == SeriesType.Date ? first : Date(left), second.Type == SeriesType.Date ? second : Date(right));
        }
        else if (first.Type == SeriesType.Category && comparison is "==" or "!=" && right.Literal is { } value)
        {
            return first.Levels!.Any(level => Means(value, level))
                ? Recode(first, level => Means(value, level) == (comparison == "==") ? 1 : 0)
                : throw right.Fault($"{left} has no level {right}. Correct it, or declare the column's levels.");
        }
        else if (first.Type == SeriesType.Category || second.Type == SeriesType.Category)
        {
            throw node.Fault($"{left} and {right} cannot be compared with {comparison}. Compare numbers with numbers, and a "
                + "category with a value, by ==, != or %in%.");
        }

        return Series.Combine(first.Values, second.Values, (x, y) => Holds(comparison, x.CompareTo(y)) ? 1 : 0);
    }

    private double[] Contains(Expression node)
    {
        (Expression left, Series values) = (node.Parts[0], Of(node.Parts[0]));
        var known = new Evaluator(rows, each => ReferenceEquals(each, left) ? values : null);
        double[] any = node.Parts[1].Items.Select(item => known.Compare(node, "==", left, item))
            .Aggregate((x, y) => Join(x, y, 1));
        return Array.ConvertAll(any, value => double.IsNaN(value) && node.Text == "%in%" ? 0 : value);
    }

    private Series Choose(Expression node)
    {
        (double[] test, Series[] branches) = (Condition(node.Parts[0]), [Of(node.Parts[1]), Of(node.Parts[2])]);
        Series[] typed = [.. branches.Where((_, at) => node.Parts[at + 1] is not { Kind: NodeKind.Constant, Text: "NA" })];
        typed = typed.All(branch => branch.IsUntyped) ? typed : [.. typed.Where(branch => !branch.IsUntyped)];
        SeriesType type = typed.Select(branch => branch.Type).Distinct().Order().ToArray() switch
        {
            [var same] => same,
            [SeriesType.Number, SeriesType.Logical] => SeriesType.Number,
            _ => throw node.Fault("the two values of ifelse() must have the same type: numbers, dates or text."),
        };
        string[]? levels = type is SeriesType.Number or SeriesType.Date ? null
            : [.. typed.SelectMany(branch => branch.Levels!).Distinct().Order(StringComparer.Ordinal)];
        double[][] values = [.. branches.Select(
            branch => levels is null || branch.IsUntyped ? branch.Values
                : Recode(branch, level => Array.IndexOf(levels, level)))];
        return new(type, [.. test.Select((holds, row) => double.IsFinite(holds) ? values[1 - (int)holds][row] : holds)], levels);
    }
}
