namespace FedActors.Data.Tables.Formats;

/// <summary>The rows of a file as text in cells, one row at a time.</summary>
internal abstract class CellRows : IDisposable
{
    // A single stroke, or two, is a missing value.
    private const int StrokesMin = 3;

    private static readonly SearchValues<char> Strokes = SearchValues.Create("-+|=:_*~\u2013\u2014");

    public required string Source { get; init; }

    /// <summary>The line or row of the file, from 1.</summary>
    public abstract long Line { get; }

    public abstract int Count { get; }

    /// <summary>Whether the row begins with a quote.</summary>
    public virtual bool BeginsQuoted => false;

    /// <summary>The text of a cell without spaces around it; valid until the next call.</summary>
    public abstract ReadOnlySpan<char> this[int cell] { get; }

    /// <summary>Goes to the next row; false at the end.</summary>
    public abstract bool Read();

    /// <summary>Whether a text may begin a line of strokes.</summary>
    public static bool BeginsWithStroke(ReadOnlySpan<char> text) => text.Length > 0 && Strokes.Contains(text[0]);

    public virtual void Dispose()
    {
    }

    /// <summary>Reads the numbers of the row that <see cref="PlainNumber"/> can read; NaN stands for other cells.</summary>
    /// <param name="signs">Receives what their spelling shows.</param>
    public virtual void ReadPlain(ReadOnlySpan<int> places, Span<double> numbers, Span<NumberSigns> signs) => numbers.Fill(double.NaN);

    /// <summary>Whether the row holds nothing, or only a line drawn with strokes, as databases and SAP have it below the names.</summary>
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
