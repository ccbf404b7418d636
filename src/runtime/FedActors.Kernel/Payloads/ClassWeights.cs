namespace FedActors.Core.Clients;

/// <summary>Per-class weights in the sites' training loss. Reported metrics are not weighted.</summary>
/// <param name="numbers">
/// One non-negative weight per class, in class order. At least one weight must be positive. An empty list balances the classes
/// automatically.
/// </param>
public sealed class ClassWeights(IReadOnlyList<double> numbers) : IEquatable<ClassWeights>
{
    /// <summary>The maximum number of classes with explicit weights.</summary>
    public const int ClassesMax = 10_000;

    /// <summary>The maximum weight.</summary>
    public const double WeightMax = 1e6;

    /// <summary>
    /// Gives every class the same total weight: each example is weighted by the inverse of its class's count at the site.
    /// </summary>
    public static ClassWeights Balanced { get; } = new([]);

    /// <summary>The weight of each class; empty if the weights are derived automatically to balance the classes.</summary>
    /// <remarks>
    /// The property has a setter because nodes omit read-only properties when they write JSON files. The property may be absent
    /// from files written by earlier releases.
    /// </remarks>
    public IReadOnlyList<double> Numbers { get; init; } = numbers ?? [];

    /// <summary>Whether the weights are derived from each site's class counts.</summary>
    public bool IsBalanced => Numbers.Count == 0;

    /// <summary>Returns a validation error, or null if the weights are valid.</summary>
    public string? Flaw() =>
        IsBalanced ? null
        : Numbers.Any(weight => weight is not (>= 0 and <= WeightMax)) ? $"the weights are {this}; each must be from 0 to "
            + $"{WeightMax}"
        : Numbers.All(weight => weight == 0) ? "all weights are 0; at least one must be positive"
        : null;

    /// <inheritdoc/>
    public bool Equals(ClassWeights? other) => other is not null && other.Numbers.SequenceEqual(Numbers);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as ClassWeights);

    /// <inheritdoc/>
    public override int GetHashCode() => Numbers.Count;

    /// <inheritdoc/>
    public override string ToString() => IsBalanced ? "balanced" : $"[{InvariantText.Join(", ", Numbers)}]";
}
