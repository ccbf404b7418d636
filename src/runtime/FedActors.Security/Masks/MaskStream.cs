using System.Numerics;
using System.Numerics.Tensors;

namespace FedActors.Security.Masks;

/// <summary>
/// The mask for one 256-bit key: the AES-256 key stream in counter mode (NIST SP 800-38A, big-endian counter from zero), read
/// as little-endian ring elements. The stream is seekable, so parts of a model can be masked in parallel.
/// </summary>
/// <remarks>
/// .NET has no counter mode. Encrypting counter blocks is equivalent, and is faster than AES-GCM over zeros. Each key produces
/// only one mask, so a counter is never reused with a key.
/// </remarks>
internal sealed class MaskStream : IDisposable
{
    public const int KeyLength = 32;

    /// <summary>Masks are generated in chunks of this many bytes, which fit in the L2 cache.</summary>
    public const int ChunkLength = 1 << 16;

    /// <summary>The chunk length in float32 values.</summary>
    public const int ChunkValues = ChunkLength / sizeof(float);

    /// <summary>The AES block length in bytes.</summary>
    public const int BlockLength = 16;

    private readonly Aes _aes = Aes.Create();
    private readonly MaskScratch _scratch;

    public MaskStream(ReadOnlySpan<byte> key, MaskScratch scratch)
    {
        Invariant.Require(key.Length == KeyLength);
        _aes.SetKey(key);
        _scratch = scratch;
    }

    /// <summary>Adds or subtracts the mask for a range that starts at the given chunk, modulo 2^32 or 2^64.</summary>
    /// <param name="ring">A whole number of little-endian ring elements.</param>
    public void Apply(Span<byte> ring, long firstChunk, int ringBits, bool isSubtracted)
    {
        for (long chunk = firstChunk; ring.Length > 0; chunk++)
        {
            int length = Math.Min(ChunkLength, ring.Length);
            ReadOnlySpan<byte> mask = Chunk(chunk, length);
            AddModulo(ring[..length], mask, ringBits, isSubtracted);
            ring = ring[length..];
        }
    }

    /// <summary>
    /// Adds or subtracts the mask for a whole vector in its wire form, which may be too long for a span of bytes.
    /// </summary>
    public void Apply(Span<float> ring, int ringBits, bool isSubtracted)
    {
        for (int at = 0; at < ring.Length; at += ChunkValues)
        {
            Apply(
                MemoryMarshal.AsBytes(ring.Slice(at, Math.Min(ChunkValues, ring.Length - at))), at / ChunkValues, ringBits,
                isSubtracted);
        }
    }

    /// <summary>
    /// Adds one chunk of the mask to the values, or subtracts it, modulo 2^64. The source and destination may be the same span.
    /// </summary>
    public void Apply(ReadOnlySpan<long> values, long chunk, bool isSubtracted, Span<long> destination)
    {
        ReadOnlySpan<long> mask = MemoryMarshal.Cast<byte, long>(Chunk(chunk, values.Length * sizeof(long)));
        if (isSubtracted)
        {
            TensorPrimitives.Subtract(values, mask, destination);
        }
        else
        {
            TensorPrimitives.Add(values, mask, destination);
        }
    }

    /// <summary>sum += body, or sum -= body, modulo 2^32 or 2^64.</summary>
    public static void AddModulo(Span<byte> sum, ReadOnlySpan<byte> body, int ringBits, bool isSubtracted = false)
    {
        if (ringBits == 32)
        {
            Apply(MemoryMarshal.Cast<byte, uint>(sum), MemoryMarshal.Cast<byte, uint>(body), isSubtracted);
        }
        else
        {
            Apply(MemoryMarshal.Cast<byte, ulong>(sum), MemoryMarshal.Cast<byte, ulong>(body), isSubtracted);
        }
    }

    public static int BlocksLength(int length) => (Math.Min(length, ChunkLength) + BlockLength - 1) / BlockLength * BlockLength;

    public void Dispose() => _aes.Dispose();

    private static void Apply<T>(Span<T> ring, ReadOnlySpan<T> mask, bool isSubtracted)
        where T : IBinaryInteger<T>
    {
        // Unsigned overflow implements the ring's modular arithmetic.
        if (isSubtracted)
        {
            TensorPrimitives.Subtract(ring, mask, ring);
        }
        else
        {
            TensorPrimitives.Add(ring, mask, ring);
        }
    }

    private ReadOnlySpan<byte> Chunk(long chunk, int length)
    {
        int whole = BlocksLength(length);
        Span<byte> mask = _scratch.Mask.AsSpan(0, whole);
        _aes.EncryptEcb(_scratch.CountersOf(chunk, whole), mask, PaddingMode.None);
        return mask[..length];
    }
}
