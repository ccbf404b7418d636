namespace FedActors.Learning.Partitions;

/// <summary>Divides one set among centres. Implementations are pure: the same input, count and seed give the same partition.</summary>
public interface IPartitioner
{
    /// <summary>Says which examples each centre holds. Every example goes to exactly one centre and no centre is empty.</summary>
    /// <returns>For each centre the indices of its examples, ascending.</returns>
    /// <exception cref="Core.MalformedInputException">The set cannot be divided so; the message has the numbers and the fix.</exception>
    int[][] Partition(PartitionInput input, int centres, ulong seed);
}

/// <summary>What a partitioner may know of a set: how many examples, and where there are any, their labels and natural keys.</summary>
public sealed record PartitionInput
{
    public int Examples { get; }

    /// <summary>The class of every example, int32[Examples] in [0, Classes), or null for regression.</summary>
    public IReadOnlyList<int>? Labels { get; }

    public int Classes { get; }

    /// <summary>The natural key (hospital, user, writer) of every example, or null where the set has none.</summary>
    public IReadOnlyList<string>? Keys { get; }

    private PartitionInput(int examples, IReadOnlyList<int>? labels, int classes, IReadOnlyList<string>? keys)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(examples);
        if (keys is not null && keys.Count != examples)
        {
            throw new ArgumentException($"Every example needs a key: {examples} examples, {keys.Count} keys.", nameof(keys));
        }

        Examples = examples;
        Labels = labels;
        Classes = classes;
        Keys = keys;
    }

    public static PartitionInput Of(ExampleSet examples, IReadOnlyList<string>? keys = null) => examples.IsClassification
        ? Labelled(examples.Labels.ToArray(), examples.ClassCount, keys)
        : Unlabelled(examples.Count, keys);

    /// <summary>A set without labels, as for regression.</summary>
    public static PartitionInput Unlabelled(int examples, IReadOnlyList<string>? keys = null) => new(examples, null, 0, keys);

    /// <summary>A classified set.</summary>
    /// <param name="labels">One class per example, each in [0, <paramref name="classes"/>).</param>
    public static PartitionInput Labelled(IReadOnlyList<int> labels, int classes, IReadOnlyList<string>? keys = null)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(classes);
        for (int i = 0; i < labels.Count; i++)
        {
            if ((uint)labels[i] >= (uint)classes)
            {
                throw new ArgumentException($"Example {i} has label {labels[i]}; allowed are 0 to {classes - 1}.", nameof(labels));
            }
        }

        return new PartitionInput(labels.Count, labels, classes, keys);
    }
}
