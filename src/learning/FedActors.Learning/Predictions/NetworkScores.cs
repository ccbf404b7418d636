namespace FedActors.Learning.Predictions;

/// <summary>A network that computes predictions by the trainer protocol, in this process or in another.</summary>
/// <param name="evaluate">Returns the rows that follow <see cref="TrainerMessage.Evaluated"/> for a set of examples.</param>
/// <param name="mixesRows">See <see cref="TrainerMessage.Ready.MixesRows"/>.</param>
internal sealed class NetworkScores(Schema schema, Func<ExampleSet, float[]> evaluate, bool mixesRows)
{
    /// <summary>Returns the message that starts a trainer for a trained model.</summary>
    public static TrainerMessage.Start StartOf(Schema schema) => new()
    {
        Seed = 0, Centres = 1, Features = schema.FeatureCount, Picture = schema.Picture?.ToArray(),
        Classes = schema.Label.Classes.Count, Targets = schema.Label.IsClass ? 0 : 1,
    };

    /// <summary>Opens the images or the table at a path, whichever the model was trained on.</summary>
    public IPredictor Open(string path, TableOptions options, IReadOnlyList<string> kept) => schema.Picture is not null
        ? new ImagePredictor(schema, path, Score) { IsOneBlock = mixesRows }
        : new TablePredictor(NetworkModel.Wrap(schema, Score, mixesRows), TablePredictor.OpenTable(path, schema, options), kept);

    /// <summary>Computes each row's class probabilities, or its value in the label's units.</summary>
    public void Score(float[] features, double[] scores)
    {
        int outputs = schema.OutputCount, rows = scores.Length / outputs, width = features.Length / rows;
        SchemaLabel label = schema.Label;
        float[] answers = evaluate(label.IsClass ? ExampleSet.Classification(features, width, new int[rows], outputs)
            : ExampleSet.Regression(features, width, new float[rows], 1));
        if (answers.Length != rows * (outputs + 1))
        {
            throw new MalformedInputException("the trainer", $"it returned no predictions with {outputs} outputs for each row.");
        }

        for (int i = 0; i < scores.Length; i++)
        {
            float answer = answers[(i / outputs * (outputs + 1)) + 1 + (i % outputs)];
            scores[i] = label.IsClass ? answer : (answer * label.Deviation) + label.Mean;
        }
    }

    private double[] Score(InputBlock rows)
    {
        var scores = new double[rows.Count * schema.OutputCount];
        Score(rows.Encoded.ToArray(), scores);
        return scores;
    }
}
