using FedActors.Analyses.Numerics;
using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.SavedModels.Fitted;

/// <summary>
/// Computes a formula's variables in an ONNX graph. As in <see cref="Series"/>, NaN is a missing value and infinity an undefined
/// one. What depends only on levels is computed by <see cref="Evaluator"/>, and stored as a table.
/// </summary>
/// <param name="columns">The study's columns in the graph, by name.</param>
internal sealed class ExpressionOnnx(OnnxGraph graph, Study study, Dictionary<string, string> columns)
{
    /// <summary>Returns the results of <see cref="Variable.Values"/> for each part.</summary>
    public string[] Add(Variable variable) => variable switch
    {
        { Core.Kind: NodeKind.Column, Levels: not null } => [columns[variable.Inputs[0].Name]],
        { Pooled.IsSpline: true, Constants: { } knots } => AddSpline(knots, Add(variable.Core)),
        { Constants: [var mean, var deviation] } => [graph.Apply("Div", graph.Apply("Sub", Add(variable.Core), mean), deviation)],
        _ => [Add(variable.Core)],
    };

    private static double[] ListCodes(IReadOnlyList<string> levels) => [.. Enumerable.Range(0, levels.Count), double.NaN];

    private Series FindType(Expression node) => node.Evaluate(study, data: null);

    private string Add(Expression node)
    {
        Expression[] varying = [.. node.Parts.Where(part => part.Columns.Any())];
        return node switch
        {
            { Kind: NodeKind.Column } => AddColumn(node),
            _ when varying is [] => graph.Number(new Evaluator(1, _ => null).Of(node).Values[0]),
            _ when varying is [var only] && FindType(only).Levels is not null => Tabulate(only, each => each.Of(node).Values),
            { IsComparison: true } => Compare(node.Text, AddOperand(node.Parts[0]), AddOperand(node.Parts[1])),
            { IsMembership: true } => AddMembership(node),
            { Text: "&" or "|" } => Join(AddCondition(node.Parts[0]), AddCondition(node.Parts[1]), node.Text == "|" ? 1 : 0),
            { Text: "!" } => Compare("==", AddCondition(node.Parts[0]), graph.Number(0)),
            { Text: "is.na" } => graph.Cast(graph.Apply("IsNaN", Add(node.Parts[0])), OnnxType.Double),
            { Text: "ifelse" } => AddChoice(node),
            { Text: "cut" } => AddCut(new Intervals(node)),
            _ => Calculate(node.Text, [.. node.Parts.Select(Add)]),
        };
    }

    /// <summary>A column of numbers has levels if another term treats it as a category.</summary>
    private string AddColumn(Expression node)
    {
        StudyColumn column = study.Column(node.Text);
        return column.Levels is { } levels && FindType(node).Levels is null
            ? graph.LookUp([.. levels.Select(Variable.NumberOf), double.NaN], columns[column.Name])
            : columns[column.Name];
    }

    private string Tabulate(Expression category, Func<Evaluator, double[]> compute)
    {
        Series type = FindType(category), all = type with { Values = [double.PositiveInfinity, .. ListCodes(type.Levels!)] };
        double[] table = compute(new Evaluator(all.Values.Length, node => ReferenceEquals(node, category) ? all : null));
        string levels = Add(category);
        return graph.Mask(graph.Apply("Equal", levels, double.PositiveInfinity), graph.LookUp(table[1..], levels), table[0]);
    }

    private string AddCondition(Expression node) =>
        FindType(node).Levels is null ? Compare("!=", Add(node), graph.Number(0)) : Tabulate(node, each => each.Condition(node));

    /// <summary>A text that is compared with anything but a category is a date.</summary>
    private string AddOperand(Expression node) =>
        node.Kind == NodeKind.Text ? graph.Number(FilterValue.Days(node.Text)!.Value) : Add(node);

    private string AddMembership(Expression node)
    {
        string values = Add(node.Parts[0]);
        string any = node.Parts[1].Items.Select(item => Compare("==", values, AddOperand(item)))
            .Aggregate((x, y) => Join(x, y, 1));
        return node.Text == "%in%" ? graph.Mask(graph.Apply("IsNaN", any), any, replacement: 0) : any;
    }

    private string AddChoice(Expression node)
    {
        List<string>? levels = FindType(node).Levels?.ToList();
        string AddBranch(Expression branch) => levels is not null && FindType(branch).Levels is { } own
            ? Tabulate(branch, each => each.Of(branch).Map(level => levels.IndexOf(own[(int)level])))
            : Add(branch);
        string test = AddCondition(node.Parts[0]);
        string chosen = graph.Apply("Where", graph.Apply("Equal", test, 1), AddBranch(node.Parts[1]), AddBranch(node.Parts[2]));
        return graph.Apply("Where", graph.IsFinite(test), chosen, test);
    }

    private string AddCut(Intervals intervals)
    {
        string values = Add(intervals.Input), level = graph.Number(intervals.LevelOf(double.MinValue));
        foreach (double bound in intervals.Breaks.Where(double.IsFinite))
        {
            level = graph.Mask(graph.Apply("Equal", values, bound), level, intervals.LevelOf(bound));
            level = graph.Mask(graph.Apply("Greater", values, bound), level, intervals.LevelOf(Math.BitIncrement(bound)));
        }

        return graph.Apply("Where", graph.IsFinite(values), level, values);
    }

    /// <summary>Evaluates the cubic piece that begins at the last knot below the value, or the line beyond the ends.</summary>
    private string[] AddSpline(double[] knots, string values)
    {
        double[][][] pieces = new NaturalSpline(knots).Pieces;
        string passed = graph.Cast(graph.Apply("GreaterOrEqual", values, graph.Row(knots)), OnnxType.Double);
        string piece = graph.Reduce("ReduceSum", passed);
        string step = graph.Apply("Sub", values, graph.LookUp([knots[0], .. knots], piece));
        string FindCoefficient(int power, int part)
        {
            double[] own = [.. pieces.Select(each => each[power][part])];
            return graph.LookUp(power < 2 ? [own[0], .. own] : [0, .. own[..^1], 0], piece);
        }

        return [.. Enumerable.Range(0, knots.Length - 1).Select(part => Enumerable.Range(0, 4).Reverse()
            .Select(power => FindCoefficient(power, part))
            .Aggregate((sum, coefficient) => graph.Apply("Add", graph.Apply("Mul", sum, step), coefficient)))];
    }

    private string Compare(string comparison, string left, string right)
    {
        double Answer(int sign) => Evaluator.Holds(comparison, sign) ? 1 : 0;
        string unlessGreater = graph.Mask(graph.Apply("Less", left, right), graph.Number(Answer(0)), Answer(-1));
        return Guard(graph.Mask(graph.Apply("Greater", left, right), unlessGreater, Answer(1)), left, right);
    }

    /// <param name="decisive">The value that settles the result even if the other side is missing.</param>
    private string Join(string left, string right, double decisive) => graph.Mask(
        graph.Apply("Or", graph.Apply("Equal", left, decisive), graph.Apply("Equal", right, decisive)),
        graph.Apply("Div", graph.Apply("Add", left, right), 2), decisive);

    private string Calculate(string operation, string[] arguments) => Guard((operation, arguments) switch
    {
        ("(" or "I" or "+" or "as.numeric" or "as.Date", [var only]) => only,
        ("-", [var only]) => graph.Apply("Neg", only),
        ("log", _) => graph.Apply("Log", arguments),
        ("log2", _) => graph.Apply("Div", graph.Apply("Log", arguments), Math.Log(2)),
        ("log10", _) => graph.Apply("Div", graph.Apply("Log", arguments), Math.Log(10)),
        ("log1p", [var only]) => graph.Apply("Log", graph.Apply("Add", only, 1)),
        ("sqrt", _) => graph.Apply("Sqrt", arguments),
        ("exp", _) => graph.Apply("Exp", arguments),
        ("abs", _) => graph.Apply("Abs", arguments),
        ("+", _) => graph.Apply("Add", arguments),
        ("-", _) => graph.Apply("Sub", arguments),
        ("*", _) => graph.Apply("Mul", arguments),
        ("/", _) => graph.Apply("Div", arguments),
        ("^", _) => graph.Apply("Pow", arguments),
        ("pmin", _) => graph.Apply("Min", arguments),
        ("pmax", _) => graph.Apply("Max", arguments),
        _ => throw new UsageException($"an ONNX file cannot compute {operation}. Use `fedactors predict`."),
    }, arguments);

    /// <summary>Applies the rules of <see cref="Series.Combine"/> for missing and undefined values.</summary>
    private string Guard(string result, params string[] arguments)
    {
        string size = graph.Sum(arguments.Select(argument => graph.Apply("Abs", argument)));
        string isDefined = graph.Apply("And", graph.IsFinite(size), graph.IsFinite(result));
        return graph.Apply("Where", isDefined, result, graph.Apply("Add", size, double.PositiveInfinity));
    }
}
