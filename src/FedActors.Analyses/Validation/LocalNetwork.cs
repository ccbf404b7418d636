namespace FedActors.Analyses.Validation;

/// <summary>A network that a site can train and apply by itself, in this process or in a trainer process.</summary>
/// <param name="First">The weights that training starts from.</param>
/// <param name="Score">Returns, for weights and examples, each row's class probabilities or scaled value.</param>
/// <param name="ExamplesMax">The bound on the examples that training may process, repeats included.</param>
internal sealed record LocalNetwork(
    float[] First, Func<ExampleSet, ITrainer> TrainerOn, Func<float[], ExampleSet, double[]> Score, long ExamplesMax)
{
    // The work of a dense model is its parameters times the examples.
    private const long DenseWorkMax = 20_000_000_000, DenseExamplesMax = 1_000_000;

    // The number of images that are read from their files at once.
    private const int StoredRowsMax = 64;

    /// <summary>The model if it has no hidden layer; otherwise null.</summary>
    public ModelSpec? Linear { get; private init; }

    public static LocalNetwork Of(ModelSpec spec, float[] first) => new(
        first, examples => new ManagedTrainer(spec, examples), (weights, rows) => ScoreDense(spec, weights, rows),
        Math.Min(DenseExamplesMax, DenseWorkMax / spec.Shape.Dimension))
    {
        Linear = spec.Sizes.Count == 2 ? spec : null,
    };

    public Predicted Predict(float[] weights, ExampleSet rows)
    {
        double[] scores = Score(weights, rows);
        return new Predicted(rows.ClassCount switch
        {
            0 => Array.ConvertAll(scores, score => (score * rows.TargetDeviation) + rows.TargetMean),
            2 => [.. scores.Where((_, at) => at % 2 == 1)],
            _ => scores,
        }, rows.ListOutcomes());
    }

    private static double[] ScoreDense(ModelSpec spec, float[] weights, ExampleSet rows)
    {
        var model = new TrainedModel(spec, new ModelVector(spec.Shape, weights), new ModelCard());
        var scores = new double[rows.Count * model.AnswerCount];
        using var scorer = new Scorer(model);
        int block = rows.Stored is null ? rows.Count : StoredRowsMax;
        for (int first = 0; first < rows.Count; first += block)
        {
            int count = Math.Min(block, rows.Count - first);
            scorer.Score(rows.GetRows(first, count), scores.AsSpan(first * model.AnswerCount, count * model.AnswerCount));
        }

        return scores;
    }
}
