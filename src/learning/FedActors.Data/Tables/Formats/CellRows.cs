namespace FedActors.Data.Tables.Formats;

/// <summary>Reads a file one row at a time, exposing each cell as text.</summary>
internal abstract class CellRows : IDisposable
{
    // The minimum number of dashes in a separator line. One or two dashes denote a missing value.
    private const int StrokesMin = 3;

    private static readonly SearchValues<char> Strokes = SearchValues.Create("-+|=:_*~\u2013\u2014");

    public required string Source { get; init; }

    /// <summary>The one-based line or row number in the file.</summary>
    public abstract long Line { get; }

    public abstract int Count { get; }

    /// <summary>Whether the row begins with a quote.</summary>
    public virtual bool BeginsQuoted => false;

    /// <summary>
    /// The trimmed text of a cell in the current row. The span is valid only until the next call to this reader.
    /// </summary>
    public abstract ReadOnlySpan<char> this[int cell] { get; }

    /// <summary>Returns false unless the source holds the cell as a number. A missing number is NaN.</summary>
    public virtual bool TryGetNumber(int cell, out double number)
    {
        number = 0;
        return false;
    }

    /// <summary>Adds an empty cell to the current row. Returns false if the format keeps no cell in its place.</summary>
    public virtual bool TryAppendEmpty() => false;

    /// <summary>Advances to the next row. Returns false at the end of the file.</summary>
    public abstract bool Read();

    /// <summary>Whether a string could be the start of a separator line, such as a row of dashes.</summary>
    public static bool BeginsWithStroke(ReadOnlySpan<char> text) => text.Length > 0 && Strokes.Contains(text[0]);

    public virtual void Dispose()
    {
    }

    /// <summary>Parses the cells that <see cref="PlainNumber"/> can read, and writes NaN for the others.</summary>
    /// <param name="signs">Receives the evidence about each number's format.</param>
    public virtual void ReadPlain(ReadOnlySpan<int> places, Span<double> numbers, Span<NumberSigns> signs) => numbers.Fill(double.NaN);

    /// <summary>
    /// Whether the row is empty or is only a separator line, like those that databases and SAP print below the header.
    /// </summary>
    public bool IsEmpty()
    {
        int longest = 0, filled = 0;
        for (int cell = 0; cell < Count; cell++)
        {
            ReadOnlySpan<char> text = this[cell];
            if (text.ContainsAnyExcept(Strokes))
            {
                return false;
            }

            (longest, filled) = (Math.Max(longest, text.Length), filled + (text.IsEmpty ? 0 : 1));
        }

        return filled == 0 || longest >= StrokesMin;
    }

    public string[] Texts()
    {
        var texts = new string[Count];
        for (int cell = 0; cell < texts.Length; cell++)
        {
            texts[cell] = this[cell].ToString();
        }

        return texts;
    }

    public virtual MalformedInputException Refuse(string message) => new(Source, $"line {Line}: {message}");
}
