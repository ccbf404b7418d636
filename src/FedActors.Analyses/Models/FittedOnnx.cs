using FedActors.Analyses.Formulas;
using FedActors.Analyses.Glm;

namespace FedActors.Analyses.Models;

/// <summary>
/// Writes a fitted model as an ONNX file with the inputs and outputs of <see cref="OnnxExport"/>. The graph computes in
/// float64, and yields NaN for a row that <see cref="FittedPredictor"/> cannot score.
/// </summary>
internal sealed class FittedOnnx
{
    private readonly FittedModel _model;
    private readonly OnnxGraph _graph;
    private readonly string _label, _scores;

    private FittedOnnx(FittedModel model)
    {
        string[] columns = [.. model.Schema.Columns.Select(column => column.Name)];
        string Free(string name) => columns.Contains(name) ? Free($"{name}_") : name;
        (_model, _label, _scores) = (model, Free("label"), Free(model.Schema.Label.IsClass ? "probabilities" : "value"));
        _graph = new OnnxGraph([.. columns, _label, _scores]);
    }

    /// <exception cref="MalformedInputException">The model has no input columns.</exception>
    public static byte[] Write(FittedModel model) =>
        model.Frame.Variables.Concat(model.Frame.Offsets).FirstOrDefault(variable => variable.IsComputed) is { } computed
            ? throw new MalformedInputException(
                "ONNX", $"this format cannot carry the term {computed.Name}. Use `fedactors predict`.")
        : model.Schema.Columns.Count > 0 ? new FittedOnnx(model).Write()
        : throw new MalformedInputException(
            "ONNX", "the model has only an intercept, so an ONNX graph would have no input. To get predictions, run `fedactors "
                + "predict` instead.");

    /// <summary>
    /// Returns the inputs that must be float64, such as timestamps, because rounding them to float32 would change the
    /// predictions.
    /// </summary>
    public static IEnumerable<string> WideInputs(FittedModel model) => model.Design.Columns.Index()
        .Where(each => Math.Abs(model.Coefficients[each.Index] * model.Design.Coding.Centres[each.Index]) > 1e3 * model.Scale)
        .Select(each => model.Frame.Variables[each.Item.Factors[0].Variable].Column.Name).Distinct();

    private byte[] Write()
    {
        string predictor = LinearPredictor();
        string isFinite = Node("Less", Node("Abs", predictor), Number(double.PositiveInfinity));
        predictor = Node("Where", isFinite, predictor, Number(double.NaN));
        string scores = _model.Family == Family.Poisson ? Node("Exp", predictor) : predictor;
        if (_model.Schema.Label.Classes is [var no, var yes])
        {
            string Logistic(string negated) => Node("Div", Number(1), Node("Add", Number(1), Node("Exp", negated)));
            scores = _graph.Node("Concat", [Logistic(predictor), Logistic(Node("Neg", predictor))], ("axis", 1L));
            string name = Node("Where", Node("Greater", predictor, Number(0)), _graph.Constant([yes]), _graph.Constant([no]));
            string label = Node("Squeeze", Node("Where", isFinite, name, _graph.Constant([""])), _graph.Constant([1L], 1));
            _graph.Output(_label, label, OnnxType.Text, 0);
        }

        _graph.Output(_scores, Cast(scores, OnnxType.Float), OnnxType.Float, _model.Schema.OutputCount);
        return _graph.ToFile(FittedModelFile.NotesOf(_model));
    }

    private string LinearPredictor()
    {
        Dictionary<string, string> inputs = _model.Schema.Columns.ToDictionary(column => column.Name, Input);
        string[] values = [.. _model.Frame.Variables.Select(variable => ValuesOf(variable, inputs[variable.Column.Name]))];

        // Add every input, multiplied by 0, to the sum, so that a NaN in any input makes the prediction NaN.
        List<string> parts =
        [
            .. inputs.Values.Select(input => Node("Mul", input, Number(0))),
            .. _model.Frame.Offsets.Select(offset => ValuesOf(offset, inputs[offset.Column.Name])),
        ];
        foreach ((int index, DesignColumn column) in _model.Design.Columns.Index())
        {
            string product = column.Factors.Aggregate(Number(1), (left, factor) => Node("Mul", left, factor.Level is { } level
                ? Cast(Node("Equal", values[factor.Variable], Number(level)), OnnxType.Double) : values[factor.Variable]));
            parts.Add(Node(
                "Mul", Node("Sub", product, Number(_model.Design.Coding.Centres[index])), Number(_model.Coefficients[index])));
        }

        return parts.Aggregate((sum, part) => Node("Add", sum, part));
    }

    // Adds a graph input for a column. The returned value is the number or the study's level index, or NaN if the cell is
    // missing or unknown.
    private string Input(SchemaColumn column)
    {
        if (column.HasCategories)
        {
            string text = _graph.Input(column.Name, OnnxType.Text, 1);
            List<string> levels = [.. _model.Frame.Study.Column(column.Name).Levels!];
            return column.Categories.Aggregate(Number(double.NaN), (otherwise, level) => Node("Where",
                _graph.Node("RegexFullMatch", [text], ("pattern", WordPattern.Of(level, column.Kind == ColumnKind.YesNo))),
                Number(levels.IndexOf(level)), otherwise));
        }

        bool isWide = WideInputs(_model).Contains(column.Name);
        string number = Cast(_graph.Input(column.Name, isWide ? OnnxType.Double : OnnxType.Float, 1), OnnxType.Double);
        return (column.Kind == ColumnKind.Date ? [] : new Cells(_model.Schema.MissingWords).Numbers)
            .Aggregate(number, (values, missing) =>
            Node("Where", Node("Equal", values, Number(isWide ? missing : (float)missing)), Number(double.NaN), values));
    }

    private string ValuesOf(Variable variable, string input) => variable.Levels is not null ? input
        : Compile(variable.Node, variable.Column.Levels?.Index().Aggregate(input, (otherwise, level) =>
            Node("Where", Node("Equal", input, Number(level.Index)), Number(Variable.NumberOf(level.Item)), otherwise)) ?? input);

    private string Compile(Expression node, string input) => node.Parts.Select(part => Compile(part, input)).ToArray() switch
    {
        [var inner] => node.Text switch
        {
            "-" => Node("Neg", inner),
            "log" => Node("Log", inner),
            "log2" or "log10" => Node("Div", Node("Log", inner), Number(Math.Log(node.Text == "log2" ? 2 : 10))),
            "log1p" => Node("Log", Node("Add", inner, Number(1))),
            "sqrt" => Node("Sqrt", inner),
            "exp" => Node("Exp", inner),
            _ => inner,
        },
        [var left, var right] =>
            Node(node.Text switch { "+" => "Add", "-" => "Sub", "*" => "Mul", "/" => "Div", _ => "Pow" }, left, right),
        _ => node.Kind == NodeKind.Number ? Number(node.Number) : input,
    };

    private string Node(string type, params string[] inputs) => _graph.Node(type, inputs);

    private string Cast(string values, OnnxType type) => _graph.Node("Cast", [values], ("to", (long)type));

    private string Number(double value) => _graph.Constant([value], 1, 1);
}
