using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace FedActors.Analyses.Fitters.Histograms;

/// <summary>
/// Sums the gradients of a node's rows by bin. Each chunk of rows is gathered once and then scanned for each group of features,
/// so that the bins being updated stay in the L1 cache. One 128-bit addition updates the gradient, the Hessian and the count.
/// </summary>
internal sealed unsafe class HistogramBuilder
{
    private const int ChunkRows = 4096, Lookahead = 16, CacheLine = 64;

    // The stride is 257 instead of 256, so that equal bin codes in different histograms fall into different cache sets.
    private const int SlotStride = 257, GroupStride = SlotStride * BinnedRows.GroupSlots;

    // The row count is stored in the high bits of the 64-bit word that holds the Hessian sum. The accumulators are flushed
    // before the Hessian sum can overflow into the count.
    private const int CountShift = BinFormat.PackedShift, BatchBits = CountShift - BoostSetup.HessianBits - 1;

    // A tree that reads at most this share of the features is faster from the bins by column, and needs no copy by row.
    private const double ColumnShareMax = 2.0 / 3;

    private readonly BinnedRows _rows;
    private readonly int _groups;

    // The pinned array that this class's pointers point into.
    private readonly byte[] _memory;
    private readonly Vector128<long>* _cells;
    private readonly Vector128<long>* _chunkPairs;
    private readonly ulong* _chunkWords;

    public HistogramBuilder(BinnedRows rows)
    {
        (_rows, _groups) = (rows, rows.Groups);
        int bytes = (((_groups * GroupStride) + ChunkRows) * sizeof(Vector128<long>)) + (_groups * ChunkStride * sizeof(ulong));
        _memory = GC.AllocateArray<byte>(bytes + CacheLine, pinned: true);
        _chunkPairs = (Vector128<long>*)(((nuint)Unsafe.AsPointer(ref _memory[0]) + CacheLine - 1) & ~(nuint)(CacheLine - 1));
        _cells = _chunkPairs + ChunkRows;
        _chunkWords = (ulong*)(_cells + (_groups * GroupStride));
    }

    private static int ChunkStride => ChunkRows + 24;

    /// <summary>Adds the gradient sums of the given rows to a histogram.</summary>
    /// <param name="rows">Indices into the binned rows.</param>
    /// <param name="pairs">
    /// One 64-bit word per row, with the Hessian in the high 32 bits and the gradient in the low 32 bits, or 0 to skip the row.
    /// </param>
    /// <param name="weight">The factor of a staggered tree's gradients and Hessians. Each row still counts once.</param>
    public void Add(ReadOnlySpan<int> rows, ulong[] pairs, int weight, HistogramLayout layout, Span<long> histogram)
    {
        bool readsColumns = layout.Features.Length <= ColumnShareMax * layout.Offsets.Length;
        int[] slots = [.. Enumerable.Range(0, _rows.Slots.Count)
            .Where(at => !readsColumns || layout.Offsets[_rows.Slots[at].Feature] >= 0)];
        for (int start = 0; start < rows.Length; start += ChunkRows)
        {
            int end = Math.Min(start + ChunkRows, rows.Length);
            if (readsColumns)
            {
                AddColumns(rows[start..end], pairs, layout.Format.Packing, slots);
            }
            else
            {
                AddGroups(Gather(rows[start..], end - start, pairs, layout.Format.Packing));
            }

            if (end == rows.Length || end % (1 << BatchBits) == 0)
            {
                Drain(layout, weight, slots, histogram);
            }
        }

        GC.KeepAlive(_memory);
    }

    /// <summary>A gradient is rounded to the nearest unit. A Hessian is rounded up, so that it stays positive.</summary>
    private static (Vector128<long> Added, Vector128<long> Kept) ChooseRounding(BinPacking packing)
    {
        Vector128<long> kept = Vector128.Create(-1L << packing.GradientShift, -1L << packing.HessianShift);
        return (Vector128.Create(-kept[0] / 2, (1L << CountShift) + ~kept[1]), kept);
    }

    private void AddGroups(int count)
    {
        for (int group = 0; group < _groups; group++)
        {
            int slots = Math.Min(BinnedRows.GroupSlots, _rows.Slots.Count - (group * BinnedRows.GroupSlots));
            Accumulate((byte*)(_chunkWords + (group * ChunkStride)), _chunkPairs, count, _cells + (group * GroupStride), slots);
        }
    }

    /// <summary>Adds a chunk of rows to some slots, three at a time, from the bins by column.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddColumns(ReadOnlySpan<int> rows, ulong[] allPairs, BinPacking packing, int[] slots)
    {
        (Vector128<long> added, Vector128<long> kept) = ChooseRounding(packing);
        Vector128<long>* chunkPairs = _chunkPairs;
        int* sampled = (int*)_chunkWords;
        int count = 0;
        foreach (int row in rows)
        {
            ulong pair = allPairs[row];
            chunkPairs[count] = (Vector128.WidenLower(Vector128.CreateScalarUnsafe(pair).AsInt32()) + added) & kept;
            sampled[count] = row;
            count += pair != 0 ? 1 : 0;
        }

        int next = 0;
        for (; next + 3 <= slots.Length; next += 3)
        {
            AddThreeSlots(sampled, count, slots[next], slots[next + 1], slots[next + 2]);
        }

        for (; next < slots.Length; next++)
        {
            AddSlot(sampled, count, slots[next]);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private void AddThreeSlots(int* rows, nint count, int first, int second, int third)
    {
        Vector128<long>* pairs = _chunkPairs;
        Vector128<long>* a = _cells + (first * SlotStride), b = _cells + (second * SlotStride), c = _cells + (third * SlotStride);
        fixed (byte* ofA = _rows.Codes[first], ofB = _rows.Codes[second], ofC = _rows.Codes[third])
        {
            for (nint at = 0; at < count; at++)
            {
                nint row = rows[at];
                Vector128<long> pair = pairs[at];
                Bump(a, ofA + row, 0, pair);
                Bump(b, ofB + row, 0, pair);
                Bump(c, ofC + row, 0, pair);
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private void AddSlot(int* rows, nint count, int slot)
    {
        Vector128<long>* pairs = _chunkPairs, cells = _cells + (slot * SlotStride);
        fixed (byte* codes = _rows.Codes[slot])
        {
            for (nint at = 0; at < count; at++)
            {
                Bump(cells, codes + rows[at], 0, pairs[at]);
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void Accumulate(byte* codes, Vector128<long>* pairs, int count, Vector128<long>* cells, int slots)
    {
        Vector128<long>* end = pairs + count;
        if (slots == BinnedRows.GroupSlots)
        {
            for (; pairs < end; pairs++, codes += sizeof(ulong))
            {
                Vector128<long> pair = *pairs;
                Bump(cells, codes, 0, pair);
                Bump(cells, codes, 1, pair);
                Bump(cells, codes, 2, pair);
                Bump(cells, codes, 3, pair);
                Bump(cells, codes, 4, pair);
                Bump(cells, codes, 5, pair);
                Bump(cells, codes, 6, pair);
            }
        }

        for (; pairs < end; pairs++, codes += sizeof(ulong))
        {
            Vector128<long> pair = *pairs;
            for (int slot = 0; slot < slots; slot++)
            {
                Bump(cells, codes, slot, pair);
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Bump(Vector128<long>* cells, byte* codes, nint slot, Vector128<long> pair)
    {
        byte* cell = (byte*)cells + ((nuint)codes[slot] << 4);
        *(Vector128<long>*)(cell + (slot * SlotStride * 16)) = pair + *(Vector128<long>*)(cell + (slot * SlotStride * 16));
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void AddCells(
        ReadOnlySpan<Vector128<long>> cells, HistogramLayout layout, MergedBins merged, int first, int weight, Span<long> bins)
    {
        BinFormat format = layout.Format;
        if (!layout.IsStaggered)
        {
            AddCells(cells, format, bins[(first * format.Width)..]);
            return;
        }

        for (int at = 0, bin = (first + merged.Phase) / merged.Step; at < cells.Length; bin++)
        {
            Vector128<long> cell = default;
            for (int end = Math.Min(cells.Length, merged.FindFirst(bin + 1) - first); at < end; at++)
            {
                cell += cells[at];
            }

            var sum = new GradientSum(weight * cell[0], weight * (cell[1] & ~(-1L << CountShift)), cell[1] >>> CountShift);
            if (format.Width == 1)
            {
                bins[bin] += format.Packing.Pack(sum.Gradient, sum.Hessian, sum.Rows);
            }
            else
            {
                MemoryMarshal.Cast<long, GradientSum>(bins)[bin] += sum;
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void AddCells(ReadOnlySpan<Vector128<long>> cells, BinFormat format, Span<long> bins)
    {
        Vector128<long> kept = Vector128.Create(-1, format == BinFormat.Packed ? -1 : (1L << CountShift) - 1);
        if (format.Width == 2)
        {
            Span<Vector128<long>> pairs = MemoryMarshal.Cast<long, Vector128<long>>(bins)[..cells.Length];
            for (int bin = 0; bin < pairs.Length; bin++)
            {
                pairs[bin] += cells[bin] & kept;
            }

            return;
        }

        for (int bin = 0; bin < cells.Length; bin++)
        {
            Span<long> values = bins.Slice(bin * 3, 3);
            (Vector128.Create<long>(values) + (cells[bin] & kept)).CopyTo(values);
            values[2] += cells[bin][1] >>> CountShift;
        }
    }

    /// <summary>
    /// Copies the next chunk of rows into the chunk buffer, and returns the number of sampled rows in the chunk.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private int Gather(ReadOnlySpan<int> rows, int length, ulong[] allPairs, BinPacking packing)
    {
        (Vector128<long> added, Vector128<long> kept) = ChooseRounding(packing);
        Vector128<long>* chunkPairs = _chunkPairs;
        ulong* chunkWords = _chunkWords;
        nint groups = _groups, count = 0, prefetched = rows.Length - Lookahead;
        fixed (ulong* words = _rows.Words, pairs = allPairs)
        fixed (int* indices = rows)
        {
            for (nint i = 0; i < length; i++)
            {
                if (Sse.IsSupported && i < prefetched)
                {
                    nint ahead = indices[i + Lookahead];
                    Sse.Prefetch0(words + (ahead * groups));
                    Sse.Prefetch0(words + (ahead * groups) + groups - 1);
                    Sse.Prefetch0(pairs + ahead);
                }

                nint row = indices[i];
                ulong* from = words + (row * groups), end = from + groups;
                for (ulong* to = chunkWords + count; from < end; to += ChunkStride)
                {
                    *to = *from++;
                }

                chunkPairs[count] = (Vector128.WidenLower(Vector128.CreateScalarUnsafe(pairs[row]).AsInt32()) + added) & kept;
                count += pairs[row] != 0 ? 1 : 0;
            }
        }

        return (int)count;
    }

    /// <summary>Adds the accumulated sums to the histogram, and then clears the accumulators.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Drain(HistogramLayout layout, int weight, int[] slots, Span<long> histogram)
    {
        Vector128<long>* first = _cells + (slots[0] * SlotStride);
        Vector128<long> total = first[byte.MaxValue];
        for (int code = Math.Min(_rows.Slots[slots[0]].Bins, byte.MaxValue) - 1; code >= 0; code--)
        {
            total += first[code];
        }

        AddCells([total], layout, new MergedBins(Parts: 1, Step: 1, Phase: 0), first: 0, weight, histogram);
        foreach (int index in slots)
        {
            BinSlot slot = _rows.Slots[index];
            var cells = new Span<Vector128<long>>(_cells + (index * SlotStride), slot.Bins);
            if (layout.Offsets[slot.Feature] is >= 0 and var offset)
            {
                AddCells(cells, layout, layout.Bins[slot.Feature], slot.FirstBin, weight, histogram[offset..]);
            }

            cells.Clear();
            _cells[(index * SlotStride) + byte.MaxValue] = default;
        }
    }
}
