namespace FedActors.Data.Tables.Scanning;

/// <summary>Hands the cells of each row to their columns. Plain numbers are read first, all of a row at once.</summary>
/// <param name="columns">The columns of the file; those that are null or done are passed over.</param>
/// <param name="cells">Which cells hold no value.</param>
internal sealed class RowScan(ColumnScan?[] columns, Cells cells)
{
    private readonly ColumnScan[] _columns = [.. columns.OfType<ColumnScan>().Where(column => !column.IsDone)];
    private readonly int[] _places = [.. columns.Index().Where(column => column.Item is { IsDone: false }).Select(column => column.Index)];
    private readonly double[] _numbers = new double[columns.Length];
    private readonly NumberSigns[] _signs = new NumberSigns[columns.Length];

    /// <param name="isSampled">Whether the columns keep its numbers in their samples.</param>
    /// <param name="values">What a kept row has for it, by column of the file.</param>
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
                column.AddSample(values[place], rows, place);
            }
        }
    }

    /// <summary>Keeps some of the sampled rows.</summary>
    public void Thin(int[] kept) => Array.ForEach(_columns, column => column.Thin(kept));
}
