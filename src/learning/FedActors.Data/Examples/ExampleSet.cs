namespace FedActors.Learning.Datasets;

/// <summary>Examples with features as rows of float32, and either class labels or regression targets.</summary>
/// <remarks>The images of a large folder stay in their files, and are read as needed.</remarks>
internal sealed class ExampleSet
{
    private readonly float[] _features;
    private readonly int[] _labels;
    private readonly float[] _targets;
    private float[]? _loaded;

    private ExampleSet(float[] features, int featureCount, int[] labels, int classCount, float[] targets, int targetCount, int count)
    {
        _features = features;
        _labels = labels;
        _targets = targets;
        FeatureCount = featureCount;
        ClassCount = classCount;
        TargetCount = targetCount;
        Count = count;
    }

    public int Count { get; }

    public int FeatureCount { get; }

    public int ClassCount { get; }

    public int TargetCount { get; }

    /// <summary>
    /// The mean that was subtracted from the targets before they were divided by <see cref="TargetDeviation"/>.
    /// </summary>
    public double TargetMean { get; private init; }

    /// <summary>
    /// The factor by which the targets were divided when they were scaled. Losses are reported in the original units.
    /// </summary>
    public double TargetDeviation { get; private init; } = 1;

    /// <summary>The image shape of each example's features; null if the examples are not images.</summary>
    public PictureShape? Picture { get; private init; }

    /// <summary>If the run's schema has grown, each feature's index in the first schema. Copies of the set lack it.</summary>
    internal int[]? FirstFeatures { get; set; }

    /// <summary>Whether examples carry class labels rather than regression targets.</summary>
    public bool IsClassification => ClassCount > 0;

    /// <summary>Row-major float32[Count x FeatureCount].</summary>
    /// <remarks>If the examples are in files, this reads all of them into memory.</remarks>
    public ReadOnlySpan<float> Features => Stored is null ? _features : _loaded ??= LoadAll();

    /// <summary>Null if the features are in memory.</summary>
    internal StoredExample[]? Stored { get; private init; }

    /// <summary>The class of each example, in [0, ClassCount); empty for regression.</summary>
    public ReadOnlySpan<int> Labels => _labels;

    /// <summary>Row-major float32[Count x TargetCount]; empty for classification.</summary>
    public ReadOnlySpan<float> Targets => _targets;

    /// <summary>Creates a set of labelled examples, taking ownership of the arrays.</summary>
    /// <exception cref="ArgumentException">The lengths are inconsistent, or a label is outside [0, classCount).</exception>
    public static ExampleSet Classification(float[] features, int featureCount, int[] labels, int classCount)
    {
        ThrowIfLengthsDiffer(features.Length, featureCount, labels.Length);
        foreach (int label in labels)
        {
            if ((uint)label >= (uint)classCount)
            {
                throw new ArgumentException($"A label is {label}; with {classCount} classes, labels must be from 0 to "
                    + $"{classCount - 1}.", nameof(labels));
            }
        }

        return new ExampleSet(features, featureCount, labels, classCount, [], 0, labels.Length);
    }

    /// <summary>Creates a set of examples with regression targets, taking ownership of the arrays.</summary>
    /// <exception cref="ArgumentException">The lengths are inconsistent.</exception>
    public static ExampleSet Regression(float[] features, int featureCount, float[] targets, int targetCount)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(targetCount);
        ThrowIfLengthsDiffer(features.Length, featureCount, targets.Length / targetCount);
        return new ExampleSet(features, featureCount, [], 0, targets, targetCount, targets.Length / targetCount);
    }

    /// <summary>Creates a set of labelled images that stay in their files.</summary>
    internal static ExampleSet InFiles(StoredExample[] images, PictureShape shape, int[] labels, int classCount) =>
        new([], shape.Length, labels, classCount, [], 0, labels.Length) { Stored = images, Picture = shape };

    /// <summary>Returns the same examples, marked as images of the given shape.</summary>
    /// <exception cref="ArgumentException">The shape does not match the number of features.</exception>
    public ExampleSet WithPicture(PictureShape? shape) => shape is not null && shape.Length != FeatureCount
        ? throw new ArgumentException(
            $"Images of shape {shape} have {shape.Length} features; the examples have {FeatureCount}.", nameof(shape))
        : new(_features, FeatureCount, _labels, ClassCount, _targets, TargetCount, Count)
        {
            TargetMean = TargetMean, TargetDeviation = TargetDeviation, Picture = shape, Stored = Stored,
        };

    /// <summary>Returns the same examples, marked as having targets that were scaled as (y - mean) / deviation.</summary>
    public ExampleSet WithTargetScale(double mean, double deviation) =>
        new(_features, FeatureCount, _labels, ClassCount, _targets, TargetCount, Count)
        {
            TargetMean = mean, TargetDeviation = deviation, Stored = Stored,
        };

    public ExampleSet Subset(ReadOnlySpan<int> indices)
    {
        if (Stored is { } stored)
        {
            int[] rows = indices.ToArray();
            return InFiles([.. rows.Select(row => stored[row])], Picture!, [.. rows.Select(row => _labels[row])], ClassCount);
        }

        var features = new float[(long)indices.Length * FeatureCount];
        var labels = new int[IsClassification ? indices.Length : 0];
        var targets = new float[indices.Length * TargetCount];
        for (int row = 0; row < indices.Length; row++)
        {
            int source = indices[row];
            _features.AsSpan(source * FeatureCount, FeatureCount).CopyTo(features.AsSpan(row * FeatureCount));
            if (IsClassification)
            {
                labels[row] = _labels[source];
            }
            else
            {
                _targets.AsSpan(source * TargetCount, TargetCount).CopyTo(targets.AsSpan(row * TargetCount));
            }
        }

        return new ExampleSet(features, FeatureCount, labels, ClassCount, targets, TargetCount, indices.Length) { TargetMean = TargetMean, TargetDeviation = TargetDeviation, Picture = Picture };
    }

    /// <summary>Copies the examples of the given classes, and renumbers the classes in the order given.</summary>
    public ExampleSet OfClasses(int[] classes)
    {
        int[] chosen = [.. Enumerable.Range(0, Count).Where(i => classes.Contains(_labels[i]))];
        ExampleSet kept = Subset(chosen);
        int[] labels = [.. chosen.Select(i => Array.IndexOf(classes, _labels[i]))];
        return new(kept._features, FeatureCount, labels, classes.Length, [], 0, labels.Length)
        {
            Picture = Picture, Stored = kept.Stored,
        };
    }

    /// <summary>
    /// Returns the examples with flipped labels: with C classes, class y becomes C - 1 - y. Regression targets are negated. The
    /// feature array is shared, not copied.
    /// </summary>
    public ExampleSet Mislabelled() => new(
        _features, FeatureCount, [.. _labels.Select(label => ClassCount - 1 - label)], ClassCount, [.. _targets.Select(target => -target)], TargetCount, Count)
    {
        TargetMean = TargetMean, TargetDeviation = TargetDeviation, Picture = Picture, Stored = Stored,
    };

    /// <summary>Returns the features of consecutive rows. Only examples in files are copied.</summary>
    /// <inheritdoc cref="StoredExample.Read"/>
    internal ReadOnlySpan<float> GetRows(int first, int count)
    {
        if (Stored is null)
        {
            return _features.AsSpan(first * FeatureCount, count * FeatureCount);
        }

        var features = new float[count * FeatureCount];
        ReadRows([.. Enumerable.Range(first, count)], features);
        return features;
    }

    /// <summary>Copies the features of some rows. The number of threads does not affect the result.</summary>
    /// <inheritdoc cref="StoredExample.Read"/>
    internal unsafe void ReadRows(ReadOnlySpan<int> rows, Span<float> features)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(features.Length, (long)rows.Length * FeatureCount);
        int[] wanted = rows.ToArray();
        fixed (float* start = features)
        {
            float* first = start;
            new PoolRangeRunner(Stored is [var any, ..] ? any.Store.ThreadsMax : 1).Run(
                wanted.Length, at => ReadRow(wanted[at], new Span<float>(first + (at * FeatureCount), FeatureCount)));
        }
    }

    /// <inheritdoc cref="StoredExample.Read"/>
    internal void ReadRow(int row, Span<float> features)
    {
        if (Stored is null)
        {
            _features.AsSpan(row * FeatureCount, FeatureCount).CopyTo(features);
        }
        else
        {
            Stored[row].Read(features);
        }
    }

    /// <summary>Returns each row's class, or its target in the label's units.</summary>
    internal double[] ListOutcomes() => [.. Enumerable.Range(0, Count)
        .Select(row => IsClassification ? Labels[row] : (Targets[row] * TargetDeviation) + TargetMean)];

    internal ulong HashRow(int row) => Stored?[row].Hashes.Features ?? ExampleHashes.Compute(GetRows(row, 1));

    internal ulong HashRow(int row, double outcome) =>
        Stored?[row].Hashes.WithOutcome ?? ExampleHashes.Compute(EncodeAsAtFirst(row), outcome);

    /// <summary>Returns a row's features as the run's first schema encoded them, which identifies it across a growth.</summary>
    internal ReadOnlySpan<float> EncodeAsAtFirst(int row)
    {
        ReadOnlySpan<float> features = GetRows(row, 1);
        if (FirstFeatures is not { } places)
        {
            return features;
        }

        var first = new float[places.Max() + 1];
        for (int i = 0; i < features.Length; i++)
        {
            first[places[i]] = first[places[i]] == 0 ? features[i] : first[places[i]];
        }

        return first;
    }

    private float[] LoadAll()
    {
        long length = (long)Count * FeatureCount;
        if (length > Array.MaxLength)
        {
            throw new MalformedInputException("data.pictures.size", "this trainer needs all images in memory, but images of "
                + $"shape {Picture} then take more than 8 GB. Use a smaller size.");
        }

        var features = new float[length];
        ReadRows([.. Enumerable.Range(0, Count)], features);
        return features;
    }

    private static void ThrowIfLengthsDiffer(int featureLength, int featureCount, int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(featureCount);
        if (featureLength != (long)count * featureCount)
        {
            throw new ArgumentException($"{count} examples of {featureCount} features need {(long)count * featureCount} values; "
                + $"{featureLength} values were given.");
        }
    }
}
