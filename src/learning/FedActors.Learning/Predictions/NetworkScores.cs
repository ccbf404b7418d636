namespace FedActors.Learning.Predictions;

/// <summary>A network that computes predictions by the trainer protocol, in this process or in another.</summary>
/// <param name="evaluate">Returns the rows that follow <see cref="TrainerMessage.Evaluated"/> for a set of examples.</param>
/// <param name="mixesRows">See <see cref="TrainerMessage.Ready.MixesRows"/>.</param>
internal sealed class NetworkScores(Schema schema, Func<ExampleSet, float[]> evaluate, bool mixesRows)
{
    public Schema Schema => schema;

    public bool MixesRows => mixesRows;

    /// <summary>Returns the message that starts a trainer for a trained model.</summary>
    public static TrainerMessage.Start StartOf(Schema schema) => new()
    {
        Seed = 0, Centres = 1, Features = schema.FeatureCount, Picture = schema.Picture?.ToArray(),
        Classes = schema.Label.Classes.Count, Targets = schema.Label.IsClass ? 0 : 1,
    };

    /// <summary>Computes each row's class probabilities, or its value in the label's units.</summary>
    public void Score(float[] features, double[] scores)
    {
        int outputs = schema.OutputCount, rows = scores.Length / outputs, width = features.Length / rows;
        float[] answers = evaluate(schema.Label.IsClass
            ? ExampleSet.Classification(features, width, new int[rows], outputs)
            : ExampleSet.Regression(features, width, new float[rows], 1));
        if (answers.Length != rows * (outputs + 1))
        {
            throw new MalformedInputException("the trainer", $"it returned no predictions with {outputs} outputs for each row.");
        }

        for (int i = 0; i < scores.Length; i++)
        {
            float answer = answers[(i / outputs * (outputs + 1)) + 1 + (i % outputs)];
            scores[i] = schema.Label.IsClass ? answer : (answer * schema.Label.Deviation) + schema.Label.Mean;
        }
    }
}
