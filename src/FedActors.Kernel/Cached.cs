namespace FedActors.Core;

/// <summary>
/// What an immutable record has computed of itself. It holds for one object: a copy made by <c>with</c> computes its own. It is no part of what makes two
/// records equal.
/// </summary>
internal struct Cached<TValue> : IEquatable<Cached<TValue>>
    where TValue : class
{
    // One reference, so that threads see all of it or nothing.
    private Tuple<object, TValue>? _known;

    public readonly TValue? Of(object owner) => ReferenceEquals(_known?.Item1, owner) ? _known!.Item2 : null;

    public TValue Keep(object owner, TValue value)
    {
        _known = Tuple.Create(owner, value);
        return value;
    }

    public readonly bool Equals(Cached<TValue> other) => true;

    public override readonly bool Equals(object? obj) => obj is Cached<TValue>;

    public override readonly int GetHashCode() => 0;
}
