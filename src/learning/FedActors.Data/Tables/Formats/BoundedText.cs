namespace FedActors.Data.Tables.Formats;

/// <summary>
/// A text reader that rejects a line as soon as it exceeds <see cref="TableLimits"/>, so that callers never have to buffer an
/// oversized line.
/// </summary>
/// <param name="delimiter">The field delimiter; null if it is not known yet.</param>
internal sealed class BoundedText(TextReader text, string source, char? delimiter) : TextReader
{
    private const int BlockLength = 1 << 16;

    private readonly char[] _block = new char[BlockLength];
    private int _next, _end;
    private long _lineLength, _lineDelimiters;

    public override int Peek() => _next < _end || Fill() ? _block[_next] : -1;

    public override int Read() => _next < _end || Fill() ? _block[_next++] : -1;

    public override int Read(char[] buffer, int index, int count) => Read(buffer.AsSpan(index, count));

    public override int Read(Span<char> buffer)
    {
        if (_next == _end)
        {
            return ReadChecked(buffer[..Math.Min(buffer.Length, BlockLength)]);
        }

        int count = Math.Min(buffer.Length, _end - _next);
        _block.AsSpan(_next, count).CopyTo(buffer);
        _next += count;
        return count;
    }

    public override string? ReadLine()
    {
        StringBuilder? start = null;
        while (_next < _end || Fill())
        {
            ReadOnlySpan<char> rest = _block.AsSpan(_next.._end);
            int length = rest.IndexOfAny('\r', '\n');
            if (length >= 0)
            {
                string line = start?.Append(rest[..length]).ToString() ?? rest[..length].ToString();
                _next += length;
                if (Read() == '\r' && Peek() == '\n')
                {
                    _next++;
                }

                return line;
            }

            (start ??= new StringBuilder()).Append(rest);
            _next = _end;
        }

        return start?.ToString();
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            text.Dispose();
        }

        base.Dispose(disposing);
    }

    private bool Fill()
    {
        (_next, _end) = (0, ReadChecked(_block));
        return _end > 0;
    }

    /// <summary>
    /// Reads a block of text and enforces the limits on line length and field count. A block is shorter than both limits, so
    /// only a line that spans several blocks can exceed them.
    /// </summary>
    private int ReadChecked(Span<char> block)
    {
        int count = text.Read(block), lastEnd = block[..count].LastIndexOfAny('\r', '\n');
        ReadOnlySpan<char> open = block[(lastEnd + 1)..count];
        _lineLength = (lastEnd < 0 ? _lineLength : 0) + open.Length;
        _lineDelimiters = (lastEnd < 0 ? _lineDelimiters : 0) + (delimiter is { } known ? open.Count(known) : 0);
        if (_lineLength > TableLimits.LineCharactersMax || _lineDelimiters >= TableLimits.ColumnsMax)
        {
            string size = _lineLength > TableLimits.LineCharactersMax ? $"{TableLimits.LineCharactersMax:#,0} characters" : $"{TableLimits.ColumnsMax:#,0} fields";
            throw new MalformedInputException(source,
                $"a line has more than {size}. Check that the file is a table with one row per line.");
        }

        return count;
    }
}
