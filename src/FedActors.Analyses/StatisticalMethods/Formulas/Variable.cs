using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.StatisticalMethods.Formulas;

/// <summary>A variable of a formula: a column, or an expression of columns.</summary>
internal sealed class Variable
{
    private readonly Study _study;
    private readonly double[]? _constants;

    public Variable(Expression node, Study study)
    {
        (Node, _study) = (node.Resolve(study), study);
        (Name, Core, Pooled, IsComputed) = (Node.ToString(), CoreOf(Node), PooledTerm.Of(Node), NeedsPermission(Node));
        Inputs = [.. Node.Columns.Select(column => study.Column(column.Text)).Distinct()];
        Series type = Core.Evaluate(study, data: null);
        string label = (Core.IsCall("I") ? Core.Parts[0].ToString() : Name).Replace("`", "");
        Column = IsComputed ? new StudyColumn(label, type.Levels) : Inputs[0];
        if (IsFactor(Node) || type.Levels is not null)
        {
            Levels = Pooled is not null ? throw Node.Error($"{Name} needs numbers, but {Core} is a category.")
                : (IsComputed || Core.Kind == NodeKind.Column ? Column.Levels : type.Levels)
                    ?? throw Node.Error(Core.Kind == NodeKind.Column
                    ? $"\"{Column.Name}\" is not a category. Add it to data.csv.categorical."
                    : $"the levels of {Core} depend on the rows. Name it in data.derive, and write factor() of that name.");
            Reference = Node.IsCall("relevel") ? LevelOf(Node.Parts[1].Text, Node.Parts[1].Error) : null;
        }

        _constants = Pooled is { NeedsRows: false }
            ? [.. Pooled.Knots.Select(knot => knot.Value)] : study.Constants?.GetValueOrDefault(Name);
        if (_constants is not null && (Pooled!.IsSpline
            ? _constants.Zip(_constants.Skip(1)).Any(pair => pair.First >= pair.Second) : _constants[1] == 0))
        {
            throw Node.Error(!Pooled.IsSpline ? $"{Core} has the same value in all analysed rows. Remove it from the formula."
                : $"the knots of {Pooled.CallWith(_constants)} must differ and lie between the boundary knots. Lower df, or state others.");
        }
    }

    /// <summary>The part of <see cref="Node"/> that is computed row by row.</summary>
    public Expression Core { get; }

    public PooledTerm? Pooled { get; }

    /// <summary>The knots of <c>ns</c>, or the mean and deviation of <c>scale</c>; otherwise null.</summary>
    public double[]? Constants => _constants;

    /// <summary>Whether the variable is more than a plain transformation of one column.</summary>
    public bool IsComputed { get; }

    public IReadOnlyList<StudyColumn> Inputs { get; }

    /// <summary>The number of design columns of a numeric variable.</summary>
    public int Width => Pooled is { IsSpline: true } ? Pooled.Knots.Length - 1 : 1;

    public Expression Node { get; }

    /// <summary>The variable's name in R's notation.</summary>
    public string Name { get; }

    /// <summary>The column that the variable reads or, if it is computed, a description of its own values.</summary>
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
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) ? number : double.NaN;

    public static Expression CoreOf(Expression node) =>
        IsFactor(node) ? CoreOf(node.Parts[0]) : PooledTerm.Of(node)?.Input ?? node;

    public static bool NeedsPermission(Expression node) => node.IsCall("scale", "ns") || !CoreOf(node).IsPlain();

    /// <exception cref="ExpressionException">The expression is not supported.</exception>
    public static void Validate(Expression node)
    {
        if (!IsFactor(node))
        {
            Grammar.Validate(CoreOf(node));
        }
        else if (node.Text != "relevel")
        {
            Grammar.Validate(node.Parts is [{ ArgumentName: null } only] ? only : throw node.Fault(
                $"{node.Text}() takes a single column as its only argument. For a reference level, write relevel(x, ref = \"a\")."));
        }
        else
        {
            // In R, a number without quotes is the position of a level, not its name.
            Validate(node.Parts is [{ ArgumentName: null } inner, { Kind: NodeKind.Text, ArgumentName: null or "ref" }]
                && !inner.IsCall("relevel", "scale", "ns")
                ? inner : throw node.Fault("expected a column and a level in quotes, as in relevel(x, ref = \"a\")."));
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

    /// <summary>Returns each row's level index, or its value in one of the variable's design columns.</summary>
    public ReadOnlySpan<double> Values(ISiteData data, int part = 0) => _constants is null ? CoreValues(data)
        : data.Cached((Name, ConstantsKey), () => Pooled!.IsSpline ? new NaturalSpline(_constants).Basis(CoreValues(data))
            : [Array.ConvertAll(CoreValues(data).ToArray(), value => (value - _constants[0]) / _constants[1])])[part];

    /// <summary>Returns the values of <see cref="Core"/>.</summary>
    public ReadOnlySpan<double> CoreValues(ISiteData data) =>
        Core.Kind == NodeKind.Column && (Levels is not null || Inputs[0].Levels is null)
        ? data[Core.Text] : data.Cached((typeof(Variable), Name), () => Core.Evaluate(_study, data).Values);

    private string ConstantsKey => field ??= InvariantText.Join(',', _constants!);
}
