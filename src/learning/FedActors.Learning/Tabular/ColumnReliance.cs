namespace FedActors.Learning.Tabular;

/// <summary>
/// Measures how much a model's predictions depend on each column of its schema. No data is needed, because the rows are
/// generated from the schema.
/// </summary>
/// <param name="Columns">Each column's share of the total dependence, in descending order. The shares add up to 1.</param>
/// <param name="OtherAnswers">
/// The fraction of generated rows whose predicted class differs from the most frequently predicted class; 1 for a regression.
/// </param>
/// <param name="Variance">The variance of a regression's predictions for the generated rows, in the label's units.</param>
/// <remarks>
/// The total-effect indices of M. Jansen, "Analysis of variance designs for model output", 1999: the mean squared change in the
/// prediction when one column is resampled. Scaled numbers are drawn from a standard normal distribution, and levels uniformly.
/// </remarks>
internal sealed record ColumnReliance(IReadOnlyList<(string Name, double Share)> Columns, double OtherAnswers, double Variance)
{
    // The maximum product of rows, columns and parameters, which corresponds to about one second of computation.
    private const double WorkMax = 1e10;
    private const int RowsMax = 512, RowsMin = 32;

    /// <summary>
    /// Measures each column's feature importance. Returns null if the model has no columns, is too large, has diverged, or
    /// makes the same prediction for all rows.
    /// </summary>
    public static ColumnReliance? Of(TrainedModel model)
    {
        if (model.Card.Schema is not { Columns.Count: > 0 } schema)
        {
            return null;
        }

        using var scorer = new Scorer(model.ResolveScarceLevels());
        return Resample(schema, model.Spec.Shape.Dimension, model.AnswerCount, (rows, scores) => scorer.Score(rows, scores));
    }

    /// <summary>Measures a model that only a trainer can apply. Also returns null if the trainer gives no predictions.</summary>
    public static ColumnReliance? Probe(Schema schema, TrainerProcesses trainer, ModelVector model)
    {
        var network = new NetworkScores(
            schema, rows => trainer.Answer(rows, model.Values[..trainer.Shape.Dimension]), trainer.Ready.MixesRows);
        try
        {
            return Resample(schema, model.Dimension, schema.OutputCount, network.Score);
        }
        catch (MalformedInputException)
        {
            return null;
        }
    }

    private static ColumnReliance? Resample(Schema schema, int parameters, int outputs, Action<float[], double[]> score)
    {
        IReadOnlyList<SchemaColumn> columns = schema.Columns;
        int width = schema.FeatureCount, rows = (int)Math.Min(RowsMax, WorkMax / parameters / Math.Max(1, columns.Count));
        if (columns.Count == 0 || rows < RowsMin)
        {
            return null;
        }

        var random = new SeededRandom(0, 0, 0, RandomPurpose.DataGeneration);
        float[] drawn = Draw(columns, rows, width, random), other = Draw(columns, rows, width, random), mixed = [.. drawn];
        double[] answers = new double[rows * outputs], changed = new double[answers.Length], effects = new double[columns.Count];
        score(drawn, answers);
        for (int column = 0, first = 0; column < columns.Count; first += columns[column++].Width)
        {
            CopyFeatures(other, first, columns[column].Width, width, mixed);
            score(mixed, changed);
            effects[column] = answers.Zip(changed, (before, after) => (after - before) * (after - before)).Sum();
            CopyFeatures(drawn, first, columns[column].Width, width, mixed);
        }

        double whole = effects.Sum(), mean = answers.Average();
        int commonest = answers.Chunk(outputs).CountBy(row => Array.IndexOf(row, row.Max())).Max(answer => answer.Value);
        return !(whole > 0 && double.IsFinite(whole)) ? null : new ColumnReliance(
            [.. columns.Select((column, at) => (column.Name, Share: effects[at] / whole)).OrderByDescending(column => column.Share)],
            schema.Label.IsClass ? 1 - ((double)commonest / rows) : 1,
            answers.Average(answer => (answer - mean) * (answer - mean)));
    }

    /// <summary>Also returns null if there is no model, or if only its training script can evaluate it.</summary>
    public static ColumnReliance? Measure(ModelCard card, Func<ModelVector?> loadModel)
    {
        try
        {
            if (card.Architecture is null || loadModel() is not { } tensors)
            {
                return null;
            }

            return Of(TrainedModel.Of(tensors, card, "the model"));
        }
        catch (MalformedInputException)
        {
            return null;
        }
    }

    public ColumnShare[] ListShares() => [.. Columns.Select(column => new ColumnShare(column.Name, column.Share))];

    private static float[] Draw(IReadOnlyList<SchemaColumn> columns, int rows, int width, SeededRandom random)
    {
        var features = new float[rows * width];
        for (int at = 0; at < features.Length;)
        {
            foreach (SchemaColumn column in columns)
            {
                features[at + random.NextInt(column.Width)] = column.HasCategories ? 1 : (float)random.NextGaussian();
                at += column.Width;
            }
        }

        return features;
    }

    private static void CopyFeatures(float[] source, int first, int count, int width, float[] destination)
    {
        for (int at = first; at < source.Length; at += width)
        {
            Array.Copy(source, at, destination, at, count);
        }
    }
}
