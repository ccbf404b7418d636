namespace FedActors.Data.Tables.Formats;

/// <summary>A file's rows with computed cells, which replace some of its cells or follow them.</summary>
/// <param name="lines">The ascending line numbers of the rows that are read.</param>
/// <param name="computed">For each cell, the index of its computed column, or -1 for the file's own cell.</param>
/// <param name="textOf">Returns the text of a computed column for a position in <paramref name="lines"/>.</param>
internal sealed class ExtendedRows(CellRows inner, long[] lines, int[] computed, Func<int, int, string> textOf) : CellRows
{
    private int _row = -1;

    public override long Line => inner.Line;

    public override int Count => computed.Length;

    public override ReadOnlySpan<char> this[int cell] => computed[cell] < 0 ? inner[cell] : textOf(computed[cell], _row);

    public override bool Read()
    {
        for (_row++; _row < lines.Length && inner.Read();)
        {
            if (inner.Line == lines[_row])
            {
                return true;
            }
        }

        return false;
    }

    public override void Dispose() => inner.Dispose();
}
