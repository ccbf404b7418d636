namespace FedActors.Learning.Predictions;

/// <summary>Gives a model the statistics of batch normalisation of unlabelled examples, of which it keeps a sample.</summary>
internal sealed class ModelAdaptation(Schema schema)
{
    private const int SkippedNamed = 20;

    private readonly List<float[]> _sample = [];
    private readonly SeededRandom _random = new(0, 0, 0, RandomPurpose.BatchOrder);

    /// <summary>The number of examples that have been added.</summary>
    public int Rows { get; private set; }

    /// <exception cref="MalformedInputException">The model has no batch normalisation.</exception>
    public static void RequireStatistics(WeightsFile model)
    {
        if (!model.Stored.Tensors.Any(tensor => ModelShape.IsRunningStatistic(tensor.Name)))
        {
            throw new MalformedInputException(model.Path, "this model has no batch normalisation, so there is nothing to adapt.");
        }
    }

    /// <summary>Returns a model's file with other statistics. No privacy guarantee covers those.</summary>
    /// <param name="measured">A vector that has the statistics.</param>
    public static TensorFile Assemble(WeightsFile model, ModelVector measured)
    {
        ModelCard card = ModelCard.Read(model.Notes, model.Path) with { NeedsSiteStatistics = false, Privacy = null };
        TensorFile statistics = new([.. TensorFile.Of(measured).Tensors.Where(each => ModelShape.IsRunningStatistic(each.Name))]);
        return ModelRest.Of(model).Join(statistics, card.ToNotes());
    }

    /// <summary>Adds an encoded example. All have the same chance to be in the sample.</summary>
    public void Add(ReadOnlySpan<float> features)
    {
        int place = _random.NextInt(++Rows);
        if (_sample.Count < RunningStatistics.Rows)
        {
            _sample.Insert(place, features.ToArray());
        }
        else if (place < _sample.Count)
        {
            _sample[place] = features.ToArray();
        }
    }

    /// <summary>Adds the usable examples that a predictor reads.</summary>
    /// <param name="open">Opens the examples for a network.</param>
    /// <returns>Warnings that name the others.</returns>
    public IReadOnlyList<string> AddAll(Func<NetworkScores, IPredictor> open)
    {
        // A predictor scores a whole block, with blanks for unusable examples, before it says which those are.
        Queue<float[]> pending = [];
        float[] Collect(ExampleSet block)
        {
            for (int row = 0; row < block.Count; row++)
            {
                pending.Enqueue(block.Features.Slice(row * block.FeatureCount, block.FeatureCount).ToArray());
            }

            return new float[block.Count * (schema.OutputCount + 1)];
        }

        IPredictor predictor = open(new NetworkScores(schema, Collect, mixesRows: false));
        List<string> warnings = [];
        foreach (Prediction example in predictor.Run())
        {
            float[] features = pending.Dequeue();
            if (example.Problem is null)
            {
                Add(features);
            }
            else if (warnings.Count < SkippedNamed)
            {
                string name = schema.Picture is null ? $"line {example.Line}" : example.Kept[0];
                warnings.Add($"{name} is skipped: {example.Problem}");
            }
        }

        long unnamed = predictor.Unscored - warnings.Count;
        return unnamed == 0 ? warnings : [.. warnings, $"{unnamed} more examples are skipped"];
    }

    /// <summary>Adapts a dense model, which needs no trainer process.</summary>
    /// <inheritdoc cref="Apply"/>
    public TensorFile ApplyDense(WeightsFile model, TrainedModel dense)
    {
        ModelShape shape = dense.Parameters.Shape;
        return Apply(
            model, dense.Parameters,
            (examples, values) => DenseStatistics.Measure(new ManagedTrainer(dense.Spec, examples), shape, values));
    }

    /// <exception cref="MalformedInputException">There are too few examples, or the statistics cannot be measured.</exception>
    public TensorFile Apply(WeightsFile model, ModelVector weights, StatisticsMeter measure)
    {
        if (Rows < RunningStatistics.RowsMin)
        {
            throw new MalformedInputException("the examples", RunningStatistics.DescribeShortage(Rows));
        }

        float[] features = [.. _sample.SelectMany(row => row)];
        (int rows, int width) = (_sample.Count, _sample[0].Length);
        ExampleSet examples = schema.Label.IsClass
            ? ExampleSet.Classification(features, width, new int[rows], schema.OutputCount)
            : ExampleSet.Regression(features, width, new float[rows], 1);
        float[] adapted = measure(examples, weights.Values.ToArray()) ?? throw new MalformedInputException(
            model.Path, "its statistics could not be measured. Check that the model can score the examples.");
        return Assemble(model, new ModelVector(weights.Shape, adapted));
    }
}
