using System.Runtime.Intrinsics;

namespace FedActors.Core.Vectors;

/// <summary>
/// Counter-based random bits. Each word of a block is computed independently, so the result is the same for any SIMD width.
/// Suitable for rounding and rotations, but not cryptographically secure.
/// </summary>
/// <remarks>
/// An xorshift-multiply hash with constants from C. Wellons, "Prospecting for hash functions", 2018. The key is mixed in before
/// and after the first multiplication.
/// </remarks>
internal readonly struct CounterBits
{
    private const uint First = 0x21F0AAAD, Second = 0xD35A2D97;

    private readonly uint _low, _high;

    public CounterBits(ulong seed, int block)
    {
        ulong key = SeededRandom.Mix(seed + (0x9E3779B97F4A7C15UL * ((ulong)block + 1)));
        (_low, _high) = ((uint)key, (uint)(key >> 32));
    }

    public uint Word(uint number)
    {
        uint word = number + _low;
        word = ((word ^ (word >> 16)) * First) ^ _high;
        word = (word ^ (word >> 15)) * Second;
        return word ^ (word >> 15);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Vector256<uint> Words(Vector256<uint> numbers)
    {
        Vector256<uint> word = numbers + Vector256.Create(_low);
        word = ((word ^ (word >>> 16)) * First) ^ Vector256.Create(_high);
        word = (word ^ (word >>> 15)) * Second;
        return word ^ (word >>> 15);
    }
}
