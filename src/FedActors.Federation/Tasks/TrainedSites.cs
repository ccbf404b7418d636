namespace FedActors.Federation.Tasks;

internal interface ISiteTrainers
{
    long ExamplesOf(ClientId client);

    /// <summary>How many of them are of each class; null where there are no classes.</summary>
    IReadOnlyList<long>? ExamplesPerClassOf(ClientId client);

    /// <summary>The centre's trainer; safe for many threads.</summary>
    ITrainer TrainerOf(ClientId client);

    /// <summary>Measures models on the examples that the centre keeps for testing; null where it keeps none. On one thread, made anew each time.</summary>
    IEvaluator? EvaluatorOf(ClientId client);

    /// <summary>Measures models on the examples that the centre trains on; null where it holds none. On one thread, made anew each time.</summary>
    IEvaluator? FitOf(ClientId client);

    /// <summary>A trainer of the same centre whose examples have wrong answers.</summary>
    ITrainer MisledTrainerOf(ClientId client);
}

/// <param name="kept">What each keeps for testing; sets may be empty.</param>
/// <param name="part">What is trained of the model; null for all.</param>
internal sealed class TrainedSites(ModelSpec spec, IReadOnlyList<ExampleSet> examples, IReadOnlyList<ExampleSet> kept, TrainingSecrets? secrets, ModelPart? part) : ISiteTrainers
{
    private readonly ITrainer?[] _trainers = new ITrainer?[examples.Count];

    public long ExamplesOf(ClientId client) => examples[IndexOf(client)].Count;

    public IReadOnlyList<long>? ExamplesPerClassOf(ClientId client)
    {
        ExampleSet own = examples[IndexOf(client)];
        if (!own.IsClassification)
        {
            return null;
        }

        var counts = new long[own.ClassCount];
        foreach (int label in own.Labels)
        {
            counts[label]++;
        }

        return counts;
    }

    public ITrainer TrainerOf(ClientId client)
    {
        ref ITrainer? trainer = ref _trainers[IndexOf(client)];
        if (Volatile.Read(ref trainer) is { } made)
        {
            return made;
        }

        // Two threads may make one each; the first to put its own down wins, and both see that one.
        Interlocked.CompareExchange(ref trainer, TrainerOn(examples[client.Value]), null);
        return trainer!;
    }

    public IEvaluator? EvaluatorOf(ClientId client) => On(kept[IndexOf(client)]);

    public IEvaluator? FitOf(ClientId client) => On(examples[IndexOf(client)]);

    public ITrainer MisledTrainerOf(ClientId client) => TrainerOn(examples[IndexOf(client)].Mislabelled());

    public static ModelPartEvaluator? EvaluatorOn(ModelSpec spec, ModelPart? part, ExampleSet set, int threadsMax)
    {
        if (set.Count == 0)
        {
            return null;
        }

        var whole = new ManagedEvaluator(spec, set, threadsMax);
        return part is null ? new ModelPartEvaluator(whole, spec.Shape.Dimension) : new ModelPartEvaluator(new PartEvaluator(whole, part), part.Shape.Dimension);
    }

    private ModelPartEvaluator? On(ExampleSet set) => EvaluatorOn(spec, part, set, threadsMax: 1);

    private ITrainer TrainerOn(ExampleSet set) => part is null ? new ManagedTrainer(spec, set, secrets) : new PartTrainer(spec, part, set, secrets);

    private int IndexOf(ClientId client) => (uint)client.Value < (uint)examples.Count
        ? client.Value
        : throw new ArgumentOutOfRangeException(
            nameof(client), client.Value, $"There is no {client}: centres are numbered from 0 to {examples.Count - 1}.");
}

/// <summary>Measures the model in a vector that has more than it, because a strategy shares something beside.</summary>
internal sealed class ModelPartEvaluator(IEvaluator evaluator, int length) : IEvaluator
{
    public Evaluation Evaluate(ReadOnlyMemory<float> model) => evaluator.Evaluate(model[..length]);

    public ScoreCounts? Score(ReadOnlyMemory<float> model) => evaluator.Score(model[..length]);

    public (Evaluation Measured, ScoreCounts? Scores) EvaluateAndScore(ReadOnlyMemory<float> model) => evaluator.EvaluateAndScore(model[..length]);
}
