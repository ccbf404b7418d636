using System.Numerics;
using System.Numerics.Tensors;

namespace FedActors.Security.Rings;

/// <summary>The weighted sum of the updates, decoded from the unmasked words of <see cref="RingPacker"/>.</summary>
internal sealed class UnpackedSum : IClosedSum
{
    /// <summary>
    /// A block must span this many standard deviations to either side. Rotated values are nearly normal, so at most one in
    /// 10,000 has then wrapped. Values that wrapped often are uniform, and span only 1.7.
    /// </summary>
    public const double DeviationsMin = 3.9;

    private readonly SecAggSum _words;
    private readonly float[] _values;

    /// <exception cref="SumWrappedException">Too many values of a block have wrapped.</exception>
    public UnpackedSum(SecAggSetting setting, SecAggSum words, IRangeRunner? runner = null)
    {
        (_words, _values) = (words, LargeVectors.AllocateUninitialized(setting.Dimension));
        IReadOnlyList<RingPart> parts = setting.Layout!.Parts;
        RingBlock[] blocks = [.. RingBlock.Of(setting)];
        (var ofBlocks, var energies, var peaks) = (new double[blocks.Length], new double[parts.Count], new double[parts.Count]);
        (runner ?? InlineRangeRunner.Instance).Run(blocks.Length, index => ofBlocks[index] = Unpack(blocks[index]));
        foreach ((RingBlock block, double energy) in blocks.Zip(ofBlocks))
        {
            energies[block.PartIndex] += energy;
            peaks[block.PartIndex] = Math.Max(peaks[block.PartIndex], energy / block.Padded);
        }

        Spreads = [.. parts.Index().Where(each => RingPlanner.CanBeNarrow(each.Item))
            .Select(each => new SumSpread(OfMean(energies[each.Index] / each.Item.Length), OfMean(peaks[each.Index])))];

        float OfMean(double variance) => (float)(Math.Sqrt(variance) / TotalWeight);
    }

    public int Dimension => _values.Length;

    public int Count => _words.Count;

    public long TotalWeight => _words.TotalWeight;

    public long[]? MetricSums => _words.MetricSums;

    /// <inheritdoc cref="RoundEncoding.Spreads"/>
    public IReadOnlyList<SumSpread> Spreads { get; }

    public void MeanInto(Span<double> destination, int offset, double divisor)
    {
        TensorPrimitives.ConvertTruncating<float, double>(_values.AsSpan(offset, destination.Length), destination);
        TensorPrimitives.Divide(destination, divisor, destination);
    }

    public Sha256Digest Digest() => _words.Digest();

    /// <summary>Decodes a block, and returns its squared norm.</summary>
    private double Unpack(RingBlock block)
    {
        Span<float> values = _values.AsSpan(block.Offset, block.Length);
        ReadOnlySpan<int> own = _words.Words(block.Word, block.Words);
        if (block.Part.IsNarrow)
        {
            Span<int> units = stackalloc int[block.Padded];
            Span<float> rotated = block.Padded == block.Length ? values : new float[block.Padded];
            UnpackNarrow(own, block.Part.Bits, units);
            TensorPrimitives.ConvertTruncating<int, float>(units, rotated);
            TurnBack(rotated, block, values);
        }
        else if (block.Part.Bits == RingPart.BufferBits)
        {
            UnpackWide<Int128>(own, block.Part, values);
        }
        else
        {
            UnpackWide<long>(own, block.Part, values);
        }

        return Reductions.NormSquared(values);
    }

    private static void UnpackNarrow(ReadOnlySpan<int> words, int bits, Span<int> units)
    {
        // The offset undoes what negative values in the lower lanes have borrowed.
        for (int at = 0, shift = 0, offset = 0; at < units.Length; at += words.Length, shift += bits)
        {
            Span<int> lane = units.Slice(at, Math.Min(words.Length, units.Length - at));
            TensorPrimitives.Add(words[..lane.Length], offset, lane);
            TensorPrimitives.ShiftLeft<int>(lane, 32 - bits - shift, lane);
            TensorPrimitives.ShiftRightArithmetic<int>(lane, 32 - bits, lane);
            offset += 1 << (shift + bits - 1);
        }
    }

    private static void TurnBack(Span<float> units, RingBlock block, Span<float> values)
    {
        bool hasWrapped = DeviationsMin * Math.Sqrt(Reductions.NormSquared(units) / units.Length) > 1 << (block.Part.Bits - 1);
#if FEDACTORS_PLANTED_BUG
        hasWrapped &= PlantedBugs.Selected != PlantedBug.WrappedSumCommitted;
#endif
        if (hasWrapped)
        {
            throw new SumWrappedException();
        }

        Hadamard.TurnBack(units, block.Rotation);
        TensorPrimitives.Multiply(units[..values.Length], (float)(block.Part.Step / units.Length), values);
    }

    private static void UnpackWide<T>(ReadOnlySpan<int> words, RingPart part, Span<float> values)
        where T : IBinaryInteger<T>
    {
        (int digits, double step) = (part.Digits, part.Step);
        for (int i = 0, word = 0; i < values.Length; i++)
        {
            T sum = T.Zero;
            for (int digit = 0; digit < digits; digit++)
            {
                sum += T.CreateTruncating(words[word++]) << (16 * digit);
            }

            values[i] = (float)(double.CreateTruncating(sum) * step);
        }
    }
}
