namespace FedActors.Analyses.Formulas;

/// <summary>
/// An arithmetic expression on one column, such as <c>log(x + 1)</c>. At most one function or power is allowed, because
/// arbitrary expressions could single out a row.
/// </summary>
internal static class Transform
{
    private const int ExponentMax = 4;

    private static readonly string[] Functions = ["log", "log2", "log10", "log1p", "sqrt", "exp"];

    /// <exception cref="AnalysisException">The expression is not supported.</exception>
    public static void Validate(Expression expression)
    {
        foreach (Expression node in expression.Descendants)
        {
            if (ProblemOf(node) is { } problem)
            {
                throw node.Error(problem);
            }
        }

        if (expression.Columns.Count() != 1 || expression.Descendants.Count(IsNonlinear) > 1)
        {
            throw expression.Error($"{expression} is not supported: a term may contain only one column, used once, and at most "
                + "one function or power. Write a product as a:b, or add a computed column to the tables.");
        }
    }

    /// <summary>
    /// Compiles the expression to a function of the column's value. The result is not finite if the expression is undefined.
    /// </summary>
    public static Func<double, double> Compile(Expression node)
    {
        if (node.Kind == NodeKind.Number)
        {
            double number = node.Number;
            return _ => number;
        }

        return node.Parts.Select(Compile).ToArray() switch
        {
            [var inner] => node.Text switch
            {
                "-" => x => -inner(x),
                "log" => x => Math.Log(inner(x)),
                "log2" => x => Math.Log2(inner(x)),
                "log10" => x => Math.Log10(inner(x)),
                "log1p" => x => Log1P(inner(x)),
                "sqrt" => x => Math.Sqrt(inner(x)),
                "exp" => x => Math.Exp(inner(x)),
                _ => inner,
            },
            [var left, var right] => node.Text switch
            {
                "+" => x => left(x) + right(x),
                "-" => x => left(x) - right(x),
                "*" => x => left(x) * right(x),
                "/" => x => left(x) / right(x),
                _ => x => Math.Pow(left(x), right(x)),
            },
            _ => x => x,
        };
    }

    /// <summary>Describes the values that the expression accepts, for error messages.</summary>
    public static string Requirement(Expression expression) => expression.Descendants.FirstOrDefault(IsNonlinear)?.Text switch
    {
        "log" or "log2" or "log10" => "a logarithm needs values above 0",
        "log1p" => "log1p needs values above -1",
        "sqrt" => "a square root needs values of 0 or more",
        _ => "its values must be finite and below 1e30 in magnitude",
    };

    /// <summary>Computes log(1 + x) with full precision near 0. <see cref="double.LogP1"/> loses precision there.</summary>
    public static double Log1P(double x) => 1 + x is var sum && sum == 1 ? x : Math.Log(sum) * (x / (sum - 1));

    private static bool IsNonlinear(Expression node) =>
        node.IsCall(Functions) || node.IsOperator("^") || (node.IsOperator("/") && node.Parts[1].Columns.Any());

    private static string AlternativeTo(string function) => function switch
    {
        "poly" => "Write x + I(x^2).",
        "scale" => "Write the centre and scale as numbers: I((x - 50)/10).",
        "cbind" => "Use one row per observation, with a single outcome column.",
        "ln" => "Write log().",
        _ => $"Use {string.Join(", ", Functions)}, I, factor, relevel or offset, or add a computed column to the tables. If a "
            + "column name contains spaces or symbols, put it in `backquotes`.",
    };

    private static string? ProblemOf(Expression node) => node.Kind switch
    {
        NodeKind.Call when node.IsCall("factor", "as.factor", "relevel", "offset", "strata", "Surv") =>
            $"{node.Text}() is not supported in this position.",
        NodeKind.Call when !node.IsCall(Functions) && !node.IsCall("I") =>
            $"the function {node.Text}() is not supported. {AlternativeTo(node.Text)}",
        NodeKind.Call when node.Parts is not [{ ArgumentName: null }] => $"{node.Text}() takes exactly one unnamed argument.",
        NodeKind.Operator when node.Text == "^" && (node.Parts[1].Columns.Any() || node.Parts[1].Descendants.Any(part =>
            part.Kind is NodeKind.Text or NodeKind.Dot) || !(Math.Abs(Compile(node.Parts[1])(0)) <= ExponentMax)) =>
            $"an exponent must be a number from -{ExponentMax} to {ExponentMax}.",
        NodeKind.Operator when !node.IsOperator("+", "-", "*", "/", "^") =>
            $"the operator {node.Text} is not supported in this position. Add a computed column to the tables.",
        NodeKind.Text => $"expected a column, found the text \"{node.Text}\". Write a column name without quotes or in "
            + "`backquotes`.",
        NodeKind.Dot => "the dot stands for all other columns, and is allowed only as a term after ~.",
        _ => null,
    };
}
