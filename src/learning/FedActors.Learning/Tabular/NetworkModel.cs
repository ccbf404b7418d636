namespace FedActors.Learning.Tabular;

/// <summary>Loads linear models and networks as a <see cref="TableModel"/>.</summary>
internal static class NetworkModel
{
    /// <param name="model">A model with a schema.</param>
    public static TableModel Load(TrainedModel model)
    {
        Schema schema = model.Card.Schema ?? throw new ArgumentException("The model has no schema.", nameof(model));
        var layers = new DenseLayers(model.ResolveScarceLevels());
        return new(model.Card, new ScaledFeatures(schema), [layers], model.Link) { Ranges = new(ListRanges(schema)) };
    }

    /// <summary>Wraps a network that other code runs. It can be neither explained nor exported.</summary>
    /// <param name="score">Returns the scores of <see cref="InputBlock.Encoded"/>.</param>
    public static TableModel Wrap(Schema schema, Func<InputBlock, double[]> score, bool mixesRows = false)
    {
        var features = new ScaledFeatures(schema) { IsOneBlock = mixesRows };
        var card = new ModelCard { Schema = schema };
        return new(card, features, [new OwnCode(score)], OutputLink.Identity) { Ranges = new(ListRanges(schema)) };
    }

    private static IEnumerable<TrainedRange> ListRanges(Schema schema) => schema.Columns
        .Where(column => column is not { Mean: 0, Deviation: 1 })
        .SelectMany(column => TrainedRange.ListForMoments(column.Name, column.Mean, column.Deviation));

    /// <summary>Scaled numbers and one-hot categories, which the reader encodes as it does for training.</summary>
    private sealed class ScaledFeatures(Schema schema) : ModelFeatures(schema, GapPolicy.Fill)
    {
        public override string[] Export(OnnxGraph graph, string[] columns) => [OnnxFeatures.Add(graph, Schema, columns)];
    }

    private sealed class OwnCode(Func<InputBlock, double[]> score) : IModelPart
    {
        public string? ExplanationNote => null;

        public double[] ComputeMargins(InputBlock rows) => score(rows);

        public void AddContributions(InputBlock rows, int row, double[][] sums) => throw new NotSupportedException();

        public string Export(OnnxGraph graph, string[] features) => throw new NotSupportedException();
    }
}
