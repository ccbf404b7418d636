namespace FedActors.Data.Tables.Columns;

/// <summary>Tells codes and dates from numbers: all have as many digits, and some begin with 0, as the zip codes 02139 and 94110, or all are days, as 20240201. It needs to see some of the cells, not all.</summary>
internal struct CodeFinder
{
    // Months, days and hours have two digits, too.
    private const int LengthMin = 3, DatesMin = 3;

    // From 1900 to 2100, and the last day of all, which stands for no end.
    private const double FirstDay = -25_567, EndOfDays = 47_482, LastDay = 2_932_896;

    private static readonly SearchValues<char> Digits = SearchValues.Create("0123456789");

    private int _length, _dates;

    /// <summary>Whether all cells until now may be codes.</summary>
    public readonly bool IsOpen => _length >= 0;

    /// <summary>The first that begins with 0.</summary>
    public FoundCell First { get; private set; }

    public readonly bool AreCodes => IsOpen && First.Line > 0 && !AreDates;

    public readonly bool AreDates => IsOpen && _dates >= DatesMin;

    public void Look(ReadOnlySpan<char> cell, long line)
    {
        if (!IsOpen)
        {
            return;
        }

        _length = cell.Length >= LengthMin && (_length == 0 || _length == cell.Length) && !cell.ContainsAnyExcept(Digits) ? cell.Length : -1;
        bool isDate = DateText.TryReadCompact(cell, out double days) && days is (>= FirstDay and < EndOfDays) or (>= LastDay and < LastDay + 1);
        _dates = isDate && _dates >= 0 ? _dates + 1 : cell.ContainsAnyExcept('0') ? -1 : _dates;
        if (IsOpen && First.Line == 0 && cell[0] == '0')
        {
            First = new FoundCell(line, cell.ToString());
        }
    }
}
