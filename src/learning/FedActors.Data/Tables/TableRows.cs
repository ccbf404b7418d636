namespace FedActors.Data.Tables;

/// <param name="Examples">One example for each row that was not skipped, in file order.</param>
/// <param name="Lines">The one-based line number of each example.</param>
internal sealed record TableRows(ExampleSet Examples, IReadOnlyList<long> Lines)
{
    /// <summary>Each example's value in the key column, which assigns rows to sites; null if no key column is set.</summary>
    public IReadOnlyList<string>? Keys { get; init; }

    /// <summary>The group of each example, numbered consecutively from 0; null if no group column is set.</summary>
    public IReadOnlyList<int>? Groups { get; init; }

    /// <summary>Whether each example has a label; null if all do.</summary>
    public IReadOnlyList<bool>? HasLabel { get; init; }

    /// <summary>The number of rows skipped because they have no label.</summary>
    public long Unlabelled { get; init; }

    /// <summary>The number of rows skipped because a feature is missing.</summary>
    public long Dropped { get; init; }

    /// <summary>The number of missing values that were filled.</summary>
    public long Filled { get; init; }

    /// <summary>Notes for the user about how the rows were read.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>
    /// The array that backs the features of <see cref="Examples"/>. It is exposed so that the features can be scaled in place.
    /// </summary>
    internal float[] Features { get; init; } = [];

    internal float[] Targets { get; init; } = [];
}
