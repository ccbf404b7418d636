namespace FedActors.Core;

/// <summary>
/// Caches a value derived from an immutable record. The cache is tied to one record instance, so a copy made by <c>with</c>
/// recomputes the value. The cache does not affect record equality.
/// </summary>
internal struct Cached<TValue> : IEquatable<Cached<TValue>>
    where TValue : class
{
    // The owner and the value are stored in one tuple, so that other threads see both change atomically.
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
