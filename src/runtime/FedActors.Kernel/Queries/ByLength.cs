namespace FedActors.Core.Queries;

/// <summary>Remembers what was derived from recent lengths, because a run's answers have few lengths. Thread-safe.</summary>
internal sealed class ByLength<T>(Func<int, T> derive)
    where T : class
{
    private readonly Entry?[] _entries = new Entry?[61];

    public T this[int length]
    {
        get
        {
            ref Entry? place = ref _entries[length % _entries.Length];
            return (place is { } known && known.Length == length ? known : place = new Entry(length, derive(length))).Value;
        }
    }

    private sealed record Entry(int Length, T Value);
}
