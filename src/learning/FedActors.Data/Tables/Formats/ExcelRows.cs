using System.Text.RegularExpressions;
using ExcelDataReader;

namespace FedActors.Data.Tables.Formats;

/// <summary>Reads the rows of an Excel worksheet, limited to the given number of columns.</summary>
internal sealed partial class ExcelRows(IExcelDataReader reader, int width) : CellRows
{
    // Day 0 in each of Excel's two date systems. ExcelDataReader returns a time without a date as a time on day 0.
    private static readonly DateTime DayZero = new(1899, 12, 31), MacDayZero = new(1904, 1, 1);

    // Excel stores the value of a vertically merged cell only in its first row, but the value applies to all of the merged
    // rows.
    private readonly ILookup<long, CellRange> _merged = (reader.MergeCells ?? []).Where(range => range.ToRow > range.FromRow).ToLookup(range => range.FromRow + 1L);
    private readonly Dictionary<int, (long LastLine, string Text)> _open = [];
    private string[] _cells = [];
    private long _line;

    public override long Line => _line;

    public override int Count => _cells.Length;

    public override ReadOnlySpan<char> this[int cell] => _cells[cell];

    public override bool Read()
    {
        if (!MoveNext())
        {
            return false;
        }

        _line++;
        _cells = [.. Enumerable.Range(0, width).Select(TextOf)];
        foreach ((int column, (long lastLine, string text)) in _open)
        {
            _cells[column] = _line <= lastLine ? text : _cells[column];
        }

        foreach (CellRange range in _merged[_line].Where(range => range.FromColumn < _cells.Length))
        {
            _open[range.FromColumn] = (range.ToRow + 1, _cells[range.FromColumn]);
        }

        return true;
    }

    public override void Dispose() => reader.Dispose();

    private bool MoveNext()
    {
        try
        {
            return reader.Read();
        }
        catch (Exception error) when (error is InvalidDataException or System.Xml.XmlException or ExcelDataReader.Exceptions.ExcelReaderException)
        {
            throw Refuse($"the workbook is damaged from this row onwards: {error.Message}");
        }
    }

    private string TextOf(int cell) => reader.GetValue(cell) switch
    {
        // A cell displayed as 1.25 % is stored as 0.0125. Return the displayed value with its percent sign, because other sites
        // may write the same value as 1.25.
        double and > -1e9 and < 1e9 and var share when reader.GetNumberFormatString(cell)?.Contains('%') == true => $"{TypedText.Of((decimal)share * 100)}%",
        DateTime { Year: <= 1904 } moment => TextOf(moment, Literals().Replace(reader.GetNumberFormatString(cell) ?? "", "")),
        var value => TypedText.Of(value),
    };

    private static string TextOf(DateTime moment, string format)
    {
        (bool showsDay, bool showsTime) = (format.AsSpan().ContainsAny("dDyY"), format.AsSpan().ContainsAny("hHsS"));
        if (moment.Date <= DayZero)
        {
            // Treat a date of 0 as an empty cell: a formula that refers to an empty cell gives 0, which a date format shows as
            // 1900-01-00.
            return showsTime || moment.TimeOfDay != default ? TypedText.Of(moment.TimeOfDay) : "";
        }

        return showsDay || !showsTime ? TypedText.Of(moment) : TypedText.Of(moment - (moment < MacDayZero ? DayZero : MacDayZero));
    }

    /// <summary>Matches the literal parts of a number format: quoted text, colours and locales.</summary>
    [GeneratedRegex("""("[^"]*"|\[[^\]]*\]|\\.)""")]
    private static partial Regex Literals();
}
