namespace FedActors.Analyses.Formulas;

/// <summary>A model formula in a subset of R's notation, validated as far as is possible without the tables.</summary>
internal sealed class Formula
{
    private Formula(string text, FormulaNode left, FormulaNode right, bool isSurvival)
    {
        (Text, Right) = (text.Trim(), right);
        if (isSurvival != left.IsCall("Surv"))
        {
            throw left.Error(isSurvival ? $"expected Surv(time, event) before ~, found {left}." :
                "Surv() can be used only in a survival analysis, such as kind = cox.");
        }

        if (isSurvival)
        {
            (Time, left) = left.Parts is [{ ArgumentName: null or "time" } time, { ArgumentName: null or "event" } status]
                ? (time with { ArgumentName = null }, status with { ArgumentName = null })
                : throw left.Error(
                    "expected Surv(time, event). Start-stop times and other kinds of censoring are not supported.");
            Transform.Validate(Time);
        }

        FormulaNode inner = left.IsCall("I") || left.Kind == NodeKind.Parentheses ? left.Parts[0] : left;
        (Outcome, Event) = !inner.IsOperator("==") || left.Parts.Count > (inner == left ? 2 : 1) ? (left, null)
            : inner.Parts is [{ Kind: NodeKind.Column } column, { Kind: NodeKind.Text or NodeKind.Number } value]
            ? (column, value)
            : throw inner.Error("expected a column and a value, as in status == 2 or status == \"dead\".");
        Variable.Validate(Outcome);
        var terms = new TermList(right, [], isSurvival);
        (Offsets, Strata) = (terms.Offsets, terms.Strata);
    }

    public string Text { get; }

    /// <summary>The outcome, or the event indicator in a survival model.</summary>
    public FormulaNode Outcome { get; }

    /// <summary>The value that the formula compares the outcome with, or null if the formula has no such comparison.</summary>
    public FormulaNode? Event { get; }

    /// <summary>The follow-up time; null unless this is a survival model.</summary>
    public FormulaNode? Time { get; }

    public FormulaNode Right { get; }

    public IReadOnlyList<FormulaNode> Offsets { get; }

    public IReadOnlyList<FormulaNode> Strata { get; }

    /// <summary>The columns on the left-hand side of the formula.</summary>
    public IEnumerable<FormulaNode> LeftColumns => (Time?.Columns ?? []).Concat(Outcome.Columns);

    /// <exception cref="AnalysisException">The formula is invalid or uses an unsupported feature.</exception>
    public static Formula Parse(string text, bool isSurvival = false) =>
        FormulaParser.Parse(text) is { Kind: NodeKind.Operator, Text: "~", Parts: [var left, var right] }
            ? new Formula(text, left, right, isSurvival)
            : throw FormulaNode.ErrorAt(
                1, $"expected a formula with ~, such as {(isSurvival ? "Surv(time, event)" : "y")} ~ age + sex.");

    /// <param name="eventLevel">The outcome value that counts as the event, or null if no setting specifies one.</param>
    public AnalysisNeeds Needs(string summary, string? eventLevel = null)
    {
        if (eventLevel is not null && Event is not null)
        {
            throw new AnalysisException("the formula already specifies the event. Specify the event in the formula or in this "
                + "setting, but not in both.") { Setting = "event" };
        }

        IEnumerable<FormulaNode> factors = Right.Descendants.Concat(Outcome.Descendants).Where(Variable.IsFactor).Concat(Strata);
        return new AnalysisNeeds(summary, NamesOf(LeftColumns.Concat(Right.Columns)))
        {
            Categorical = NamesOf(factors.SelectMany(factor => factor.Columns).Concat(eventLevel is null ? [] : Outcome.Columns)),
            EventColumns = NamesOf(eventLevel is null ? [] : Outcome.Columns),
            UsesAllColumns = Right.Descendants.Any(node => node.Kind == NodeKind.Dot),
            Outcome = Outcome.Columns.First().Text,
        };
    }

    private static string[] NamesOf(IEnumerable<FormulaNode> columns) => [.. columns.Select(column => column.Text).Distinct()];
}
