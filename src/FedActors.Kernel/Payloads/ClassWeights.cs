namespace FedActors.Core.Clients;

/// <summary>How much an example of each class weighs in the loss that centres minimise; what they measure is not weighted.</summary>
/// <param name="numbers">One for each class in their order, zero or more and not all zero; empty to balance the classes.</param>
public sealed class ClassWeights(IReadOnlyList<double> numbers) : IEquatable<ClassWeights>
{
    /// <summary>No more classes have weights of their own.</summary>
    public const int ClassesMax = 10_000;

    /// <summary>The greatest weight.</summary>
    public const double WeightMax = 1e6;

    /// <summary>Every class weighs the same in all: each centre's examples by one over how many it has of their class.</summary>
    public static ClassWeights Balanced { get; } = new([]);

    /// <summary>The weights by class; empty where the classes are balanced.</summary>
    /// <remarks>It can be set so that what nodes keep as JSON has it, where properties without a setter are left out. Files of earlier releases may lack it.</remarks>
    public IReadOnlyList<double> Numbers { get; init; } = numbers ?? [];

    /// <summary>Whether they follow from how many examples of each class a centre has.</summary>
    public bool IsBalanced => Numbers.Count == 0;

    /// <summary>What cannot be, as a sentence; null where it can.</summary>
    public string? Flaw() =>
        IsBalanced ? null
        : Numbers.Any(weight => weight is not (>= 0 and <= WeightMax)) ? $"{this} are the weights; each must lie in 0 to {WeightMax}"
        : Numbers.All(weight => weight == 0) ? "all weights are 0, so that nothing would be learnt"
        : null;

    /// <inheritdoc/>
    public bool Equals(ClassWeights? other) => other is not null && other.Numbers.SequenceEqual(Numbers);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as ClassWeights);

    /// <inheritdoc/>
    public override int GetHashCode() => Numbers.Count;

    /// <inheritdoc/>
    public override string ToString() => IsBalanced ? "balanced" : $"[{string.Join(", ", Numbers)}]";
}
