namespace FedActors.Analyses.SavedModels.TreeModels;

/// <summary>
/// Converts a block of rows to integer keys that need no test for missing values. A numeric feature has one column of keys in
/// which missing values are smallest, and one in which they are largest. A categorical value's key is its level index plus 1,
/// or 0 if it is missing. Only the columns that a split uses are computed.
/// </summary>
internal sealed class FeatureKeys(IReadOnlyList<StudyColumn> features)
{
    /// <summary>With this many rows per block, the keys of a few dozen features fit in the L1 cache.</summary>
    public const int BlockRows = 64;

    /// <summary>A threshold that is greater than every key, so that no row reaches it.</summary>
    public const int Unreached = int.MaxValue;

    private const int MissingLeft = int.MinValue, MissingRight = Unreached - 1, MissingLevel = 0;

    private readonly OrderedDictionary<(int Feature, int Missing), StudyColumn> _columns = [];

    /// <summary>The number of keys in a block. Leaves read the first column, so a block always has at least one column.</summary>
    public int Length => Math.Max(1, _columns.Count) * BlockRows;

    /// <summary>Maps a number to an integer key, preserving order.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int OfNumber(float value)
    {
        int bits = BitConverter.SingleToInt32Bits(value);
        return bits ^ ((bits >> 31) & int.MaxValue);
    }

    public int LevelsOf(TreeNode split) => features[split.Feature].Levels?.Count ?? 0;

    /// <summary>
    /// Returns the offset, within a block, of the key column that a split tests. Adds the column if no earlier split uses it.
    /// </summary>
    public uint OffsetOf(TreeNode split)
    {
        int missing = split.RightLevels is not null ? MissingLevel : split.MissingGoesLeft ? MissingLeft : MissingRight;
        _columns.TryAdd((split.Feature, missing), features[split.Feature], out int index);
        return (uint)(index * BlockRows);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Fill(ISiteData data, ReadOnlySpan<int> rows, Span<int> block)
    {
        Span<double> cells = stackalloc double[BlockRows];
        for (int index = 0; index < _columns.Count; index++)
        {
            ((_, int missing), StudyColumn column) = _columns.GetAt(index);
            data.ColumnOf(column.Name).Gather(rows, cells);
            Span<int> keys = block.Slice(index * BlockRows, rows.Length);
            int levels = column.Levels?.Count ?? 0;
            for (int i = 0; i < keys.Length; i++)
            {
                double cell = cells[i];
                keys[i] = missing == MissingLevel ? (cell >= 0 && cell < levels ? (int)cell + 1 : missing)
                    : double.IsNaN(cell) ? missing : OfNumber(TreeModel.FeatureValue(cell));
            }
        }
    }
}
