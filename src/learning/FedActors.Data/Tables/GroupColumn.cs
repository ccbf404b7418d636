namespace FedActors.Data.Tables;

/// <summary>
/// Assigns a number to each distinct value of the <see cref="TableOptions.Group"/> column in order of first appearance,
/// ignoring differences in spelling. A row without a value forms its own group.
/// </summary>
internal sealed class GroupColumn(int place, Cells cells)
{
    private readonly Dictionary<string, int> _known = new(StringComparer.Ordinal);
    private readonly List<int> _ofRows = [];
    private int _count;

    public IReadOnlyList<int> OfRows => _ofRows;

    /// <summary>Returns the normalised group key of a row, or null if the row has no value.</summary>
    public string? KeyOf(CellRows row) => cells.IsMissingNumber(row[place]) ? null : CategoryKey.Of(row[place].ToString());

    public void Add(CellRows row)
    {
        string? value = KeyOf(row);
        _ofRows.Add(value is null || _known.TryAdd(value, _count) ? _count++ : _known[value]);
    }
}
