namespace FedActors.Analyses.Formulas;

/// <summary>A variable of a formula: a categorical column, or a numeric column with an optional transformation.</summary>
internal sealed class Variable
{
    private readonly double[]? _numberOfLevel;

    public Variable(Expression node, Study study)
    {
        Node = node.Resolve(study);
        (Name, Column) = (Node.ToString(), study.Column(Node.Columns.First().Text));
        if (IsFactor(Node) || (Node.Kind == NodeKind.Column && Column is { Levels: not null, HoldsNumbers: false }))
        {
            Levels = Column.Levels ?? throw Node.Error($"\"{Column.Name}\" is not a category. Add it to data.csv.categorical.");
            Reference = Node.IsCall("relevel") ? LevelOf(Node.Parts[1].Text, Node.Parts[1].Error) : null;
        }
        else if (Column.Levels is { } levels)
        {
            _numberOfLevel = [.. levels.Select(NumberOf)];
            if (!Column.HoldsNumbers || _numberOfLevel.Any(double.IsNaN))
            {
                throw Node.Error($"{Name} needs numbers, but \"{Column.Name}\" is a category ({Examples}).");
            }
        }
    }

    public Expression Node { get; }

    /// <summary>The variable's name in R's notation.</summary>
    public string Name { get; }

    public StudyColumn Column { get; }

    /// <summary>The levels of a category, or null for a numeric variable.</summary>
    public IReadOnlyList<string>? Levels { get; }

    /// <summary>The position of the reference level, or null if the formula does not specify one.</summary>
    public int? Reference { get; }

    /// <summary>The display name.</summary>
    public string Label => Levels is not null ? Column.Name
        : Node.Kind == NodeKind.Column ? Column.Name + (Column.Unit is { } unit ? $" ({unit})" : "")
        : (Node.IsCall("I") ? Node.Parts[0].ToString() : Name).Replace("`", "");

    /// <summary>The first few levels of the column, for use in messages.</summary>
    public string Examples => string.Join(", ", Column.Levels!.Take(8)) + (Column.Levels!.Count > 8 ? ", ..." : "");

    public static bool IsFactor(Expression node) => node.IsCall("factor", "as.factor", "relevel");

    /// <summary>Parses a number, or returns NaN if the text is not a number.</summary>
    public static double NumberOf(string text) =>
        double.TryParse(text, NumberStyles.Float, provider: null, out double number) ? number : double.NaN;

    /// <exception cref="AnalysisException">The expression is not supported.</exception>
    public static void Validate(Expression node)
    {
        if (!IsFactor(node))
        {
            Transform.Validate(node);
        }
        else if (node.Text != "relevel" && node.Parts is not [{ Kind: NodeKind.Column, ArgumentName: null }])
        {
            throw node.Error(
                $"{node.Text}() takes a single column as its only argument. For a reference level, write relevel(x, ref = "
                + "\"a\").");
        }
        else if (node.Text == "relevel")
        {
            // In R, a number without quotes is the position of a level, not its name.
            Validate(node.Parts is [{ ArgumentName: null } inner, { Kind: NodeKind.Text, ArgumentName: null or "ref" }]
                && (inner.Kind == NodeKind.Column || inner.IsCall("factor", "as.factor")) ? inner
                : throw node.Error("expected a column and a level in quotes, as in relevel(x, ref = \"a\")."));
        }
    }

    /// <summary>
    /// Returns the index of a level among the column's levels. The level may be given in any spelling that is accepted in
    /// tables.
    /// </summary>
    public int LevelOf(string level, Func<string, AnalysisException> error)
    {
        List<string> levels = [.. Column.Levels!];
        int found = levels.IndexOf(level) is >= 0 and var exact ? exact
            : levels.FindIndex(each => Wording.Key(each) == Wording.Key(level) || NumberOf(each) == NumberOf(level));
        return found >= 0 ? found : throw error($"\"{Column.Name}\" has no level \"{level}\". Its levels are {Examples}.");
    }

    /// <summary>Returns each row's numeric value, or its level index for a category.</summary>
    public ReadOnlySpan<double> Values(ISiteData data) =>
        Levels is not null || (Node.Kind == NodeKind.Column && _numberOfLevel is null)
        ? data[Column.Name] : data.Cached((typeof(Variable), Name), () =>
        {
            Func<double, double> transform = Transform.Compile(Node);
            return Array.ConvertAll(data[Column.Name].ToArray(), value =>
                double.IsNaN(value) ? value : transform(_numberOfLevel is null ? value : _numberOfLevel[(int)value]));
        });
}
