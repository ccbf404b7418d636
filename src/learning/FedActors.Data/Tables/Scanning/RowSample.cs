namespace FedActors.Data.Tables.Scanning;

/// <summary>
/// Samples rows uniformly and deterministically from a table of unknown length. It starts with all rows and halves the sampling
/// rate whenever the sample is full, selecting by a hash of the row number.
/// </summary>
/// <param name="rowsMax">The maximum number of rows to keep, at least 2.</param>
internal sealed class RowSample(int rowsMax)
{
    private readonly List<long> _rows = [];
    private ulong _mask;

    /// <summary>
    /// Returns whether the row is sampled. When the sample is halved, <paramref name="keep"/> receives the indices of the
    /// sampled rows that remain.
    /// </summary>
    public bool Takes(long row, Action<int[]> keep)
    {
        if ((Hash(row) & _mask) != 0)
        {
            return false;
        }

        while (_rows.Count == rowsMax)
        {
            _mask = (_mask << 1) | 1;
            int[] kept = [.. Enumerable.Range(0, _rows.Count).Where(i => (Hash(_rows[i]) & _mask) == 0)];
            keep(kept);
            long[] rows = [.. kept.Select(i => _rows[i])];
            _rows.Clear();
            _rows.AddRange(rows);
        }

        if ((Hash(row) & _mask) != 0)
        {
            return false;
        }

        _rows.Add(row);
        return true;
    }

    // The finaliser of SplitMix64, which gives neighbouring rows unrelated bits.
    private static ulong Hash(long row)
    {
        ulong mixed = (ulong)row * 0x9E3779B97F4A7C15;
        mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9;
        mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EB;
        return mixed ^ (mixed >> 31);
    }
}
