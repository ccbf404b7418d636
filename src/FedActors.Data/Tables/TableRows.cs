namespace FedActors.Data.Tables;

/// <param name="Examples">One example for each row that was not left out, in the order of the file.</param>
/// <param name="Lines">The line of the file that each example is from, from 1.</param>
internal sealed record TableRows(ExampleSet Examples, IReadOnlyList<long> Lines)
{
    /// <summary>Whose each example is; null where nobody has named a key column.</summary>
    public IReadOnlyList<string>? Keys { get; init; }

    /// <summary>The group of each example, numbered from 0 without gaps; null where nobody has named a column for that.</summary>
    public IReadOnlyList<int>? Groups { get; init; }

    /// <summary>Whether the file has a label for each example; null where it has one for all of them.</summary>
    public IReadOnlyList<bool>? HasLabel { get; init; }

    /// <summary>Rows that were left out because they have no label.</summary>
    public long Unlabelled { get; init; }

    /// <summary>Rows that were left out because a feature is missing.</summary>
    public long Dropped { get; init; }

    /// <summary>Missing values that others took the place of.</summary>
    public long Filled { get; init; }

    /// <summary>What people should know of it, as sentences.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The numbers of <see cref="Examples"/>, to be scaled in place.</summary>
    internal float[] Features { get; init; } = [];

    internal float[] Targets { get; init; } = [];
}
