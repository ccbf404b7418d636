namespace FedActors.Learning.Predictions;

/// <summary>
/// Writes a model as one ONNX file that takes a table's raw columns, and gives the results of <see cref="TableModel.Score"/>. A
/// row that cannot be scored gets NaN and an empty label.
/// </summary>
internal sealed class OnnxExport
{
    private readonly OnnxGraph _graph;
    private readonly OutputLink _link;
    private readonly string _label, _scores;

    private OnnxExport(string[] inputs, OutputLink link)
    {
        string Free(string name) => inputs.Contains(name) ? Free($"{name}_") : name;
        (_link, _label, _scores) = (link, Free("label"), Free(link.Kind == MarginKind.Logits ? "probabilities" : "value"));
        _graph = new OnnxGraph([.. inputs, _label, _scores]);
    }

    /// <exception cref="UsageException">ONNX cannot compute the model's features.</exception>
    /// <exception cref="MalformedInputException">The model has no input, or is too large for one file.</exception>
    public static byte[] Write(TableModel model)
    {
        var export = new OnnxExport([.. model.Schema.Columns.Select(column => column.Name)], model.Link);
        OnnxGraph graph = export._graph;
        string[] columns = OnnxColumns.Add(graph, model.Schema, [.. model.Features.WideColumns]);
        string[] features = model.Features.Export(graph, columns);
        if (columns is [])
        {
            throw new MalformedInputException("ONNX", "the model has only an intercept, so an ONNX graph would have no input. To "
                + "get predictions, run `fedactors predict` instead.");
        }

        string margins = graph.Sum(model.Parts.Select(part => part.Export(graph, features)));
        export.AddOutputs(graph.Mask(export.FindUnusable(model.Features, columns), margins), model.Schema.Label.Classes);
        return graph.ToFile(model.Card.ToNotes().UnionBy(model.Metadata, note => note.Key).ToDictionary());
    }

    /// <summary>Writes layers. If they were not trained on a table, they take float32[rows, features].</summary>
    public static byte[] Write(TrainedModel model)
    {
        if (model.Card.Schema is { Picture: null })
        {
            return Write(NetworkModel.Load(model));
        }

        var export = new OnnxExport(["features"], model.Link);
        string features = export._graph.Input("features", OnnxType.Float, model.Spec.Features);
        export.AddOutputs(
            new DenseLayers(model).Export(export._graph, [features]),
            model.Card.Schema?.Label.Classes ?? [.. Enumerable.Range(0, model.AnswerCount).Select(number => $"{number}")]);
        return export._graph.ToFile(model.Card.ToNotes());
    }

    private static bool IsTick(SchemaColumn column) =>
        column is { Kind: ColumnKind.YesNo, FillCategory: { } fill } && Wording.YesOrNo(fill) == false;

    /// <summary>Flags the rows that <see cref="RowGaps"/> rejects for their missing values.</summary>
    private string FindUnusable(ModelFeatures features, string[] columns)
    {
        IReadOnlyList<SchemaColumn> all = features.Schema.Columns;
        double[] counted = [.. all.Select(column => DataRequest.Names(features.OptionalColumns, column.Name) ? 0.0 : 1)];
        string gaps = _graph.Cast(_graph.Apply("IsNaN", _graph.Join(columns)), OnnxType.Double);
        int gapsMax = features.Gaps switch
        {
            GapPolicy.Refuse => 0,

            // An empty row of tick marks means "no" in each column.
            _ when all.All(IsTick) => all.Count,
            _ => all.Count - 1,
        };
        return _graph.Apply("Greater", _graph.Apply("MatMul", gaps, _graph.Constant(counted, all.Count, 1)), gapsMax);
    }

    private void AddOutputs(string margins, IReadOnlyList<string> classes)
    {
        string isScored = _graph.IsFinite(_graph.Reduce("ReduceSum", margins));
        string scores = AddLink(_link.Bounds is var (min, max) ? _graph.Clamp(margins, min, max) : margins);
        if (_link.Kind == MarginKind.Logits)
        {
            string best = _graph.Apply("Gather", _graph.Constant(classes), _graph.Node("ArgMax", [scores], ("axis", 1L)));
            string label = _graph.Apply("Where", isScored, best, _graph.Constant([""]));
            _graph.Output(_label, _graph.Reduce("Squeeze", label), OnnxType.Text, 0);
        }

        scores = _graph.Cast(_graph.Mask(_graph.Apply("Not", isScored), scores), OnnxType.Float);
        _graph.Output(_scores, scores, OnnxType.Float, _link.Kind == MarginKind.Logits ? classes.Count : _link.Margins);
    }

    private string AddLink(string margins) => _link switch
    {
        { Kind: MarginKind.Value } => margins,
        { Kind: MarginKind.Logarithm } => _graph.Apply("Exp", margins),
        { Margins: 1 } => _graph.Apply("Softmax", _graph.Apply("Mul", margins, _graph.Row([0, 1]))),
        _ => _graph.Apply("Softmax", margins),
    };
}
