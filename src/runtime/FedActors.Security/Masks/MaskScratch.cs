using System.Buffers.Binary;
using System.Runtime.Intrinsics;

namespace FedActors.Security.Masks;

/// <summary>One thread's reusable buffers for generating masks.</summary>
/// <param name="length">The maximum number of bytes to mask. The buffers never exceed one chunk.</param>
internal sealed class MaskScratch(int length = MaskStream.ChunkLength) : IDisposable
{
    private const int BlocksPerChunk = MaskStream.ChunkLength / MaskStream.BlockLength;

    // The counter blocks of the first chunk. The counters of later chunks differ only in the higher bits.
    private static readonly byte[] FirstCounters = CountersOfFirstChunk();

    private readonly byte[] _counters = new byte[MaskStream.BlocksLength(length)];
    private (long Chunk, int Length) _filled;

    public byte[] Mask { get; } = new byte[MaskStream.BlocksLength(length)];

    /// <summary>Returns the first counter blocks of a chunk. They are the same for all keys, so the last result is reused.</summary>
    public ReadOnlySpan<byte> CountersOf(long chunk, int bytes)
    {
        Span<byte> counters = _counters.AsSpan(0, bytes);
        if (_filled.Chunk == chunk && _filled.Length >= bytes)
        {
            return counters;
        }

        Span<byte> upper = stackalloc byte[MaskStream.BlockLength];
        upper.Clear();
        BinaryPrimitives.WriteUInt64BigEndian(upper[8..], (ulong)chunk * BlocksPerChunk);
        Vector128<byte> high = Vector128.Create<byte>(upper);
        Span<Vector128<byte>> blocks = MemoryMarshal.Cast<byte, Vector128<byte>>(counters);
        ReadOnlySpan<Vector128<byte>> first = MemoryMarshal.Cast<byte, Vector128<byte>>(FirstCounters.AsSpan(0, bytes));
        for (int i = 0; i < blocks.Length; i++)
        {
            blocks[i] = first[i] | high;
        }

        _filled = (chunk, bytes);
        return counters;
    }

    public void Dispose() => CryptographicOperations.ZeroMemory(Mask);

    private static byte[] CountersOfFirstChunk()
    {
        var counters = new byte[MaskStream.ChunkLength];
        for (int block = 0; block < BlocksPerChunk; block++)
        {
            BinaryPrimitives.WriteInt32BigEndian(counters.AsSpan((block * MaskStream.BlockLength) + 12), block);
        }

        return counters;
    }
}
