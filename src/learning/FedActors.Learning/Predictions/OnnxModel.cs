namespace FedActors.Learning.Predictions;

/// <summary>An ONNX graph whose outputs are a model's label and scores. A margin that is not finite gives NaN.</summary>
internal sealed class OnnxModel
{
    private readonly OutputLink _link;
    private readonly string _label, _scores;

    public OnnxModel(string[] inputs, OutputLink link)
    {
        string Free(string name) => inputs.Contains(name) ? Free($"{name}_") : name;
        (_link, _label, _scores) = (link, Free("label"), Free(link.Kind == MarginKind.Logits ? "probabilities" : "value"));
        Graph = new OnnxGraph([.. inputs, _label, _scores]);
    }

    public OnnxGraph Graph { get; }

    /// <summary>Writes dense layers that take float32[rows, features].</summary>
    public static byte[] WriteLayers(TrainedModel model)
    {
        var export = new OnnxModel(["features"], model.Link);
        string features = export.Graph.Input("features", OnnxType.Float, model.Spec.Features);
        export.AddOutputs(
            OnnxLayers.Add(export.Graph, model.Spec, model.Parameters, model.OutputScale, features),
            model.Card.Schema?.Label.Classes ?? [.. Enumerable.Range(0, model.AnswerCount).Select(number => $"{number}")]);
        return export.Graph.ToFile(model.Card.ToNotes());
    }

    public void AddOutputs(string margins, IReadOnlyList<string> classes)
    {
        string isScored = Graph.IsFinite(Graph.Reduce("ReduceSum", margins));
        string scores = AddLink(_link.Bounds is var (min, max) ? Graph.Clamp(margins, min, max) : margins);
        if (_link.Kind == MarginKind.Logits)
        {
            string best = Graph.Apply("Gather", Graph.Constant(classes), Graph.Node("ArgMax", [scores], ("axis", 1L)));
            string label = Graph.Apply("Where", isScored, best, Graph.Constant([""]));
            Graph.Output(_label, Graph.Reduce("Squeeze", label), OnnxType.Text, 0);
        }

        scores = Graph.Cast(Graph.Mask(Graph.Apply("Not", isScored), scores), OnnxType.Float);
        Graph.Output(_scores, scores, OnnxType.Float, _link.Kind == MarginKind.Logits ? classes.Count : _link.Margins);
    }

    private string AddLink(string margins) => _link switch
    {
        { Kind: MarginKind.Value } => margins,
        { Kind: MarginKind.Logarithm } => Graph.Apply("Exp", margins),
        { Margins: 1 } => Graph.Apply("Softmax", Graph.Apply("Mul", margins, Graph.Row([0, 1]))),
        _ => Graph.Apply("Softmax", margins),
    };
}
