using FedActors.Analyses.Pooling.Binning;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Histograms;

/// <summary>
/// A range of up to 256 consecutive bins of a feature, encoded in one byte per row. Code 255 means "no bin" unless the range
/// has 256 bins.
/// </summary>
internal readonly record struct BinSlot(int Feature, int FirstBin, int Bins);

/// <summary>
/// A subset of a site's rows with each feature value replaced by its bin. The bins are stored by column. Trees that read most
/// features also get them in groups of slots (ranges of up to 256 bins).
/// </summary>
internal sealed class BinnedRows
{
    /// <summary>The number of slots (ranges of up to 256 bins) whose histograms fit in the L1 cache together.</summary>
    public const int GroupSlots = 7;

    private const int SlotBins = byte.MaxValue, ReadRows = 256;

    private readonly List<BinSlot> _slots = [];
    private readonly List<byte[]> _codes = [];
    private Memory<ulong>? _words;

    public BinnedRows(TreeProblem problem, BoostSetup setup, ISiteData data, ReadOnlySpan<int> rows)
    {
        (Count, Narrow, Wide) = (rows.Length, new byte[]?[problem.Features.Count], new ushort[]?[problem.Features.Count]);
        var bins = new ushort[Count];
        foreach ((int feature, StudyColumn column) in problem.Features.Index())
        {
            int count = setup.BinsOf(problem, feature);
            Encode(data.ColumnOf(column.Name), rows, column.Levels is null ? setup.Edges[feature] : null, count, bins);
            if (count <= SlotBins || (count == SlotBins + 1 && !bins.Contains((ushort)count)))
            {
                Narrow[feature] = AddSlot(new BinSlot(feature, 0, count), bins);
                continue;
            }

            Wide[feature] = [.. bins];
            for (int first = 0; first < count; first += SlotBins)
            {
                AddSlot(new BinSlot(feature, first, Math.Min(SlotBins, count - first)), bins);
            }
        }
    }

    public int Count { get; }

    public IReadOnlyList<BinSlot> Slots => _slots;

    /// <summary>The code of each row, by slot.</summary>
    public IReadOnlyList<byte[]> Codes => _codes;

    /// <summary>
    /// For each feature, the one-byte bin code of each row, or null if the feature's bin codes do not fit in one byte.
    /// </summary>
    public byte[]?[] Narrow { get; }

    /// <summary>
    /// For each feature, the bin index of each row, or null if the feature's bin codes fit in one byte. A missing value is
    /// encoded as the number of bins.
    /// </summary>
    public ushort[]?[] Wide { get; }

    public int Groups => (_slots.Count + GroupSlots - 1) / GroupSlots;

    /// <summary>
    /// The bin codes of each row, as one 64-bit word per group of slots (ranges of up to 256 bins). The first slot of a group
    /// is the lowest byte. The words start at a cache line boundary, so that a row spans as few cache lines as possible.
    /// </summary>
    public ReadOnlySpan<ulong> Words => (_words ??= Interleave()).Span;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Encode(NumberColumn column, ReadOnlySpan<int> rows, float[]? edges, int missing, Span<ushort> bins)
    {
        var search = new KeySearch(Array.ConvertAll(edges ?? [], FloatKey.Of));
        Span<double> cells = stackalloc double[ReadRows];
        for (int i = 0; i < rows.Length; i++)
        {
            if (i % ReadRows == 0)
            {
                column.Gather(rows.Slice(i, Math.Min(ReadRows, rows.Length - i)), cells);
            }

            double cell = cells[i % ReadRows];
            bins[i] = (ushort)(edges is null ? (cell >= 0 && cell < missing ? (int)cell : missing)
                : double.IsNaN(cell) ? missing : search.Rank(FloatKey.Of(TreeModel.FeatureValue(cell))));
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private byte[] AddSlot(BinSlot slot, ushort[] bins)
    {
        var codes = new byte[bins.Length];
        for (int i = 0; i < codes.Length; i++)
        {
            uint code = (uint)(bins[i] - slot.FirstBin);
            codes[i] = code < (uint)slot.Bins ? (byte)code : byte.MaxValue;
        }

        _slots.Add(slot);
        _codes.Add(codes);
        return codes;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private unsafe Memory<ulong> Interleave()
    {
        const int Block = 1024, LineWords = 8;
        int groups = Groups;
        ulong[] pinned = GC.AllocateArray<ulong>(checked((Count * groups) + LineWords), pinned: true);
        Memory<ulong> words = pinned.AsMemory((int)(-(nint)Unsafe.AsPointer(ref pinned[0]) / sizeof(ulong) & (LineWords - 1)));
        for (int start = 0; start < Count; start += Block)
        {
            for (int slot = 0; slot < _codes.Count; slot++)
            {
                ReadOnlySpan<byte> codes = _codes[slot].AsSpan(start, Math.Min(Block, Count - start));
                Span<ulong> target = words.Span[((start * groups) + (slot / GroupSlots))..];
                int shift = 8 * (slot % GroupSlots);
                for (int i = 0; i < codes.Length; i++)
                {
                    target[i * groups] |= (ulong)codes[i] << shift;
                }
            }
        }

        return words;
    }
}
