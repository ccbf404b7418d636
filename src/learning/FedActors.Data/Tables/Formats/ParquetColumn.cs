using ParquetSharp;

namespace FedActors.Data.Tables.Formats;

/// <summary>Streams one column of a row group as text, a batch of values at a time.</summary>
internal abstract class ParquetColumn : IDisposable
{
    /// <summary>Reads this column's values for the next rows. A null value becomes the empty string.</summary>
    /// <exception cref="InvalidDataException">The column has fewer values than its row group has rows.</exception>
    public abstract void Read(Span<string> cells);

    public abstract void Dispose();
}

/// <param name="presentLevel">
/// The Parquet definition level that marks a value as non-null. It accounts for nesting within a struct.
/// </param>
internal sealed class ParquetColumn<T>(ColumnReader<T> reader, short presentLevel, Func<T, string> textOf) : ParquetColumn
    where T : unmanaged
{
    private T[] _values = [];
    private short[] _levels = [];

    public override void Read(Span<string> cells)
    {
        if (_values.Length < cells.Length)
        {
            (_values, _levels) = (new T[cells.Length], new short[cells.Length]);
        }

        while (!cells.IsEmpty)
        {
            // A batch ends at a page boundary, and its byte arrays are valid only until the next batch is read.
            int count = (int)reader.ReadBatch(cells.Length, _levels, default, _values, out _);
            if (count == 0)
            {
                throw new InvalidDataException("a column has fewer values than the file has rows.");
            }

            for (int row = 0, value = 0; row < count; row++)
            {
                cells[row] = presentLevel == 0 || _levels[row] == presentLevel ? textOf(_values[value++]) : "";
            }

            cells = cells[count..];
        }
    }

    public override void Dispose() => reader.Dispose();
}
