using System.Numerics;
using System.Runtime.Intrinsics;

namespace FedActors.Analyses.Pooling.Binning;

/// <summary>A branch-free search among at most 255 ascending keys, as two vector comparisons of 16 keys each.</summary>
internal readonly struct KeySearch
{
    private const int Fan = 16;

    // The keys, padded to 256 entries, followed by the last key of each block of 16 keys.
    private readonly int[] _keys = new int[(Fan * Fan) + Fan];

    public KeySearch(ReadOnlySpan<int> keys)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(keys.Length, Fan * Fan);
        _keys.AsSpan().Fill(int.MaxValue);
        keys.CopyTo(_keys);
        for (int block = 0; block < Fan; block++)
        {
            _keys[(Fan * Fan) + block] = _keys[(block * Fan) + Fan - 1];
        }
    }

    /// <summary>Returns the number of keys that are at most <paramref name="key"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Rank(int key)
    {
        ref int keys = ref MemoryMarshal.GetArrayDataReference(_keys);
        Vector256<int> sought = Vector256.Create(key);
        int first = (CountUpTo(ref keys, Fan * Fan, sought) & (Fan - 1)) * Fan;
        return first + CountUpTo(ref keys, (nuint)first, sought);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int CountUpTo(ref int keys, nuint at, Vector256<int> sought) => Fan - BitOperations.PopCount(
        Vector256.GreaterThan(Vector256.LoadUnsafe(ref keys, at), sought).ExtractMostSignificantBits()
        | (Vector256.GreaterThan(Vector256.LoadUnsafe(ref keys, at + 8), sought).ExtractMostSignificantBits() << 8));
}
