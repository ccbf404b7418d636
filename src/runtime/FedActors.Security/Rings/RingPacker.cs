using System.Numerics;
using System.Numerics.Tensors;
using System.Runtime.Intrinsics;
using System.Security.Cryptography;

namespace FedActors.Security.Rings;

/// <summary>
/// Packs a site's weighted update into words. A word is the sum of its values times powers of two, so the sum of the sites'
/// words holds the sums of their values. Only those sums must fit the width.
/// </summary>
internal static class RingPacker
{
    private const float DitherUnit = 1f / (1 << 16);

    // A single site may exceed the ring by this many bits, because other sites can cancel its values.
    private const int ExcessBits = 5;

    /// <param name="secret">
    /// Determines the stochastic rounding. A seed node that knew it could tell which site had rounded a value up.
    /// </param>
    /// <param name="packed">Is told from time to time how many leading words are final.</param>
    /// <exception cref="ArgumentException">A value is not finite, or is out of range.</exception>
    public static void Pack(
        SecAggSetting setting, ReadOnlySpan<float> update, long weight, ReadOnlySpan<byte> secret, Span<int> words,
        Action<int>? packed = null)
    {
        // All values are checked first, because the length of an abandoned upload would show where the large one is.
        RequireRange(setting, update);
        int longest = Math.Clamp(update.Length, RingPart.BlockMin, RingPart.BlockMax), chunk = 0;
        (var rotated, var units, var dither) = (new float[longest], new int[longest], new ushort[longest + 1]);
        using var scratch = new MaskScratch(dither.Length * sizeof(ushort));
        using var random = new MaskStream(SHA256.HashData(secret), scratch);
        foreach (RingBlock block in RingBlock.Of(setting))
        {
            packed?.Invoke(block.Word);
            ReadOnlySpan<float> values = update.Slice(block.Offset, block.Length);
            random.Apply(MemoryMarshal.AsBytes(dither.AsSpan(0, block.Padded)), chunk++, SecAggOptions.RingBits, false);
            Span<int> own = words.Slice(block.Word, block.Words);
            double factor = weight / block.Part.Step;
            if (block.Part.Bits == RingPart.BufferBits)
            {
                PackWide<Int128>(values, factor, dither, block.Part.Digits, own);
                continue;
            }

            if (!block.Part.IsNarrow)
            {
                PackWide<long>(values, factor, dither, block.Part.Digits, own);
                continue;
            }

            Span<float> padded = rotated.AsSpan(0, block.Padded);
            padded[values.Length..].Clear();
            TensorPrimitives.Multiply(values, (float)(factor / block.Padded), padded);
            Hadamard.Rotate(padded, block.Rotation);
            Round(padded, dither, 1 << (block.Part.Bits + ExcessBits), units);
            PackNarrow(units.AsSpan(0, block.Padded), block.Part.Bits, own);
        }
    }

    /// <summary>Floats of one sign are ordered like their bits, with NaN last, and integers are quicker to compare.</summary>
    private static bool AreWithin(ReadOnlySpan<float> values, float bound) =>
        TensorPrimitives.Max(MemoryMarshal.Cast<float, int>(values)) <= BitConverter.SingleToInt32Bits(bound)
        && TensorPrimitives.Max(MemoryMarshal.Cast<float, uint>(values)) <= BitConverter.SingleToUInt32Bits(-bound);

    private static void RequireRange(SecAggSetting setting, ReadOnlySpan<float> update)
    {
        float largest = 0;
        foreach (RingBlock block in RingBlock.Of(setting))
        {
            ReadOnlySpan<float> values = update.Slice(block.Offset, block.Length);
            bool isBuffer = block.Part.Bits == RingPart.BufferBits;
            if (!AreWithin(values, isBuffer ? RingPart.BufferMax : setting.Encoding.ValueMax))
            {
                // No higher limit helps a buffer.
                largest = Math.Max(largest, isBuffer ? float.NaN : ValueLimit.FindLargest(values));
            }
        }

        if (largest != 0)
        {
            throw new ArgumentException("A value of the update is not finite, or exceeds run.update-value-max (2^34 in a "
                + "buffer). Scale the inputs, or lower the learning rate. Nothing was sent.")
            {
                Data = { [typeof(ValueLimit)] = ValueLimit.CountExcess(largest, setting.Encoding.ValueMax) },
            };
        }
    }

    /// <summary>
    /// Rounds without bias. Far too large values are replaced by random ones: as floats they have no low bits, so they would
    /// wrap to zero unnoticed.
    /// </summary>
    private static void Round(ReadOnlySpan<float> values, ReadOnlySpan<ushort> dither, float bound, Span<int> units)
    {
        bool fits = AreWithin(values, bound);
        for (int at = 0; at < values.Length; at += Vector256<float>.Count)
        {
            Vector256<int> drawn = Vector256.WidenLower(Vector128.Create(dither[at..]).ToVector256()).AsInt32();
            Vector256<float> value = Vector256.Create(values[at..]), floor = Vector256.Floor(value);
            Vector256<int> isUp = Vector256.LessThan(Vector256.ConvertToSingle(drawn) * DitherUnit, value - floor).AsInt32();
            (fits ? Vector256.ConvertToInt32Native(floor) - isUp : drawn).CopyTo(units[at..]);
        }
    }

    private static void PackNarrow(ReadOnlySpan<int> units, int bits, Span<int> words)
    {
        units[..words.Length].CopyTo(words);
        for (int at = words.Length, shift = bits; at < units.Length; at += words.Length, shift += bits)
        {
            int count = Math.Min(words.Length, units.Length - at);
            TensorPrimitives.MultiplyAdd(units.Slice(at, count), 1 << shift, words[..count], words[..count]);
        }
    }

    private static void PackWide<T>(ReadOnlySpan<float> values, double factor, ushort[] dither, int digits, Span<int> words)
        where T : IBinaryInteger<T>
    {
        for (int i = 0, word = 0; i < values.Length; i++)
        {
            T rest = T.CreateTruncating(Math.Floor((values[i] * factor) + (dither[i] * DitherUnit)));
            for (int digit = 1; digit < digits; digit++)
            {
                short low = short.CreateTruncating(rest);
                words[word++] = low;
                rest = (rest - T.CreateTruncating(low)) >> 16;
            }

            words[word++] = int.CreateTruncating(rest);
        }
    }
}
