using System.Text.RegularExpressions;

namespace FedActors.Data.Tables.Formats;

/// <summary>Reads text whose fields are separated by one or more spaces.</summary>
internal sealed partial class SpacedRows(TextReader text) : CellRows
{
    private readonly List<Range> _cells = [];
    private string _row = "";
    private long _line;
    private int _quotedNames;

    public override long Line => _line;

    public override int Count => _cells.Count;

    public override bool BeginsQuoted => _row.StartsWith('"');

    public override ReadOnlySpan<char> this[int cell] => _row.AsSpan(_cells[cell]) is var field && field.Contains('"') && IsQuoted(cell)
        ? field.ToString().Replace("\"\"", "\"", StringComparison.Ordinal).Replace("\\\"", "\"", StringComparison.Ordinal).Trim() : field.Trim();

    public override bool Read()
    {
        if (text.ReadLine() is not { } row)
        {
            return false;
        }

        _row = row;
        _line++;
        _cells.Clear();
        for (int i = 0; i < row.Length;)
        {
            int from = i;
            bool isQuoted = row[i] == '"';
            i = isQuoted ? ClosingQuote(row, i) : row.AsSpan(i).IndexOfAny(' ', '\t') is var gap and >= 0 ? i + gap : row.Length;
            i = i < 0 ? row.Length : i;
            if (i > from)
            {
                _cells.Add(isQuoted ? (from + 1)..i : from..i);
            }

            i++;
        }

        if (_line == 1)
        {
            _quotedNames = Enumerable.Range(0, Count).All(IsQuoted) ? Count : 0;
        }
        else if (_quotedNames > 0 && Count > _quotedNames + (BeginsQuoted && _row.Length > 1 && char.IsAsciiDigit(_row[1]) ? 1 : 0))
        {
            JoinTimestamps();
        }

        return true;
    }

    public override void Dispose() => text.Dispose();

    /// <summary>R's write.table puts a backslash before a quote within a field; other programs double the quote.</summary>
    private static int ClosingQuote(string row, int opening)
    {
        int quote = row.IndexOf('"', opening + 1);
        while (quote >= 0 && quote + 1 < row.Length && (row[quote - 1] == '\\' ? IsEscaped(row, quote) : row[quote + 1] == '"'))
        {
            quote = row.IndexOf('"', quote + (row[quote - 1] == '\\' ? 1 : 2));
        }

        return quote;
    }

    /// <summary>
    /// Whether a quote that follows a backslash is escaped. R does not escape backslashes, so a field may end with a backslash,
    /// in which case the quote closes the field and the next quote opens a new one.
    /// </summary>
    private static bool IsEscaped(string row, int quote) => row[quote + 1] != ' '
        || (row.IndexOf('"', quote + 1) is >= 0 and var next && (row[next - 1] != ' ' || next + 1 == row.Length || row[next + 1] == ' '));

    /// <summary>
    /// Rejoins timestamps that were split at the space between date and time. R quotes column names, but not timestamps.
    /// </summary>
    private void JoinTimestamps()
    {
        for (int cell = 0; cell + 1 < Count; cell++)
        {
            Range both = _cells[cell].Start.._cells[cell + 1].End;
            if (Timestamp().IsMatch(_row.AsSpan(both)))
            {
                _cells[cell] = both;
                _cells.RemoveAt(cell + 1);
            }
        }
    }

    [GeneratedRegex("^[0-9]{4}-[0-9]{2}-[0-9]{2} [0-9]{2}:[0-9]{2}[0-9:.]*$")]
    private static partial Regex Timestamp();

    private bool IsQuoted(int cell) => _cells[cell].Start.Value is > 0 and var start && _row[start - 1] == '"';
}
