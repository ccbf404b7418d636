namespace FedActors.Data.Expressions;

/// <summary>The operations that an expression may use. Each computes a row's value from that row alone.</summary>
internal static class Grammar
{
    public const int ConditionsMax = 60;

    private const int ExponentMax = 4;

    /// <summary>The smooth functions of one number.</summary>
    public static readonly string[] Smooth = ["log", "log2", "log10", "log1p", "sqrt", "exp"];

    private static readonly string[] Unary = [.. Smooth, "abs", "I", "is.na", "as.numeric", "as.Date"];

    public static IReadOnlyList<string> Functions { get; } = [.. Unary, "pmin", "pmax", "ifelse", "cut"];

    /// <summary>Checks everything that does not depend on the types of the columns.</summary>
    /// <exception cref="ExpressionException">The expression is not supported.</exception>
    public static Expression Validate(Expression expression)
    {
        foreach (Expression node in Evaluated(expression))
        {
            if (ProblemOf(node) is { } problem)
            {
                throw node.Fault(problem);
            }
        }

        return !expression.Columns.Any() ? throw expression.Fault($"expected a column, found {expression}. Write a column name "
                + "without quotes or in `backquotes`.")
            : Conditions(expression).Count() > ConditionsMax
                ? throw expression.Fault($"the expression has more than {ConditionsMax} conditions and breaks. Simplify it.")
            : expression;
    }

    /// <summary>
    /// Returns every condition by which an expression treats some rows differently from the others. For pmin, pmax and abs, that
    /// is whether the value changes; rows at the bound cannot be told apart.
    /// </summary>
    public static IEnumerable<Expression> Conditions(Expression expression) => Evaluated(expression).SelectMany(node =>
        node.IsComparison || node.IsMembership || node.IsOperator("&", "|") || node.IsCall("is.na") ? [node]
        : node.IsCall("cut") ? new Intervals(node).Conditions()
        : node.IsCall("pmin", "pmax", "abs") && node.Parts.ElementAtOrDefault(1) is var bound
            ? [Compare(node.Parts[0], node.IsCall("pmin") ? ">" : "<", bound ?? Expression.Of(0))]
        : []);

    /// <summary>Returns the columns and the nonlinear parts. The expression is a linear combination of them.</summary>
    public static IEnumerable<Expression> Components(Expression expression) => Evaluated(expression).Where(node =>
        node.Kind == NodeKind.Column
            || (node.Columns.Any() && (IsNonlinear(node) || node.IsCall("abs", "pmin", "pmax", "ifelse"))))
        .Concat(Conditions(expression));

    public static bool IsNonlinear(Expression node) => node.IsCall(Smooth) || node.IsOperator("^")
        || (node.IsOperator("/") && node.Parts[1].Columns.Any())
        || (node.IsOperator("*") && node.Parts.All(part => part.Columns.Any()));

    /// <summary>Returns the columns whose missing values always make the expression missing.</summary>
    public static IEnumerable<Expression> RequiredColumns(Expression node) => node.Kind == NodeKind.Column ? [node]
        : node.IsCall("is.na", "ifelse") || node.IsOperator("%in%", "&", "|") ? [] : node.Parts.SelectMany(RequiredColumns);

    /// <summary>Describes the values that the expression accepts, for error messages.</summary>
    public static string Requirement(Expression expression) =>
        string.Join(", and ", expression.Descendants.Where(IsNonlinear).Select(DomainOf).OfType<string>().Distinct()
            .DefaultIfEmpty("its values must be finite and below 1e30 in magnitude"));

    private static string? DomainOf(Expression node) => node.Text switch
    {
        "log" or "log2" or "log10" => "a logarithm needs values above 0",
        "log1p" => "log1p needs values above -1",
        "sqrt" => "a square root needs values of 0 or more",
        "/" => "a divisor must not be 0",
        _ => null,
    };

    public static Expression Compare(Expression left, string sign, Expression right) =>
        new(NodeKind.Operator, sign, left.Position, Enclosed(left), Enclosed(right));

    public static Expression Enclosed(Expression node) =>
        node.Kind == NodeKind.Operator ? new(NodeKind.Parentheses, "(", node.Position, node) : node;

    /// <summary>Returns the nodes that have a value in each row, which excludes lists of breaks and of values.</summary>
    private static IEnumerable<Expression> Evaluated(Expression node)
    {
        IEnumerable<Expression> parts = node.IsMembership ? [node.Parts[0]] : node.IsCall("cut")
            ? [new Intervals(node).Input] : node.Parts;
        return parts.SelectMany(Evaluated).Prepend(node);
    }

    private static string? ProblemOf(Expression node) => node.Kind switch
    {
        NodeKind.Call when node.IsCall("factor", "as.factor", "relevel", "offset", "strata", "cluster", "scale", "ns") =>
            $"{node.Text}() is not supported in this position. It must be a whole term of a formula.",
        NodeKind.Call when !Functions.Contains(node.Text) =>
            $"the function {node.Text}() is not supported. {AlternativeTo(node.Text)}",
        NodeKind.Call when node.Text != "cut" && (node.IsCall(Unary) ? 1 : node.Text == "ifelse" ? 3 : 2) is var count
            && (node.Parts.Count != count || node.Parts.Any(part => part.ArgumentName is not null)) =>
            $"{node.Text}() takes exactly {(count == 1 ? "one unnamed argument" : $"{count} unnamed arguments")}."
                + (node.IsCall("I", "ifelse") && node.Parts[0].ArgumentName is not null ? " To compare, write ==." : ""),
        NodeKind.Operator when node.Text == "^" && !IsSmallNumber(node.Parts[1]) =>
            $"an exponent must be a number from -{ExponentMax} to {ExponentMax}."
                + (node.Parts[1].Columns.Any() ? " For a^x, write exp(x * log(a))." : ""),
        NodeKind.Operator when node.IsMembership => node.Parts[1].Items.All(item => item.Literal is not null) ? null
            : "expected a list of values after %in%, such as c(1, 2) or c(\"icu\", \"surgery\").",
        NodeKind.Operator when node.IsComparison => node.Parts[1] is not { Kind: NodeKind.Constant, Text: "NA" } ? null
            : "a comparison with NA is never true. Write is.na(x).",
        NodeKind.Operator when !node.IsOperator("+", "-", "*", "/", "^", "&", "|", "!") =>
            $"the operator {node.Text} is not supported in this position. Use + - * / ^, comparisons, %in%, &, | or !.",
        NodeKind.Dot => "the dot stands for all other columns, and is allowed only as a term after ~.",
        _ => null,
    };

    private static bool IsSmallNumber(Expression node) =>
        node.Descendants.All(
            part => part.Kind is NodeKind.Number or NodeKind.Parentheses || part.IsOperator("+", "-", "*", "/", "^"))
        && Math.Abs(new Evaluator(1, _ => null).Of(node).Values[0]) <= ExponentMax;

    private static string AlternativeTo(string function) => function switch
    {
        "poly" or "bs" => "Write x + I(x^2), or ns(x, df = 3).",
        "cbind" => "Use one row per observation, with a single outcome column.",
        "ln" => "Write log().",
        "difftime" => "Subtract the dates, which gives days.",
        _ => $"Use {string.Join(", ", Functions)}. If a column name contains spaces or symbols, put it in `backquotes`.",
    };
}
