namespace FedActors.Data.Expressions;

internal enum NodeKind { Column, Number, Text, Constant, Dot, Call, Operator, Parentheses }

/// <summary>A node of the syntax tree of a formula, a filter or a derived column.</summary>
/// <param name="Text">The name, operator or literal.</param>
/// <param name="Position">
/// The one-based position of the node's first character in the text. For an operation, the position of its operator.
/// </param>
internal sealed record Expression(NodeKind Kind, string Text, int Position, params IReadOnlyList<Expression> Parts)
{
    /// <summary>The name before <c>=</c>, if this is a named argument.</summary>
    public string? ArgumentName { get; init; }

    public double Number => double.Parse(Text, CultureInfo.InvariantCulture);

    /// <summary>The columns that the expression reads, from left to right.</summary>
    public IEnumerable<Expression> Columns => Descendants.Where(node => node.Kind == NodeKind.Column);

    public IEnumerable<Expression> Descendants => Parts.SelectMany(part => part.Descendants).Prepend(this);

    /// <summary>The elements of c(...), or this expression alone.</summary>
    public IReadOnlyList<Expression> Items => IsCall("c") ? Parts : [this];

    /// <summary>The text of a string, a signed number, TRUE or FALSE; null for any other expression.</summary>
    public string? Literal => this switch
    {
        { Kind: NodeKind.Text or NodeKind.Number } or { Kind: NodeKind.Constant, Text: "TRUE" or "FALSE" } => Text,
        { Kind: NodeKind.Operator, Text: "-", Parts: [{ Kind: NodeKind.Number } negated] } => $"-{negated.Text}",
        _ => null,
    };

    public bool IsComparison => IsOperator("==", "!=", "<", "<=", ">", ">=");

    /// <summary>
    /// Whether this is R's %in%, which is false for a missing value, or a filter's "in", which is then unknown.
    /// </summary>
    public bool IsMembership => IsOperator("%in%", "in");

    public bool IsCall(params ReadOnlySpan<string> names) => Kind == NodeKind.Call && names.Contains(Text);

    public bool IsOperator(params ReadOnlySpan<string> names) => Kind == NodeKind.Operator && names.Contains(Text);

    public ExpressionException Fault(string problem) => new(Position, problem);

    /// <summary>Returns a copy in which each column is replaced.</summary>
    public Expression Replacing(Func<Expression, Expression> column) => Kind == NodeKind.Column
        ? column(this) with { ArgumentName = ArgumentName }
        : this with { Parts = [.. Parts.Select(part => part.Replacing(column))] };

    /// <summary>Matches a call's arguments to its parameters as R does: by name first, and then by position.</summary>
    /// <param name="required">The number of leading parameters that must be given.</param>
    public Expression?[] Arguments(int required, params string[] names)
    {
        var found = new Expression?[names.Length];
        string usage = $"write {Text}({string.Join(", ", names)}).";
        foreach (Expression part in Parts.OrderBy(part => part.ArgumentName is null))
        {
            int at = part.ArgumentName is null ? Array.IndexOf(found, null) : Array.IndexOf(names, part.ArgumentName);
            found[at >= 0 && found[at] is null ? at : throw part.Fault($"{Text}() does not take the argument {part}; {usage}")] =
                part with { ArgumentName = null };
        }

        return found[..required].Contains(null) ? throw Fault($"{Text}() lacks an argument; {usage}") : found;
    }

    /// <summary>Returns the numbers of a literal or of c(...).</summary>
    public double[] Numbers() => [.. Items.Select(item => item switch
    {
        { Kind: NodeKind.Number } => item.Number,
        { Kind: NodeKind.Constant, Text: "Inf" } => double.PositiveInfinity,
        { Kind: NodeKind.Operator, Text: "-", Parts: [{ Kind: not NodeKind.Call } negated] } => -negated.Numbers()[0],
        _ => throw item.Fault($"expected a number, found {item}."),
    })];

    public static Expression Of(double number) => new(NodeKind.Number, $"{number:R}", 0);

    /// <summary>Formats the expression as R prints it. R uses this text to name terms.</summary>
    public override string ToString() => (ArgumentName is null ? "" : $"{ArgumentName} = ") + Kind switch
    {
        NodeKind.Column => IsPlainName(Text) ? Text : $"`{Text}`",
        NodeKind.Number => Print(Number),
        NodeKind.Text => Text.Contains('"') ? $"'{Text}'" : $"\"{Text}\"",
        NodeKind.Call => $"{Text}({string.Join(", ", Parts)})",
        NodeKind.Parentheses => $"({Parts[0]})",
        NodeKind.Operator when Parts.Count == 1 => $"{Text}{Parts[0]}",
        NodeKind.Operator => Text is "^" or "/" or ":" ? $"{Parts[0]}{Text}{Parts[1]}" : $"{Parts[0]} {Text} {Parts[1]}",
        _ => Text,
    };

    private static bool IsPlainName(string name) => name.Length > 0 && name.All(ExpressionParser.IsNamePart)
        && (char.IsLetter(name[0]) || (name is ['.', var second, ..] && !char.IsDigit(second)));

    // Formats a number as R does, using scientific notation if that is shorter.
    private static string Print(double number)
    {
        string plain = number.ToString("0.####################", CultureInfo.InvariantCulture);
        string scientific = number.ToString("0.##############e+00", CultureInfo.InvariantCulture);
        return scientific.Length < plain.Length || (plain == "0" && number != 0) ? scientific : plain;
    }
}

/// <summary>An expression is invalid. The message gives the position, the cause and the fix, and quotes no data.</summary>
internal sealed class ExpressionException(int position, string problem) : FormatException($"at character {position}: {problem}");
