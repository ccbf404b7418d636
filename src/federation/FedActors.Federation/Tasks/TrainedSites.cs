namespace FedActors.Federation.Tasks;

internal interface ISiteTrainers
{
    long ExamplesOf(ClientId client);

    /// <summary>Returns the site's example count per class, or null if there are no classes.</summary>
    IReadOnlyList<long>? ExamplesPerClassOf(ClientId client);

    /// <summary>Returns the site's trainer. Thread-safe.</summary>
    ITrainer TrainerOf(ClientId client);

    /// <summary>
    /// Creates a single-threaded evaluator for the site's held-out examples, or returns null if the site has no such examples.
    /// </summary>
    IEvaluator? EvaluatorOf(ClientId client);

    /// <summary>
    /// Creates a single-threaded evaluator for the site's training examples, or returns null if the site has no such examples.
    /// </summary>
    IEvaluator? FitOf(ClientId client);

    /// <summary>Returns a trainer that uses the site's examples with deliberately wrong labels.</summary>
    ITrainer MisledTrainerOf(ClientId client);

    /// <summary>Creates a trainer for the examples of all sites together; null if they cannot be pooled.</summary>
    ITrainer? CreatePooledTrainer() => null;
}

/// <param name="kept">Each site's held-out examples. A set may be empty.</param>
/// <param name="part">The trained part of the model; null for the whole model.</param>
internal sealed class TrainedSites(ModelSpec spec, IReadOnlyList<ExampleSet> examples, IReadOnlyList<ExampleSet> kept, TrainingSecrets? secrets, ModelPart? part) : ISiteTrainers
{
    private readonly ITrainer?[] _trainers = new ITrainer?[examples.Count];

    /// <inheritdoc cref="SiteExamples.Groups"/>
    public IReadOnlyList<int[]>? Groups { get; init; }

    public bool IsInTimeOrder { get; init; }

    public long ExamplesOf(ClientId client) => DrawnSets.CountExamples(examples, IndexOf(client));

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

        // Two threads may each create a trainer. Both then use whichever trainer was stored first.
        Interlocked.CompareExchange(ref trainer, CreateTrainer(examples[client.Value], Groups?[client.Value]), null);
        return trainer!;
    }

    public ITrainer CreatePooledTrainer()
    {
        (ExampleSet rows, int[]? groups) = PooledSite.PoolRows(examples, Groups, IsInTimeOrder);
        return CreateTrainer(rows, groups);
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

    private AutomaticTrainer CreateTrainer(ExampleSet rows, int[]? groups)
    {
        ModelShape shape = part?.Shape ?? spec.Shape;
        return new AutomaticTrainer(
            shape, rows, groups, IsInTimeOrder, TrainerOn, set => On(set)!,
            (set, model) => DenseStatistics.Measure(TrainerOn(set), shape, model));
    }

    private ModelPartEvaluator? On(ExampleSet set) => EvaluatorOn(spec, part, set, threadsMax: 1);

    private ITrainer TrainerOn(ExampleSet set) => part is null ? new ManagedTrainer(spec, set, secrets) : new PartTrainer(spec, part, set, secrets);

    private int IndexOf(ClientId client) => (uint)client.Value < (uint)examples.Count
        ? client.Value
        : throw new ArgumentOutOfRangeException(
            nameof(client), client.Value, $"{client} does not exist: sites are numbered from 0 to {examples.Count - 1}.");
}

/// <summary>Evaluates a vector that holds a model followed by a strategy's shared data. The shared data is ignored.</summary>
internal sealed class ModelPartEvaluator(IEvaluator evaluator, int length) : IEvaluator
{
    public Evaluation Evaluate(ReadOnlyMemory<float> model) => evaluator.Evaluate(model[..length]);

    public ScoreCounts? Score(ReadOnlyMemory<float> model) => evaluator.Score(model[..length]);

    public (Evaluation Measured, ScoreCounts? Scores) EvaluateAndScore(ReadOnlyMemory<float> model) => evaluator.EvaluateAndScore(model[..length]);
}
