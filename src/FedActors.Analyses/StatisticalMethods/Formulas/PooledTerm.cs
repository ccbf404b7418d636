namespace FedActors.Analyses.StatisticalMethods.Formulas;

/// <summary>A call of <c>scale</c> or <c>ns</c>, whose constants can depend on the rows of all sites.</summary>
/// <param name="Knots">A spline's knots, with the boundary knots first and last; empty for <c>scale</c>.</param>
internal sealed record PooledTerm(Expression Input, Knot[] Knots)
{
    private const int DegreesMax = 20;

    public bool IsSpline => Knots.Length > 0;

    public bool NeedsRows => !IsSpline || Knots.Any(knot => knot.IsQuantile);

    /// <summary>Returns null if the node is another kind of term.</summary>
    /// <exception cref="ExpressionException">An argument is invalid.</exception>
    public static PooledTerm? Of(Expression node)
    {
        if (!node.IsCall("scale", "ns"))
        {
            return null;
        }

        Expression?[] arguments = node.Text == "scale"
            ? node.Arguments(1, "x") : node.Arguments(1, "x", "df", "knots", "Boundary.knots");
        Expression input = Grammar.Validate(arguments[0]!);

        // The input's sums are sent before the model's disclosure checks can run.
        return !input.IsPlain()
            ? throw input.Fault($"{node.Text}() takes one column with at most one function. Name {input} in data.derive first.")
            : new PooledTerm(input, node.Text == "scale" ? [] : KnotsOf(node, input, arguments[1], arguments[2], arguments[3]));
    }

    /// <summary>Formats the equivalent call in R.</summary>
    public string CallWith(double[] constants) =>
        !IsSpline ? $"scale({Input}, center = {constants[0]:G10}, scale = {constants[1]:G10})"
        : $"ns({Input}, knots = {Listed(constants[1..^1])}, Boundary.knots = {Listed([constants[0], constants[^1]])})";

    private static string Listed(double[] values) => $"c({string.Join(", ", values.Select(value => $"{value:G10}"))})";

    private static Knot[] KnotsOf(Expression call, Expression input, Expression? degrees, Expression? knots, Expression? boundary)
    {
        Knot[] inner = (degrees?.Numbers(), knots) switch
        {
            (null, { } given) => Read(given, input),

            // With both, R would take the quantiles of only the rows between the boundary knots.
            ([>= 1 and <= DegreesMax and var count], null) when double.IsInteger(count) && boundary is null =>
                [.. Enumerable.Range(1, (int)count - 1).Select(at => new Knot(at / count, IsQuantile: true))],
            _ => throw call.Fault($"write ns(x, df = 4), with df from 1 to {DegreesMax}, or ns(x, knots = c(50, 65)), optionally "
                + "with Boundary.knots."),
        };
        return (boundary is null ? [new(0, true), new(1, true)] : Read(boundary, input)) is [var low, var high]
            && inner.Length < DegreesMax
            ? [low, .. inner, high] : throw call.Fault($"expected two boundary knots, and fewer than {DegreesMax} others.");
    }

    private static Knot[] Read(Expression node, Expression input)
    {
        Expression?[]? quantile = node.IsCall("quantile") ? node.Arguments(2, "x", "probs") : null;
        double[] values = (quantile?[1] ?? node).Numbers();
        return (quantile is null
            ? values.All(double.IsFinite) : $"{quantile[0]}" == $"{input}" && values.All(each => each is >= 0 and <= 1))
            ? [.. values.Order().Select(value => new Knot(value, quantile is not null))]
            : throw node.Fault($"expected finite numbers, or quantile({input}, c(0.35, 0.65)) with shares from 0 to 1.");
    }
}

/// <param name="Value">The knot itself, or the share of the rows below it.</param>
internal readonly record struct Knot(double Value, bool IsQuantile);
