namespace FedActors.Learning.Tabular;

/// <summary>
/// Writes a model as one ONNX file that takes a table's raw columns, and gives the results of <see cref="TableModel.Score"/>. A
/// row that cannot be scored gets NaN and an empty label.
/// </summary>
internal static class OnnxExport
{
    /// <exception cref="UsageException">ONNX cannot compute the model's features.</exception>
    /// <exception cref="MalformedInputException">The model has no input, or is too large for one file.</exception>
    public static byte[] Write(TableModel model)
    {
        var export = new OnnxModel([.. model.Schema.Columns.Select(column => column.Name)], model.Link);
        OnnxGraph graph = export.Graph;
        string[] columns = OnnxColumns.Add(graph, model.Schema, [.. model.Features.WideColumns]);
        string[] features = model.Features.Export(graph, columns);
        if (columns is [])
        {
            throw new MalformedInputException("ONNX", "the model has only an intercept, so an ONNX graph would have no input. To "
                + "get predictions, run `fedactors predict` instead.");
        }

        string margins = graph.Sum(model.Parts.Select(part => part.Export(graph, features)));
        export.AddOutputs(graph.Mask(FindUnusable(graph, model.Features, columns), margins), model.Schema.Label.Classes);
        return graph.ToFile(model.Card.ToNotes().UnionBy(model.Metadata, note => note.Key).ToDictionary());
    }

    /// <summary>Writes layers. If they were not trained on a table, they take float32[rows, features].</summary>
    public static byte[] Write(TrainedModel model) =>
        model.Card.Schema is { Picture: null } ? Write(NetworkModel.Load(model)) : OnnxModel.WriteLayers(model);

    private static bool IsTick(SchemaColumn column) =>
        column is { Kind: ColumnKind.YesNo, FillCategory: { } fill } && Wording.YesOrNo(fill) == false;

    /// <summary>Flags the rows that <see cref="RowGaps"/> rejects for their missing values.</summary>
    private static string FindUnusable(OnnxGraph graph, ModelFeatures features, string[] columns)
    {
        IReadOnlyList<SchemaColumn> all = features.Schema.Columns;
        double[] counted = [.. all.Select(column => DataRequest.Names(features.OptionalColumns, column.Name) ? 0.0 : 1)];
        string gaps = graph.Cast(graph.Apply("IsNaN", graph.Join(columns)), OnnxType.Double);
        int gapsMax = features.Gaps switch
        {
            GapPolicy.Refuse => 0,

            // An empty row of tick marks means "no" in each column.
            _ when all.All(IsTick) => all.Count,
            _ => all.Count - 1,
        };
        return graph.Apply("Greater", graph.Apply("MatMul", gaps, graph.Constant(counted, all.Count, 1)), gapsMax);
    }
}
