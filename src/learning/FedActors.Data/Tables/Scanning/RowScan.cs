namespace FedActors.Data.Tables.Scanning;

/// <summary>
/// Passes the cells of each row to their column scans. The plain numbers of a row are parsed first, in one batch.
/// </summary>
/// <param name="columns">The scan of each column in the file. Null entries and completed scans are skipped.</param>
/// <param name="cells">The rules for recognising cells with missing values.</param>
internal sealed class RowScan(ColumnScan?[] columns, Cells cells)
{
    private readonly ColumnScan[] _columns = [.. columns.OfType<ColumnScan>().Where(column => !column.IsDone)];
    private readonly int[] _places = [.. columns.Index().Where(column => column.Item is { IsDone: false }).Select(column => column.Index)];
    private readonly double[] _numbers = new double[columns.Length];
    private readonly NumberSigns[] _signs = new NumberSigns[columns.Length];

    /// <param name="isSampled">Whether the row's numbers are added to the columns' samples.</param>
    /// <param name="values">Receives the row's values for the cache, by file column.</param>
    public void Add(CellRows rows, bool isSampled, Span<float> values)
    {
        rows.ReadPlain(_places, _numbers, _signs);
        if (cells.HaveNumbers)
        {
            cells.Mark(_numbers.AsSpan(0, _places.Length));
        }

        long line = rows.Line;
        for (int i = 0; i < _columns.Length; i++)
        {
            ColumnScan column = _columns[i];
            int place = _places[i];
            if (!column.TryAddPlain(_numbers[i], _signs[i]))
            {
                values[place] = column.Add(rows[place], line, isSampled);
                continue;
            }

            values[place] = (float)_numbers[i];
            if (isSampled)
            {
                column.AddSample(_numbers[i], rows, place);
            }
        }
    }

    /// <summary>Reduces every column's sample to the entries at the given indices.</summary>
    public void Thin(int[] kept) => Array.ForEach(_columns, column => column.Thin(kept));
}
