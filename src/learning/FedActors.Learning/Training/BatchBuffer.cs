namespace FedActors.Learning.Training;

/// <summary>Holds the order in which a site's examples are visited in an epoch, and a copy of the current batch.</summary>
internal sealed unsafe class BatchBuffer
{
    private const int BlocksMin = 4096;

    private readonly ExampleSet _examples;
    private readonly SeededRandom _random;
    private readonly int* _order;
    private readonly float* _features;
    private readonly OutputTargets _targets;

    public BatchBuffer(ExampleSet examples, TrainingTask task, Scratch scratch, int rowsMax)
    {
        _examples = examples;
        // A non-zero task.Draw requests a different shuffle. With 0, the random seed is unchanged, so ordinary training keeps
        // its batch order.
        _random = new SeededRandom(task.RunSeed + ((ulong)task.Draw << 32), task.Round.Value, task.Client.Value, RandomPurpose.BatchOrder);
        FeatureStride = PanelLayout.RowStride(examples.FeatureCount);
        _features = scratch.Take((long)rowsMax * FeatureStride);
        _order = (int*)scratch.Take(examples.Count);
        _targets.Labels = (int*)scratch.Take(rowsMax);
        _targets.Values = scratch.Take((long)rowsMax * examples.TargetCount);
        if (task.Local.ClassWeights is { } weights)
        {
            _targets.ClassWeights = scratch.Take(examples.ClassCount);
            ClassWeighting.Of(weights, examples, task.Local).CopyTo(new Span<float>(_targets.ClassWeights, examples.ClassCount));
        }

        for (int i = 0; i < examples.Count; i++)
        {
            _order[i] = i;
        }
    }

    public float* Features => _features;

    public int FeatureStride { get; }

    public OutputTargets Targets => _targets;

    public static long ScratchLength(ExampleSet examples, int rowsMax) =>
        Scratch.Rounded((long)rowsMax * PanelLayout.RowStride(examples.FeatureCount))
        + Scratch.Rounded(examples.Count)
        + Scratch.Rounded(rowsMax)
        + Scratch.Rounded((long)rowsMax * examples.TargetCount)
        + Scratch.Rounded(examples.ClassCount);

    /// <summary>Shuffles the examples for the next epoch.</summary>
    public void Shuffle() => _random.Shuffle(Order);

    /// <summary>
    /// Shuffles blocks of neighbouring examples, which are much quicker to load than scattered ones. This suits a sum over all
    /// examples, where the order matters only if the task is cut short. Sites with few examples shuffle them one by one.
    /// </summary>
    public void ShuffleBlocks()
    {
        int size = Math.Max(1, _examples.Count / BlocksMin), place = 0;
        int[] blocks = [.. Enumerable.Range(0, (_examples.Count + size - 1) / size)];
        _random.Shuffle<int>(blocks);
        foreach (int block in blocks)
        {
            int end = (int)Math.Min(_examples.Count, (block + 1L) * size);
            for (int example = block * size; example < end; example++)
            {
                _order[place++] = example;
            }
        }
    }

    /// <summary>
    /// The indices of all examples, in the order in which they are loaded into batches. A sampler writes the indices that it
    /// selects to the start of this span.
    /// </summary>
    public Span<int> Order => new(_order, _examples.Count);

    /// <summary>Copies a range of the examples, in the current epoch's order, into the batch buffer.</summary>
    public void Load(int start, int rows)
    {
        int features = _examples.FeatureCount, targets = _examples.TargetCount;
        for (int row = 0; row < rows; row++)
        {
            int example = _order[start + row];
            _examples.ReadRow(example, new Span<float>(_features + ((nint)row * FeatureStride), features));
            if (_examples.IsClassification)
            {
                _targets.Labels[row] = _examples.Labels[example];
            }
            else
            {
                _examples.Targets.Slice(example * targets, targets).CopyTo(new Span<float>(_targets.Values + ((nint)row * targets), targets));
            }
        }
    }
}
