namespace FedActors.Analyses.TreeModels;

/// <summary>
/// Converts a block of rows to integer keys that need no test for missing values. A numeric feature has one column of keys in which
/// missing values are smallest, and one in which they are largest. A category has the key 0 if it is missing, or its level plus 1.
/// Only the columns that a split uses are computed.
/// </summary>
internal sealed class FeatureKeys(IReadOnlyList<StudyColumn> features)
{
    /// <summary>The keys of a block with some tens of features fit the first-level cache.</summary>
    public const int BlockRows = 64;

    /// <summary>A threshold above every key.</summary>
    public const int Unreached = int.MaxValue;

    private const int MissingLeft = int.MinValue, MissingRight = Unreached - 1, MissingLevel = 0;

    private readonly OrderedDictionary<(int Feature, int Missing), StudyColumn> _columns = [];

    /// <summary>The number of keys in a block. Leaves read the first column, so there is always one.</summary>
    public int Length => Math.Max(1, _columns.Count) * BlockRows;

    /// <summary>Returns an integer with the same order as the number.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int OfNumber(float value)
    {
        int bits = BitConverter.SingleToInt32Bits(value);
        return bits ^ ((bits >> 31) & int.MaxValue);
    }

    public int LevelsOf(TreeNode split) => features[split.Feature].Levels?.Count ?? 0;

    /// <summary>Returns the offset in a block of the column that a split compares, and adds that column if it is new.</summary>
    public uint OffsetOf(TreeNode split)
    {
        int missing = split.RightLevels is not null ? MissingLevel : split.MissingGoesLeft ? MissingLeft : MissingRight;
        _columns.TryAdd((split.Feature, missing), features[split.Feature], out int index);
        return (uint)(index * BlockRows);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Fill(ISiteData data, ReadOnlySpan<int> rows, Span<int> block)
    {
        for (int index = 0; index < _columns.Count; index++)
        {
            ((_, int missing), StudyColumn column) = _columns.GetAt(index);
            ReadOnlySpan<double> cells = data[column.Name];
            Span<int> keys = block.Slice(index * BlockRows, rows.Length);
            int levels = column.Levels?.Count ?? 0;
            for (int i = 0; i < keys.Length; i++)
            {
                double cell = cells[rows[i]];
                keys[i] = missing == MissingLevel ? (cell >= 0 && cell < levels ? (int)cell + 1 : missing)
                    : double.IsNaN(cell) ? missing : OfNumber(TreeModel.FeatureValue(cell));
            }
        }
    }
}
