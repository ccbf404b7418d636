namespace FedActors.Data.Tables.Columns;

/// <summary>
/// Distinguishes codes and compact dates from ordinary numbers. Either kind requires all values to have the same number of
/// digits. The values are codes if some begin with 0, like the postal codes 02139 and 94110, and dates if all look like
/// 20240201. A sample of the cells is sufficient.
/// </summary>
internal struct CodeFinder
{
    // Two-digit values are not treated as codes, because they may be months, days or hours.
    private const int LengthMin = 3, DatesMin = 3;

    // Plausible dates are from 1900 to 2100, plus 9999-12-31, which commonly means "no end date".
    private const double FirstDay = -25_567, EndOfDays = 47_482, LastDay = 2_932_896;

    private static readonly SearchValues<char> Digits = SearchValues.Create("0123456789");

    private int _length, _dates;
    private bool _hasZero;

    /// <summary>Whether all cells so far could be codes.</summary>
    public readonly bool IsOpen => _length >= 0;

    /// <summary>The first cell that begins with 0.</summary>
    public FoundCell First { get; private set; }

    public readonly bool AreCodes => IsOpen && First.Line > 0 && !AreDates && !_hasZero;

    public readonly bool AreDates => IsOpen && _dates >= DatesMin;

    public void Look(ReadOnlySpan<char> cell, long line)
    {
        if (!IsOpen)
        {
            return;
        }

        // It stands for no date, but is no code of the common length.
        if (cell is "0")
        {
            _hasZero = true;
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
