namespace FedActors.Data.Tables.Scanning;

/// <summary>Chooses rows evenly from a table whose length nobody knows yet, the same ones each time: all at first, then every second, every fourth ..., by a hash of their number.</summary>
/// <param name="rowsMax">The most rows to keep, two or more.</param>
internal sealed class RowSample(int rowsMax)
{
    private readonly List<long> _rows = [];
    private ulong _mask;

    /// <summary>Whether the row is chosen. Before the sample grows too large, <paramref name="keep"/> is told which of the chosen rows stay.</summary>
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

    // The last step of SplitMix64: neighbouring rows get unlike bits.
    private static ulong Hash(long row)
    {
        ulong mixed = (ulong)row * 0x9E3779B97F4A7C15;
        mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9;
        mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EB;
        return mixed ^ (mixed >> 31);
    }
}
