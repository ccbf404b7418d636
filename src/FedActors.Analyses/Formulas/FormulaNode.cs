namespace FedActors.Analyses.Formulas;

internal enum NodeKind { Column, Number, Text, Dot, Call, Operator, Parentheses }

/// <summary>A node of a formula's syntax tree.</summary>
/// <param name="Text">The name, operator or literal.</param>
/// <param name="Position">
/// The one-based position of the node's first character in the formula. For an operation, the position of its operator.
/// </param>
internal sealed record FormulaNode(NodeKind Kind, string Text, int Position, params IReadOnlyList<FormulaNode> Parts)
{
    /// <summary>The name before <c>=</c>, if this is a named argument.</summary>
    public string? ArgumentName { get; init; }

    public double Number => double.Parse(Text, provider: null);

    /// <summary>The columns that the expression reads, from left to right.</summary>
    public IEnumerable<FormulaNode> Columns => Descendants.Where(node => node.Kind == NodeKind.Column);

    public IEnumerable<FormulaNode> Descendants => Parts.SelectMany(part => part.Descendants).Prepend(this);

    public static AnalysisException ErrorAt(int position, string problem) =>
        new($"at character {position}: {problem}") { Setting = "formula" };

    public bool IsCall(params ReadOnlySpan<string> names) => Kind == NodeKind.Call && names.Contains(Text);

    public bool IsOperator(params ReadOnlySpan<string> names) => Kind == NodeKind.Operator && names.Contains(Text);

    public AnalysisException Error(string problem) => ErrorAt(Position, problem);

    /// <summary>Returns a copy in which each column name is spelled as it is in the study.</summary>
    public FormulaNode Resolve(Study study)
    {
        if (Kind != NodeKind.Column)
        {
            return this with { Parts = [.. Parts.Select(part => part.Resolve(study))] };
        }

        string[] names = [.. study.Columns.Select(column => column.Name)];
        return study.Find(Text) is { } found ? this with { Text = found.Name } : throw Error($"there is no column \"{Text}\". "
            + (Wording.Nearest(Text, names) is { } near ? $"Did you mean \"{near}\"?" : $"Columns: {string.Join(", ", names)}."));
    }

    /// <summary>Formats the expression as R prints it. R uses this text to name terms.</summary>
    public override string ToString() => (ArgumentName is null ? "" : $"{ArgumentName} = ") + Kind switch
    {
        NodeKind.Column => IsPlainName(Text) ? Text : $"`{Text}`",
        NodeKind.Number => Print(Number),
        NodeKind.Text => $"\"{Text}\"",
        NodeKind.Call => $"{Text}({string.Join(", ", Parts)})",
        NodeKind.Parentheses => $"({Parts[0]})",
        NodeKind.Operator when Parts.Count == 1 => $"{Text}{Parts[0]}",
        NodeKind.Operator => Text is "^" or "/" or ":" ? $"{Parts[0]}{Text}{Parts[1]}" : $"{Parts[0]} {Text} {Parts[1]}",
        _ => Text,
    };

    private static bool IsPlainName(string name) => name.Length > 0 && name.All(FormulaParser.IsNamePart)
        && (char.IsLetter(name[0]) || (name is ['.', var second, ..] && !char.IsDigit(second)));

    // Formats a number as R does, using scientific notation if that is shorter.
    private static string Print(double number)
    {
        string plain = number.ToString("0.####################", null);
        string scientific = number.ToString("0.##############e+00", null);
        return scientific.Length < plain.Length || (plain == "0" && number != 0) ? scientific : plain;
    }
}
