namespace FedActors.Core.Queries;

/// <summary>
/// Caches large arrays by length for reuse. Training boosted trees takes hundreds of queries with only a few distinct answer
/// lengths. Allocating a new array each time would cost more in page faults than filling the array does. Not thread-safe.
/// </summary>
internal sealed class ArrayCache<T>
    where T : unmanaged
{
    private const int BytesMin = 1 << 16, TotalBytesMax = 1 << 24;

    // The cached arrays, by length. The entry is null for a length that has been requested only once, because most such
    // lengths, as in the search for bin edges, never recur.
    private readonly Dictionary<int, T[]?> _arrays = [];
    private long _bytes;

    /// <summary>Returns an array with undefined contents. The caller may use the array until the next call.</summary>
    public T[] Take(int length)
    {
        bool recurs = _arrays.TryGetValue(length, out T[]? array);
        if (array is not null)
        {
            return array;
        }

        array = GC.AllocateUninitializedArray<T>(length);
        long bytes = (long)length * Unsafe.SizeOf<T>();
        if (bytes is >= BytesMin and <= TotalBytesMax)
        {
            if (_bytes + bytes > TotalBytesMax)
            {
                _arrays.Clear();
                _bytes = 0;
            }

            _arrays[length] = recurs ? array : null;
            _bytes += recurs ? bytes : 0;
        }

        return array;
    }
}
