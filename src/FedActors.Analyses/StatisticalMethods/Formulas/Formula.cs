namespace FedActors.Analyses.StatisticalMethods.Formulas;

/// <summary>A model formula in a subset of R's notation, validated as far as is possible without the tables.</summary>
internal sealed class Formula
{
    private Formula(string text, Expression left, Expression right, bool isSurvival)
    {
        Text = text.Trim();
        if (isSurvival != left.IsCall("Surv"))
        {
            throw left.Error(isSurvival ? $"expected Surv(time, event) before ~, found {left}." :
                "Surv() can be used only in a survival analysis, such as kind = cox.");
        }

        if (isSurvival)
        {
            Expression?[] arguments = left.Parts.Count > 2
                ? left.Arguments(3, "time", "time2", "event") : left.Arguments(2, "time", "event");
            (Start, Time, left) =
                (arguments.Length > 2 ? Grammar.Validate(arguments[0]!) : null, Grammar.Validate(arguments[^2]!), arguments[^1]!);
        }

        Expression inner = left.IsCall("I") || left.Kind == NodeKind.Parentheses ? left.Parts[0] : left;
        (Outcome, Event) = !inner.IsOperator("==") || left.Parts.Count > (inner == left ? 2 : 1) ? (left, null)
            : inner.Parts is [{ Kind: NodeKind.Column } column, { Kind: NodeKind.Text or NodeKind.Number } value]
            ? (column, value)
            : (left, null);
        Variable.Validate(Outcome.IsCall("scale", "ns") ? Grammar.Validate(Outcome) : Outcome);
        var terms = new TermList(right, [], isSurvival);
        (Offsets, Strata, Cluster, Right) = (terms.Offsets, terms.Strata, terms.Cluster, WithoutCluster(right));
        Computed = [.. Left.Concat(Offsets).Concat(terms.Variables).Where(Variable.NeedsPermission)];
        if (Computed.Select(Variable.CoreOf).SelectMany(Grammar.Conditions).Count() > Grammar.ConditionsMax)
        {
            throw right.Error($"the formula has more than {Grammar.ConditionsMax} conditions and breaks. Simplify it.");
        }
    }

    public string Text { get; }

    /// <summary>The outcome, or the event indicator in a survival model.</summary>
    public Expression Outcome { get; }

    /// <summary>The value that the formula compares the outcome with, or null if the formula has no such comparison.</summary>
    public Expression? Event { get; }

    /// <summary>The follow-up time; null unless this is a survival model.</summary>
    public Expression? Time { get; }

    /// <summary>The time at which a row begins to be at risk; null if all rows are at risk from time 0.</summary>
    public Expression? Start { get; }

    /// <summary>The column that a cluster() term names, or null. It is not read, but must be each site's group column.</summary>
    public string? Cluster { get; }

    /// <summary>The parts that are more than a plain transformation of one column.</summary>
    public IReadOnlyList<Expression> Computed { get; }

    /// <summary>The columns in which a row can lack a value and still be complete.</summary>
    public IEnumerable<string> OptionalColumns => NamesOf(LeftColumns.Concat(Right.Columns)).Except(RequiredColumns);

    private string[] RequiredColumns => NamesOf(Left.Append(Right).SelectMany(Grammar.RequiredColumns));

    private IEnumerable<Expression> Left => new[] { Start, Time, Outcome }.OfType<Expression>();

    public Expression Right { get; }

    public IReadOnlyList<Expression> Offsets { get; }

    public IReadOnlyList<Expression> Strata { get; }

    /// <summary>The columns on the left-hand side of the formula.</summary>
    public IEnumerable<Expression> LeftColumns => Left.SelectMany(part => part.Columns);

    /// <exception cref="AnalysisException">The formula is invalid or uses an unsupported feature.</exception>
    public static Formula Parse(string text, bool isSurvival = false) => FormulaSyntax.Guard(() =>
        ExpressionParser.Parse(text) is { Kind: NodeKind.Operator, Text: "~", Parts: [var left, var right] }
            ? new Formula(text, left, right, isSurvival)
            : throw FormulaSyntax.ErrorAt(
                1, $"expected a formula with ~, such as {(isSurvival ? "Surv(time, event)" : "y")} ~ age + sex."));

    /// <param name="eventLevel">The outcome value that counts as the event, or null if no setting specifies one.</param>
    public AnalysisNeeds Needs(string summary, string? eventLevel = null)
    {
        if (eventLevel is not null && Event is not null)
        {
            throw new AnalysisException("the formula already specifies the event. Specify the event in the formula or in this "
                + "setting, but not in both.") { Setting = "event" };
        }

        IEnumerable<Expression> factors = Right.Descendants.Concat(Outcome.Descendants).Where(Variable.IsFactor)
            .Where(factor => Variable.CoreOf(factor).Kind == NodeKind.Column).Concat(Strata);
        Expression[] events = eventLevel is null || Variable.NeedsPermission(Outcome) ? [] : [.. Outcome.Columns];
        return new AnalysisNeeds(summary, RequiredColumns)
        {
            OptionalColumns = [.. OptionalColumns],
            Expressions = [.. Computed.Select(Variable.CoreOf)],
            Permissions = Computed.Count > 0 ? SitePermissions.Expressions : SitePermissions.None,
            Clusters = Cluster is null ? [] : [Cluster],
            Categorical = NamesOf(factors.SelectMany(factor => factor.Columns).Concat(events)),
            EventColumns = NamesOf(events),
            UsesAllColumns = Right.Descendants.Any(node => node.Kind == NodeKind.Dot),
            Outcome = Outcome.Columns.First().Text,
        };
    }

    /// <summary>Empties cluster(), because its column is not one of the study's.</summary>
    private static Expression WithoutCluster(Expression node) =>
        node with { Parts = node.IsCall("cluster") ? [] : [.. node.Parts.Select(WithoutCluster)] };

    private static string[] NamesOf(IEnumerable<Expression> columns) => [.. columns.Select(column => column.Text).Distinct()];
}
