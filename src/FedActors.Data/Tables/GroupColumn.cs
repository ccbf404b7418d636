namespace FedActors.Data.Tables;

/// <summary>Numbers the values of <see cref="TableOptions.Group"/> as they first appear, in whichever spelling. A row without a value is a group by itself.</summary>
internal sealed class GroupColumn(int place, Cells cells)
{
    private readonly Dictionary<string, int> _known = new(StringComparer.Ordinal);
    private readonly List<int> _ofRows = [];
    private int _count;

    public IReadOnlyList<int> OfRows => _ofRows;

    /// <summary>What the rows of a group have in common; null for a row without a value.</summary>
    public string? KeyOf(CellRows row) => cells.IsMissingNumber(row[place]) ? null : CategoryKey.Of(row[place].ToString());

    public void Add(CellRows row)
    {
        string? value = KeyOf(row);
        _ofRows.Add(value is null || _known.TryAdd(value, _count) ? _count++ : _known[value]);
    }
}
