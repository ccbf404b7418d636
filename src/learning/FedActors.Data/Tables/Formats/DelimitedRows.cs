using nietras.SeparatedValues;

namespace FedActors.Data.Tables.Formats;

/// <summary>Reads delimited text (RFC 4180, with any line endings) using the Sep parser.</summary>
internal sealed class DelimitedRows : CellRows
{
    // The characters that are trimmed from a cell because they may end a file: zero padding, and the Ctrl+Z end-of-file marker
    // of DOS.
    private const string Ends = "\0\u001A";

    private readonly SepReader _reader;
    private readonly char[] _last = new char[PlainNumber.Room];
    private int _count, _written;
    private long _line;
    private bool _beginsQuoted;

    public DelimitedRows(TextReader text, char delimiter) => _reader = new Sep(delimiter)
        .Reader(options => options with { HasHeader = false, DisableColCountCheck = true, Unescape = true, DisableFastFloat = true })
        .From(text);

    public override long Line => _line;

    public override int Count => _count;

    public override bool BeginsQuoted => _beginsQuoted;

    public override ReadOnlySpan<char> this[int cell]
    {
        get
        {
            ReadOnlySpan<char> text = cell < _written ? _reader.Current[cell].Span : [];
            return text.Length > 0 && (text[0] <= ' ' || text[^1] <= ' ' || text[0] is '\u00A0' or '=' or '\'' || text[^1] == '\u00A0') ? Unquoted(text.Trim(Ends).Trim()) : text;
        }
    }

    public override bool TryAppendEmpty()
    {
        _count++;
        return true;
    }

    public override bool Read()
    {
        if (!MoveNext())
        {
            return false;
        }

        SepReader.Row row = _reader.Current;
        _line = _line == 0 ? 1 : row.LineNumberFrom;
        _count = _written = row.ColCount;
        _beginsQuoted = row.Span.StartsWith('"');
        if (row.LineNumberToExcl - row.LineNumberFrom > 1)
        {
            RequireClosedQuotes(row.Span);
        }

        return true;
    }

    public override void ReadPlain(ReadOnlySpan<int> places, Span<double> numbers, Span<NumberSigns> signs)
    {
        SepReader.Row row = _reader.Current;
        ReadOnlySpan<char> text = row.Span;
        ref char end = ref Unsafe.Add(ref MemoryMarshal.GetReference(text), text.Length);
        for (int i = 0; i < places.Length; i++)
        {
            ReadOnlySpan<char> cell = places[i] < _written ? row[places[i]].Span : [];
            ref char start = ref MemoryMarshal.GetReference(cell);
            if (cell.IsEmpty || Unsafe.ByteOffset(ref start, ref end) < PlainNumber.Room * sizeof(char))
            {
                // Copy the cell, so that the vector load does not read past the end of the row.
                cell.CopyTo(_last);
                start = ref _last[0];
            }

            numbers[i] = PlainNumber.Read(ref start, cell.Length, out signs[i]);
        }
    }

    public override void Dispose() => _reader.Dispose();

    private bool MoveNext()
    {
        try
        {
            return _reader.MoveNext();
        }
        catch (NotSupportedException)
        {
            // The buffer of the CSV parser (the Sep library) cannot hold a row of more than 16 million characters.
            throw Refuse(
                "the row is longer than 16 million characters. Check for a missing closing quote or a wrong "
                + "data.csv.delimiter.");
        }
    }

    /// <summary>
    /// Removes quoting that the Sep parser does not handle: quotes after a space, as in <c>1, "a, b"</c>, and the forms
    /// <c>="02139"</c> and <c>'02139</c>, which stop Excel from converting a value to a number.
    /// </summary>
    private static ReadOnlySpan<char> Unquoted(ReadOnlySpan<char> text) =>
        text is ['=', '"', .. var protectedText, '"'] ? protectedText.Trim()
        : text is ['\'', >= '0' and <= '9', ..] && text[^1] != '\'' ? text[1..]
        : text is ['"', _, .., '"'] ? text[1..^1].ToString().Replace("\"\"", "\"", StringComparison.Ordinal).Trim() : text;

    /// <summary>
    /// Checks a row that spans several lines. A quoted field may contain line breaks, but an unclosed quote would swallow all
    /// rows up to the next quote.
    /// </summary>
    private void RequireClosedQuotes(ReadOnlySpan<char> row)
    {
        char delimiter = _reader.Spec.Sep.Separator;
        bool isOpen = false;
        for (int i = 0; i < row.Length; i++)
        {
            if (row[i] != '"')
            {
                continue;
            }

            bool isFirst = !isOpen && row[..i].TrimEnd(' ') is var before && (before.Length == 0 || before[^1] == delimiter || row[i - 1] == '"');
            if (!isOpen && !isFirst)
            {
                throw Refuse("an unquoted field contains a quote. Enclose the field in quotes, and write each quote inside it "
                    + "twice (\"\")."
                    + (row.Contains("\\\"", StringComparison.Ordinal) ? " A backslash does not escape a quote: in R, write with qmethod = \"double\"." : ""));
            }

            isOpen = !isOpen;
        }

        if (isOpen)
        {
            throw Refuse("a quote that opens here is never closed.");
        }
    }
}
