namespace FedActors.Learning.Partitions;

/// <summary>
/// Partitions one data set among sites. Implementations are pure: the same input, site count and random seed give the same
/// partition.
/// </summary>
internal interface IPartitioner
{
    /// <summary>Assigns the examples to sites. Every example goes to exactly one site, and no site is empty.</summary>
    /// <returns>The indices of each site's examples, in ascending order.</returns>
    /// <exception cref="Core.MalformedInputException">
    /// The data set cannot be partitioned as requested. The message gives the relevant counts and the fix.
    /// </exception>
    int[][] Partition(PartitionInput input, int centres, ulong seed);
}

/// <summary>The input of a partitioner: the number of examples and, if available, their labels and natural keys.</summary>
internal sealed record PartitionInput
{
    public int Examples { get; }

    /// <summary>The class of every example, int32[Examples] in [0, Classes), or null for regression.</summary>
    public IReadOnlyList<int>? Labels { get; }

    public int Classes { get; }

    /// <summary>The natural key (hospital, user, writer) of every example, or null if the set has none.</summary>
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

    /// <summary>Creates the input for a data set without class labels, as in regression.</summary>
    public static PartitionInput Unlabelled(int examples, IReadOnlyList<string>? keys = null) => new(examples, null, 0, keys);

    /// <summary>Creates the input for a data set with class labels.</summary>
    /// <param name="labels">One class per example, each in [0, <paramref name="classes"/>).</param>
    public static PartitionInput Labelled(IReadOnlyList<int> labels, int classes, IReadOnlyList<string>? keys = null)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(classes);
        for (int i = 0; i < labels.Count; i++)
        {
            if ((uint)labels[i] >= (uint)classes)
            {
                throw new ArgumentException($"Example {i} has label {labels[i]}; expected 0 to {classes - 1}.", nameof(labels));
            }
        }

        return new PartitionInput(labels.Count, labels, classes, keys);
    }
}
