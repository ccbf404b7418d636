namespace FedActors.Learning.Trainers;

/// <summary>
/// Trains a subset of a dense model's tensors. The remaining tensors keep their values and are not included in the input or
/// output vectors.
/// </summary>
internal sealed class PartTrainer(ModelSpec spec, ModelPart part, ExampleSet examples, TrainingSecrets? secrets = null) : ITrainer
{
    private readonly ManagedTrainer _whole = new(spec, examples, secrets, part);

    public long Examples => _whole.Examples;

    public double LearningRateMax(LocalTraining local) => _whole.LearningRateMax(local);

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        var change = new float[spec.Shape.Dimension];
        if (task.Objective is { } objective)
        {
            task = task with { Objective = objective with { Anchor = objective.Anchor is { } anchor ? part.Join(anchor).Values.ToArray() : null, Correction = Spread(objective.Correction) } };
        }

        TrainingOutcome outcome = _whole.Train(task, part.Join(model).Values, change, cancellation);
        part.Take(change, update);
        return outcome;
    }

    private float[]? Spread(float[]? correction)
    {
        if (correction is null)
        {
            return null;
        }

        var whole = new float[spec.Shape.Dimension];
        part.Put(correction, whole);
        return whole;
    }
}

/// <summary>Evaluates a model of which only some tensors are trained, given a vector of just those tensors.</summary>
internal sealed class PartEvaluator(IEvaluator whole, ModelPart part) : IEvaluator
{
    public Evaluation Evaluate(ReadOnlyMemory<float> model) => whole.Evaluate(part.Join(model.Span).Memory);

    public ScoreCounts? Score(ReadOnlyMemory<float> model) => whole.Score(part.Join(model.Span).Memory);

    public (Evaluation Measured, ScoreCounts? Scores) EvaluateAndScore(ReadOnlyMemory<float> model) => whole.EvaluateAndScore(part.Join(model.Span).Memory);
}
