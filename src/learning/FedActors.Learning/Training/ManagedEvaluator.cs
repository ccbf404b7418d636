namespace FedActors.Learning.Training;

/// <summary>
/// Evaluates a dense model on examples in memory. Losses are summed in float64 within blocks of 256 examples, and the blocks
/// are summed in order, so the result does not depend on the number of threads.
/// </summary>
internal sealed unsafe class ManagedEvaluator : IEvaluator
{
    private const int BlockRows = 256;

    private readonly NetworkPlan _plan;
    private readonly ExampleSet _examples;
    private readonly int _threadsMax;

    /// <param name="threadsMax">The maximum number of threads, including the caller's; 0 uses one per processor.</param>
    /// <exception cref="ArgumentException">The examples do not fit the model, or there are none.</exception>
    public ManagedEvaluator(ModelSpec spec, ExampleSet examples, int threadsMax = 0)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(threadsMax);
        spec.ThrowIfDoesNotFit(examples);
        if (examples.Count == 0)
        {
            throw new ArgumentException("At least one example is needed for evaluation.", nameof(examples));
        }

        _plan = new NetworkPlan(spec);
        _examples = examples;
        _threadsMax = threadsMax == 0 ? Environment.ProcessorCount : threadsMax;
    }

    /// <exception cref="ArgumentException">The vector's length differs from the model's.</exception>
    public Evaluation Evaluate(ReadOnlyMemory<float> model)
    {
        var tallies = new LossTally[BlockCount];
        Run(model, BlockCount, (work, block) => ForwardOn(work, block, (forward, rows, targets) => tallies[block] = forward.Measure(rows, targets, null, 0)));
        var total = default(LossTally);
        foreach (LossTally tally in tallies)
        {
            total += tally;
        }

        return Evaluations.InUnitsOf(_examples, Evaluations.Of(_plan.Spec.Loss, _examples.Count, total));
    }

    /// <exception cref="ArgumentException">The vector's length differs from the model's.</exception>
    public ScoreCounts? Score(ReadOnlyMemory<float> model)
    {
        // The prediction counts are exact, so the result does not depend on how examples are divided among threads. One set of
        // counts per thread is therefore enough.
        var parts = new ScoreCounts?[Math.Min(_threadsMax, BlockCount)];
        Run(model, parts.Length, (work, part) =>
        {
            ScoreCounts? counts = Scores.Begin(_examples);
            for (int block = part; block < BlockCount && counts is not null; block += parts.Length)
            {
                ForwardOn(work, block, (forward, rows, targets) => counts = forward.Score(_examples, rows, targets, counts!) ? counts : null);
            }

            parts[part] = counts;
        });
        if (parts.Contains(null))
        {
            return null;
        }

        foreach (ScoreCounts? other in parts.Skip(1))
        {
            parts[0]!.Include(other!);
        }

        return parts[0];
    }

    private int BlockCount => (_examples.Count + BlockRows - 1) / BlockRows;

    private void Run(ReadOnlyMemory<float> model, int count, PackedWork work)
    {
        if (model.Length != _plan.Spec.Shape.Dimension)
        {
            throw new ArgumentException(
                $"The model has {_plan.Spec.Shape.Dimension} parameters; the vector has {model.Length}.", nameof(model));
        }

        using var scratch = new Scratch(Scratch.Rounded(_plan.CopyLength));
        float* packed = scratch.Take(_plan.CopyLength);
        fixed (float* start = model.Span)
        {
            _plan.Pack(start, packed);
        }

        new PoolRangeRunner(_threadsMax).Run(count, i => work(packed, i));
    }

    private void ForwardOn(float* work, int block, Action<ForwardPass, int, OutputTargets> measure)
    {
        int start = block * BlockRows, rows = Math.Min(BlockRows, _examples.Count - start);
        using var scratch = new Scratch(ForwardPass.ScratchLength(_plan, BlockRows));
        var forward = new ForwardPass(_plan, scratch, BlockRows);
        fixed (float* features = _examples.GetRows(start, rows))
        fixed (int* labels = _examples.Labels)
        fixed (float* values = _examples.Targets)
        {
            OutputTargets targets = default;
            targets.Labels = labels == null ? null : labels + start;
            targets.Values = values == null ? null : values + ((nint)start * _examples.TargetCount);
            forward.Run(work, features, _examples.FeatureCount, rows);
            measure(forward, rows, targets);
        }
    }

    private delegate void PackedWork(float* work, int index);
}

/// <summary>Converts sums over examples into an evaluation result.</summary>
internal static class Evaluations
{
    public static Evaluation Of(Loss loss, long examples, LossTally tally) =>
        new(examples, tally.LossSum / examples, loss == Loss.MeanSquaredError ? null : (double)tally.Correct / examples);

    /// <summary>
    /// Converts the loss to the targets' original units. A squared error is multiplied by the square of the targets' scale
    /// factor.
    /// </summary>
    public static Evaluation InUnitsOf(ExampleSet examples, Evaluation measured) => measured with { Loss = measured.Loss * UnitOf(examples) };

    /// <inheritdoc cref="InUnitsOf(ExampleSet, Evaluation)"/>
    public static TrainingOutcome InUnitsOf(ExampleSet examples, TrainingOutcome outcome) => examples.TargetDeviation != 1 && outcome is TrainingOutcome.Trained trained
        ? trained with
        {
            TrainLoss = trained.TrainLoss * UnitOf(examples), LossUnit = UnitOf(examples),
            GlobalModel = trained.GlobalModel is { } received ? InUnitsOf(examples, received) : null,
        }
        : outcome;

    private static double UnitOf(ExampleSet examples) => examples.TargetDeviation * examples.TargetDeviation;
}
