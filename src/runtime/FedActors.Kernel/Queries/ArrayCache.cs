namespace FedActors.Core.Queries;

/// <summary>
/// Caches large arrays by length for reuse. Training boosted trees takes hundreds of queries with only a few distinct answer
/// lengths. Allocating a new array each time would cost more in page faults than filling the array does. Not thread-safe.
/// </summary>
internal sealed class ArrayCache<T>
    where T : unmanaged
{
    private const int BytesMin = 1 << 13, TotalBytesMax = 1 << 24;

    private readonly Dictionary<int, T[]> _recurring = [];

    // Arrays whose length has been requested only once. The garbage collector may take them, because most such lengths, as in
    // the search for bin edges, never recur.
    private readonly Dictionary<int, WeakReference<T[]>> _usedOnce = [];
    private long _bytes;

    /// <summary>Returns an array with undefined contents. The caller may use the array until the next call.</summary>
    public T[] Take(int length)
    {
        if (_recurring.TryGetValue(length, out T[]? array))
        {
            return array;
        }

        bool recurs = _usedOnce.Remove(length, out WeakReference<T[]>? earlier);
        array = earlier is not null && earlier.TryGetTarget(out T[]? alive) ? alive : GC.AllocateUninitializedArray<T>(length);
        long bytes = (long)length * Unsafe.SizeOf<T>();
        if (bytes is < BytesMin or > TotalBytesMax)
        {
            return array;
        }

        if (!recurs)
        {
            _usedOnce[length] = new WeakReference<T[]>(array);
            return array;
        }

        if (_bytes + bytes > TotalBytesMax)
        {
            _recurring.Clear();
            _bytes = 0;
        }

        _recurring[length] = array;
        _bytes += bytes;
        return array;
    }
}
