using ParquetSharp;

namespace FedActors.Data.Tables.Formats;

/// <summary>Reads the rows of all parts of a Parquet table. The first row holds the column names.</summary>
internal sealed class ParquetRows(ParquetTable table) : CellRows
{
    private const int BatchCellsMax = 1 << 15, BatchRowsMin = 16;

    private readonly int _batchRowsMax = Math.Max(BatchRowsMin, BatchCellsMax / Math.Max(1, table.Names.Count));
    private readonly ParquetColumn?[] _columns = new ParquetColumn?[table.Names.Count];
    private string[][] _batch = [];
    private ParquetField?[] _fields = [];
    private ParquetFileReader? _file;
    private RowGroupReader? _group;
    private int _part, _nextGroup, _row, _batchRows;
    private long _line, _linesBeforePart, _rowsLeftInGroup;

    public override long Line => _line;

    public override int Count => table.Names.Count;

    public override ReadOnlySpan<char> this[int cell] => _line == 1 ? table.Names[cell] : _batch[cell][_row];

    public override bool Read()
    {
        if (++_line == 1 || ++_row < _batchRows)
        {
            return true;
        }

        for (; _part < table.Parts.Count; _part++)
        {
            if (table.Parts[_part].Guard(Source, ReadBatch))
            {
                return true;
            }

            Dispose();
        }

        return false;
    }

    public override MalformedInputException Refuse(string message) => table.Parts.ElementAtOrDefault(_part) is { Name.Length: > 0 } part
        ? new MalformedInputException(Source, $"{part.Name}, row {_line - _linesBeforePart}: {message}") : base.Refuse(message);

    public override void Dispose()
    {
        CloseGroup();
        _file?.Dispose();
        _file = null;
    }

    /// <summary>Reads the next batch of rows from the current part file. Returns false at the end of that file.</summary>
    private bool ReadBatch()
    {
        ParquetFileReader file = _file ?? OpenPart(table.Parts[_part]);
        while (_rowsLeftInGroup <= 0)
        {
            if (_nextGroup == file.FileMetaData.NumRowGroups)
            {
                return false;
            }

            OpenGroup(file);
        }

        (_row, _batchRows) = (0, (int)Math.Min(_rowsLeftInGroup, _batchRowsMax));
        _rowsLeftInGroup -= _batchRows;
        for (int i = 0; i < _columns.Length; i++)
        {
            _columns[i]?.Read(_batch[i].AsSpan(0, _batchRows));
        }

        return true;
    }

    private ParquetFileReader OpenPart(ParquetPart part)
    {
        _file = part.Open();
        ILookup<string, ParquetField> fields = ParquetField.AllOf(_file.FileMetaData).ToLookup(field => field.Name, StringComparer.Ordinal);

        // Match columns with duplicate names by their order of occurrence, so that the header check can compare their values.
        var seen = new Dictionary<string, int>(StringComparer.Ordinal);
        _fields = [.. table.Names.Select(name => fields[name].ElementAtOrDefault(CollectionsMarshal.GetValueRefOrAddDefault(seen, name, out _)++))];
        _batch = [.. table.Names.Select(name => Enumerable.Repeat(part.Partition.GetValueOrDefault(name, ""), _batchRowsMax).ToArray())];
        (_nextGroup, _linesBeforePart) = (0, _line - 1);
        return _file;
    }

    private void OpenGroup(ParquetFileReader file)
    {
        CloseGroup();
        _group = file.RowGroup(_nextGroup++);
        _rowsLeftInGroup = _group.MetaData.NumRows;
        for (int i = 0; i < _columns.Length && _rowsLeftInGroup > 0; i++)
        {
            _columns[i] = _fields[i] is { Open: { } open } field ? open(_group.Column(field.Leaf)) : null;
        }
    }

    private void CloseGroup()
    {
        Array.ForEach(_columns, column => column?.Dispose());
        Array.Clear(_columns);
        _group?.Dispose();
        _group = null;
    }
}
