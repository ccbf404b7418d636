namespace FedActors.Core.Rounds;

/// <summary>
/// Supplies an aggregation method's update weights and value bounds. A round uses them to choose a fixed-point scale at which
/// the sum cannot overflow.
/// </summary>
internal interface IUpdateWeighting
{
    /// <summary>The aggregation method's name, as written to round records.</summary>
    string Name { get; }

    /// <summary>
    /// The names of the scalars that the method appends to each update. These scalars have their own magnitude limit.
    /// </summary>
    IReadOnlyList<string> SharedNumbers { get; }

    /// <summary>The maximum magnitude of the scalars that are appended to each update.</summary>
    double SharedNumberMax { get; }

    /// <summary>The integer weight of an update in the sum.</summary>
    /// <param name="examples">The number of local examples that the update was trained on; at least 1.</param>
    long WeightOf(long examples);
}
