using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace FedActors.Security.Masks;

/// <summary>All masks of one site. They are applied chunk by chunk, so the update passes through the cache only once.</summary>
internal sealed class SiteMasks(SecAggSetting setting) : IDisposable
{
    private readonly MaskScratch _scratch = new(Math.Min(setting.BodyValues, MaskStream.ChunkValues) * sizeof(float));
    private readonly List<(MaskStream Stream, bool IsSubtracted)> _masks = [];

    /// <summary>Adds a mask, and erases the given copy of its key.</summary>
    public void Add(byte[] key, bool isSubtracted)
    {
        _masks.Add((new MaskStream(key, _scratch), isSubtracted));
        CryptographicOperations.ZeroMemory(key);
    }

    /// <summary>Masks the chunk that begins at the given word, and returns its bytes.</summary>
    public Span<byte> Apply(Span<float> body, int at)
    {
        Span<byte> chunk = MemoryMarshal.AsBytes(body.Slice(at, Math.Min(MaskStream.ChunkValues, body.Length - at)));
        foreach ((MaskStream stream, bool isSubtracted) in _masks)
        {
            stream.Apply(chunk, at / MaskStream.ChunkValues, setting.Encoding.RingBits, isSubtracted);
        }

        return chunk;
    }

    public void Dispose()
    {
        _masks.ForEach(mask => mask.Stream.Dispose());
        _scratch.Dispose();
    }
}
