namespace FedActors.Core.Rounds;

/// <summary>
/// The weights and bounds of an aggregation method, from which a round chooses a scale at which the sum cannot overflow.
/// </summary>
public interface IUpdateWeighting
{
    /// <summary>The method's name in records.</summary>
    string Name { get; }

    /// <summary>The names of the scalars at the end of an update, which have a separate bound.</summary>
    IReadOnlyList<string> SharedNumbers { get; }

    /// <summary>The maximum magnitude of the shared scalars.</summary>
    double SharedNumberMax { get; }

    /// <summary>The integer weight of an update in the sum.</summary>
    /// <param name="examples">The number of local examples that the update was trained on; at least 1.</param>
    long WeightOf(long examples);
}
