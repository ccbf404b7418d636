using System.Numerics;

namespace FedActors.Analyses.Fitters.Histograms;

/// <summary>
/// Builds histograms whose bins are packed, and merged by powers of two. It adds each row straight to the answer, one sampled
/// feature at a time. That is faster than <see cref="HistogramBuilder"/> for the small tables whose bins can be packed.
/// </summary>
internal static class PackedHistograms
{
    /// <summary>Gives the same sums as <see cref="HistogramBuilder.Add"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Add(
        BinnedRows binned, ReadOnlySpan<int> rows, ulong[] pairs, int weight, HistogramLayout layout, Span<long> histogram)
    {
        BinPacking packing = layout.Format.Packing;
        long[] values = ArrayPool<long>.Shared.Rent(rows.Length);
        for (int at = 0; at < rows.Length; at++)
        {
            values[at] = packing.PackRow(pairs[rows[at]], weight);
            histogram[0] += values[at];
        }

        foreach (int feature in layout.Features)
        {
            MergedBins merged = layout.Bins[feature];
            Span<long> bins = histogram.Slice(layout.Offsets[feature], merged.Count);
            if (binned.Narrow[feature] is { } narrow)
            {
                Add(narrow, rows, values, merged, bins);
            }
            else
            {
                Add(binned.Wide[feature]!, rows, values, merged, bins);
            }
        }

        ArrayPool<long>.Shared.Return(values);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Add<T>(T[] codes, ReadOnlySpan<int> rows, ReadOnlySpan<long> values, MergedBins merged, Span<long> bins)
        where T : unmanaged, IBinaryInteger<T>
    {
        (int shift, int phase, int missing) = (BitOperations.Log2((uint)merged.Step), merged.Phase, merged.Parts);
        values = values[..rows.Length];
        for (int at = 0; at < rows.Length; at++)
        {
            int code = int.CreateTruncating(codes[rows[at]]);
            if (code < missing)
            {
                bins[(code + phase) >> shift] += values[at];
            }
        }
    }
}
