namespace FedActors.Learning.Trainers;

/// <summary>
/// Trains dense models with SGD or Adam on the calling thread, in float32. The same task, model and examples give bit-identical
/// results. Instances are thread-safe.
/// </summary>
/// <remarks>
/// Implements ClientUpdate from algorithm 1 of B. McMahan et al., "Communication-efficient learning of deep networks from
/// decentralized data", AISTATS 2017, and FedSGD if only a gradient is requested. The examples are reshuffled before every
/// epoch. The last, smaller batch of an epoch is used, with the mean gradient over its own examples. With
/// <see cref="LocalTraining.ExamplePrivacy"/>, it uses DP-SGD instead; see <see cref="TrainingSecrets"/>.
/// </remarks>
internal sealed class ManagedTrainer : ITrainer
{
    private readonly NetworkPlan _plan;
    private readonly ExampleSet _examples;
    private readonly TrainingSecrets? _secrets;
    private readonly bool _isLinearInNumbers;
    private StepOfBatch? _step;

    /// <param name="secrets">The randomness for tasks with example-level privacy. If null, such tasks are refused.</param>
    /// <exception cref="ArgumentException">The examples do not fit the model.</exception>
    public ManagedTrainer(ModelSpec spec, ExampleSet examples, TrainingSecrets? secrets = null)
        : this(spec, examples, secrets, null)
    {
    }

    internal ManagedTrainer(ModelSpec spec, ExampleSet examples, TrainingSecrets? secrets, ModelPart? part)
    {
        _secrets = secrets;
        spec.ThrowIfDoesNotFit(examples);
        _plan = new NetworkPlan(spec, part);
        _isLinearInNumbers = spec is { Loss: Loss.MeanSquaredError, Sizes.Count: 2 };
        _examples = examples;
    }

    /// <summary>
    /// Returns null if the training settings can be applied to the examples; otherwise, the reason why they cannot, without a
    /// final full stop.
    /// </summary>
    public static string? FlawOf(LocalTraining local, ExampleSet examples) => local.ClassWeights is { } weights ? ClassWeighting.FlawOf(weights, examples, local) : null;

    public long Examples => _examples.Count;

    public double LearningRateMax(LocalTraining local) =>
        _isLinearInNumbers && _examples.Count > 0 && local is { Optimizer: LocalOptimizer.Sgd, GradientOnly: false, ExamplePrivacy: null }
            ? StepFor(local.BatchSize == 0 ? _examples.Count : Math.Min(local.BatchSize, _examples.Count)) : double.PositiveInfinity;

    /// <exception cref="ArgumentException">
    /// A vector's length differs from the model's, or a hyperparameter is out of range.
    /// </exception>
    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        ThrowIfLengthDiffers(model.Length, nameof(model));
        ThrowIfLengthDiffers(update.Length, nameof(update));
        ThrowIfOutOfRange(task.Local);
        if (_examples.Count == 0)
        {
            return new TrainingOutcome.Failed(
                $"Training of {task.Client} in round {task.Round} cannot start: the site has no examples. Add data at the site, "
                + "or exclude it from the cohort.");
        }

        if (FlawOf(task.Local, _examples) is { } flaw)
        {
            return new TrainingOutcome.Failed($"Training of {task.Client} in round {task.Round} cannot start: {flaw}.");
        }

        if (task.Objective is { } objective)
        {
            ThrowIfOutOfRange(objective, task.Local);
        }

        if (task.Local.ExamplePrivacy is not null)
        {
            return TrainPrivately(task, model, update, cancellation);
        }

        using var run = new LocalRun(_plan, _examples, task);
        return Evaluations.InUnitsOf(_examples, run.Run(model, update, cancellation));
    }

    /// <summary>
    /// Returns the largest stable learning rate for a batch size. A run uses one batch size, so only one result is cached.
    /// Concurrent calls are harmless, because they compute the same value.
    /// </summary>
    private double StepFor(int batch)
    {
        StepOfBatch? known = _step;
        if (known?.Batch != batch)
        {
            _step = known = new StepOfBatch(batch, StableStep.Of(_examples, batch));
        }

        return known.LearningRate;
    }

    private TrainingOutcome TrainPrivately(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        if (_secrets is not { } secrets)
        {
            return new TrainingOutcome.Failed(
                $"Training of {task.Client} in round {task.Round} cannot start: the task requires example privacy, but this "
                + "trainer has no secure random number generator for the noise.");
        }

        if (task.Objective is not null)
        {
            return new TrainingOutcome.Failed(
                $"Training of {task.Client} in round {task.Round} cannot start: the strategy adds a term to the loss, which is "
                + "not supported with example privacy.");
        }

        using var run = new PrivateRun(_plan, _examples, task, secrets.Of(task), secrets.ReleasesMetrics);
        return Evaluations.InUnitsOf(_examples, run.Run(model, update, cancellation));
    }

    private static void ThrowIfOutOfRange(LocalTraining local)
    {
        if (local.ExamplePrivacy is { } privacy)
        {
            ThrowUnless(privacy.ClipNorm is >= 1e-20 and <= 1e20, "ClipNorm", privacy.ClipNorm, "from 1e-20 to 1e20");
            ThrowUnless(privacy.NoiseMultiplier is >= 0 and <= 1e6, "NoiseMultiplier", privacy.NoiseMultiplier, "from 0 to 1e6");
            ThrowUnless(privacy.RestartEpochs >= 0, "RestartEpochs", privacy.RestartEpochs, "0 or more");
        }

        ArgumentOutOfRangeException.ThrowIfLessThan(local.Epochs, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(local.BatchSize);
        ArgumentOutOfRangeException.ThrowIfNegative(local.StepsMax);
        ThrowUnless(local.LearningRate > 0 && double.IsFinite(local.LearningRate), "LearningRate", local.LearningRate, "positive and finite");
        ThrowUnless(local.Momentum is >= 0 and < 1, "Momentum", local.Momentum, "in [0, 1)");
        ThrowUnless(local.WeightDecay >= 0 && double.IsFinite(local.WeightDecay), "WeightDecay", local.WeightDecay, "zero or more and finite");
        if (local.Optimizer == LocalOptimizer.Adam)
        {
            ThrowUnless(local.Momentum == 0, "Momentum", local.Momentum, "0 with Adam, which uses AdamBeta1 instead");
            ThrowUnless(local.AdamBeta1 is >= 0 and < 1, "AdamBeta1", local.AdamBeta1, "in [0, 1)");
            ThrowUnless(local.AdamBeta2 is >= 0 and < 1, "AdamBeta2", local.AdamBeta2, "in [0, 1)");
            ThrowUnless(local.AdamEpsilon >= float.Epsilon, "AdamEpsilon", local.AdamEpsilon, "positive as a float32");
        }
    }

    private void ThrowIfOutOfRange(LocalObjective objective, LocalTraining local)
    {
        ThrowUnless(objective.Proximal >= 0 && double.IsFinite(objective.Proximal), "Proximal", objective.Proximal, "zero or more and finite");
        ThrowIfLengthDiffers(objective.Anchor?.Length ?? _plan.Spec.Shape.Dimension, nameof(objective.Anchor));
        ThrowIfLengthDiffers(objective.Correction?.Length ?? _plan.Spec.Shape.Dimension, nameof(objective.Correction));
        if (local.GradientOnly)
        {
            throw new ArgumentException("A gradient-only task cannot have an additional loss term.", nameof(objective));
        }
    }

    private static void ThrowUnless(bool holds, string name, double found, string allowed)
    {
        if (!holds)
        {
            throw new ArgumentException($"{name} is {found}; it must be {allowed}.", name);
        }
    }

    private void ThrowIfLengthDiffers(int length, string name)
    {
        int dimension = _plan.Spec.Shape.Dimension;
        if (length != dimension)
        {
            throw new ArgumentException($"The model has {dimension} parameters; the vector has {length}.", name);
        }
    }

    private sealed record StepOfBatch(int Batch, double LearningRate);
}
