using System.Buffers.Binary;
using System.Numerics;
using System.Security.Cryptography;

namespace FedActors.Security.Rings;

/// <summary>The unit in which an update is packed and a sum is unpacked.</summary>
/// <param name="PartIndex">The position of <paramref name="Part"/> in the layout.</param>
/// <param name="Offset">The position of the first value in the update.</param>
/// <param name="Word">The position of the first word among the update's words.</param>
/// <param name="Rotation">Public randomness, which is the same at all sites.</param>
internal readonly record struct RingBlock(RingPart Part, int PartIndex, int Offset, int Length, int Word, CounterBits Rotation)
{
    /// <summary>The length with the padding that a rotation needs.</summary>
    public int Padded => Math.Max(Length, RingPart.BlockMin);

    public int Words => (int)(Part with { Length = Length }).Words;

    /// <summary>Divides each part into the longest blocks whose lengths are powers of two, and a short remainder.</summary>
    public static IEnumerable<RingBlock> Of(SecAggSetting setting)
    {
        var model = new byte[SHA256.HashSizeInBytes];
        setting.Model.CopyTo(model);
        ulong seed = BinaryPrimitives.ReadUInt64LittleEndian(model) + (ulong)setting.Round.Value;
        int offset = 0, word = 0;
        foreach ((int index, RingPart part) in setting.Layout!.Parts.Index())
        {
            for (int left = part.Length; left > 0;)
            {
                int length = left < RingPart.BlockMin ? left : Math.Min(RingPart.BlockMax, 1 << BitOperations.Log2((uint)left));
                var block = new RingBlock(part, index, offset, length, word, new CounterBits(seed, offset));
                yield return block;
                (left, offset, word) = (left - length, offset + length, word + block.Words);
            }
        }
    }
}
