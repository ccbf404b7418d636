namespace FedActors.Core.Rounds;

/// <summary>
/// What a round must know of the method that uses its sum, in order to choose a scale at which the sum cannot overflow.
/// </summary>
public interface IUpdateWeighting
{
    /// <summary>The method's name in records.</summary>
    string Name { get; }

    /// <summary>Numbers at the end of an update that have a bound of their own, by name.</summary>
    IReadOnlyList<string> SharedNumbers { get; }

    /// <summary>The greatest magnitude of these numbers.</summary>
    double SharedNumberMax { get; }

    /// <summary>The integer weight of an update in the sum.</summary>
    /// <param name="examples">The local examples that it was computed from, one or more.</param>
    long WeightOf(long examples);
}
