namespace FedActors.Learning.Datasets;

/// <summary>Examples in memory: features as rows of float32, and either class labels or regression targets.</summary>
public sealed class ExampleSet
{
    private readonly float[] _features;
    private readonly int[] _labels;
    private readonly float[] _targets;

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
    public ReadOnlySpan<float> Features => _features;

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

    /// <summary>Returns the same examples, marked as images of the given shape.</summary>
    /// <exception cref="ArgumentException">The shape does not match the number of features.</exception>
    public ExampleSet WithPicture(PictureShape? shape) => shape is not null && shape.Length != FeatureCount
        ? throw new ArgumentException(
            $"Images of shape {shape} have {shape.Length} features; the examples have {FeatureCount}.", nameof(shape))
        : new(_features, FeatureCount, _labels, ClassCount, _targets, TargetCount, Count) { TargetMean = TargetMean, TargetDeviation = TargetDeviation, Picture = shape };

    /// <summary>Returns the same examples, marked as having targets that were scaled as (y - mean) / deviation.</summary>
    public ExampleSet WithTargetScale(double mean, double deviation) =>
        new(_features, FeatureCount, _labels, ClassCount, _targets, TargetCount, Count) { TargetMean = mean, TargetDeviation = deviation };

    public ExampleSet Subset(ReadOnlySpan<int> indices)
    {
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
        return Classification(kept._features, FeatureCount, [.. chosen.Select(i => Array.IndexOf(classes, _labels[i]))], classes.Length).WithPicture(Picture);
    }

    /// <summary>
    /// Returns the examples with flipped labels: with C classes, class y becomes C - 1 - y. Regression targets are negated. The
    /// feature array is shared, not copied.
    /// </summary>
    public ExampleSet Mislabelled() => new(
        _features, FeatureCount, [.. _labels.Select(label => ClassCount - 1 - label)], ClassCount, [.. _targets.Select(target => -target)], TargetCount, Count)
    {
        TargetMean = TargetMean, TargetDeviation = TargetDeviation, Picture = Picture,
    };

    /// <summary>Returns a row's features as the run's first schema encoded them, which identifies it across a growth.</summary>
    internal ReadOnlySpan<float> EncodeAsAtFirst(int row)
    {
        ReadOnlySpan<float> features = Features.Slice(row * FeatureCount, FeatureCount);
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
