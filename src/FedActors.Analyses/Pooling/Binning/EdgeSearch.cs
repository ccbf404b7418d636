namespace FedActors.Analyses.Pooling.Binning;

/// <summary>
/// The seed node's search for the bin edges of one column, using only summed counts. Values are mapped to order-preserving
/// integer keys and counted by the first 12 bits of the key; each later round subdivides the intervals by five more bits. A
/// column with few distinct values gets one bin per value; any other column is cut at quantiles. An interval with a single row
/// is never subdivided, so an outlier's exact value stays hidden.
/// </summary>
/// <param name="Shift">
/// The number of low key bits that remain undetermined after the next round; negative if the search is complete.
/// </param>
/// <param name="Rows">The number of rows that have a value.</param>
/// <param name="UsesQuantiles">
/// Whether the edges are placed at quantiles, because there are more non-empty intervals than bins.
/// </param>
/// <param name="Packed">The intervals that can still become edges, as <see cref="KeyInterval"/> values.</param>
internal sealed record EdgeSearch(int Feature, int Shift, long Rows, bool UsesQuantiles, byte[] Packed)
{
    public static EdgeSearch Start(int feature) => new(feature, EdgeQuery.FirstShift, 0, false, []);

    public static EdgeSearch StartCoarsely(int feature) => Start(feature) with { Shift = EdgeQuery.CoarseShift };

    /// <summary>Whether the search finds only the first and the last interval.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool FindsRange { get; init; }

    [JsonIgnore]
    public bool IsComplete => Shift < 0;

    private bool IsFirst => Packed is [];

    private KeyInterval[] Intervals => MemoryMarshal.Cast<byte, KeyInterval>(Packed).ToArray();

    public EdgeQuery Ask() => new(Feature, Shift, [.. Intervals.Where(each => each.IsOpen != 0).Select(each => each.Lower)]);

    /// <summary>The lower bounds of all bins but the first.</summary>
    public float[] Edges() => [.. Intervals.Skip(1).Select(interval => FloatKey.ValueOf(interval.Lower))];

    /// <summary>The lower bounds of all bins.</summary>
    public float[] LowerBounds() => [.. Intervals.Select(interval => FloatKey.ValueOf(interval.Lower))];

    /// <summary>Returns each bin's lower bound and number of rows. The outer bins include the tails.</summary>
    public IEnumerable<(float Lower, long Rows)> ListBins()
    {
        long[] ranks = [0, .. Intervals.Skip(1).Select(interval => interval.Before), Rows];
        return LowerBounds().Select((lower, bin) => (lower, ranks[bin + 1] - ranks[bin]));
    }

    /// <param name="counts">The sum of the sites' answers to <see cref="Ask"/>.</param>
    /// <param name="allRows">The number of training rows, including those without a value in this column.</param>
    /// <param name="rowsMin">The fewest rows that must lie in or beyond an interval, on each side.</param>
    /// <param name="isExtreme">For each count, whether too few people lie there or beyond; null if only rows count.</param>
    public EdgeSearch Update(ReadOnlySpan<long> counts, int bins, long allRows, int rowsMin = 1, bool[]? isExtreme = null)
    {
        long rows = IsFirst ? System.Numerics.Tensors.TensorPrimitives.Sum(counts) : Rows;
        List<KeyInterval> intervals = Subdivide(counts, isExtreme, rows, rowsMin);
        intervals.RemoveAll(interval => interval.Before + interval.Count < rowsMin || rows - interval.Before < rowsMin);
        if (FindsRange && intervals.Count > 2)
        {
            intervals = [intervals[0], intervals[^1]];
        }

        // A bin code is one byte. If any values are missing, one code is reserved for them, which leaves at most 255 bins.
        bins = rows < allRows ? Math.Min(bins, byte.MaxValue) : bins;
        bool usesQuantiles = UsesQuantiles || intervals.Count > bins;
        long closedMax = usesQuantiles ? Math.Max(1, rows / (4 * bins)) : 1;
        KeyInterval[] kept =
        [
            .. intervals.Where((interval, at) => at == 0 || !usesQuantiles || HasQuantile(interval, bins, rows))
                .Select(interval => interval with { IsOpen = Shift > 0 && interval.Count > closedMax ? interval.IsOpen : 0 }),
        ];
        int next = kept.Any(interval => interval.IsOpen != 0) ? Shift - EdgeQuery.StepBits : -1;
        byte[] packed = MemoryMarshal.AsBytes(kept.AsSpan()).ToArray();
        return this with { Shift = next, Rows = rows, UsesQuantiles = usesQuantiles, Packed = packed };
    }

    /// <summary>Whether the interval contains a quantile, that is, the rank floor(j * rows / bins) for some integer j.</summary>
    private static bool HasQuantile(KeyInterval interval, int bins, long rows) =>
        ((interval.Before * bins) + rows - 1) / rows * rows / bins < interval.Before + interval.Count;

    /// <summary>
    /// The ranks remain those of the first round. If the sites have changed since, the new counts divide each interval's ranks
    /// in proportion, but only real rows decide what is a tail or a single value.
    /// </summary>
    private List<KeyInterval> Subdivide(ReadOnlySpan<long> counts, bool[]? isExtreme, long rows, int rowsMin)
    {
        int parts = IsFirst ? counts.Length : 1 << EdgeQuery.StepBits, start = 0;
        var intervals = new List<KeyInterval>();
        foreach (KeyInterval whole in IsFirst ? [new KeyInterval(int.MinValue, 1, 0, rows)] : Intervals)
        {
            if (whole.IsOpen == 0)
            {
                intervals.Add(whole);
                continue;
            }

            long total = System.Numerics.Tensors.TensorPrimitives.Sum(counts[..parts]), passed = 0;
            long Rank(long count) => whole.Before + (long)((Int128)count * whole.Count / Math.Max(1, total));
            (int known, long beyond) = (intervals.Count, rows - whole.Before - whole.Count);
            for (int part = 0; part < parts; passed += counts[part++])
            {
                bool isTail = Math.Min(whole.Before + passed + counts[part], beyond + total - passed) < rowsMin;
                long ranks = counts[part] == 0 ? 0 : Rank(passed + counts[part]) - Rank(passed);
                if (ranks > 0 && !isTail && isExtreme?[start + part] != true)
                {
                    intervals.Add(new(unchecked(whole.Lower + (part << Shift)), counts[part] > 1 ? 1 : 0, Rank(passed), ranks));
                }
            }

            if (total != whole.Count && intervals.Count == known)
            {
                intervals.Add(whole with { IsOpen = 0 });
            }

            counts = counts[parts..];
            start += parts;
        }

        return intervals;
    }

    /// <param name="IsOpen">1 if the next round subdivides the interval, otherwise 0.</param>
    /// <param name="Before">The number of rows with smaller keys.</param>
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct KeyInterval(int Lower, int IsOpen, long Before, long Count);
}
