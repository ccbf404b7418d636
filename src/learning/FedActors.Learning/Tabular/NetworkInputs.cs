namespace FedActors.Learning.Tabular;

/// <summary>Reads the inputs of a network that computes its own predictions.</summary>
internal static class NetworkInputs
{
    /// <summary>Opens the images or the table at a path, whichever the network was trained on.</summary>
    /// <param name="options">How to read a table; null for the defaults.</param>
    /// <param name="kept">The columns whose cells are output with each prediction.</param>
    public static IPredictor Open(
        NetworkScores network, string path, TableOptions? options = null, params IReadOnlyList<string> kept)
    {
        Schema schema = network.Schema;
        if (schema.Picture is { } shape)
        {
            return new ImagePredictor(shape, schema.Label.Classes, path, network.Score)
            {
                IsOneBlock = network.MixesRows, Depth = schema.ImageDepth,
            };
        }

        double[] Score(InputBlock rows)
        {
            var scores = new double[rows.Count * schema.OutputCount];
            network.Score(rows.Encoded.ToArray(), scores);
            return scores;
        }

        return new TablePredictor(
            NetworkModel.Wrap(schema, Score, network.MixesRows), TablePredictor.OpenTable(path, schema, options ?? new()), kept);
    }

    /// <summary>Returns the inputs and classes of a model that was trained on text.</summary>
    public static Schema DescribeText(TextOptions options) => new()
    {
        Columns = [.. Enumerable.Range(1, options.Length).Select(at => new SchemaColumn($"character {at}", ColumnKind.Number))],
        Label = new SchemaLabel("next character") { Classes = new Alphabet(options.Characters).Names },
    };
}
