using System.Data;
using System.Data.Common;

namespace FedActors.Data.Sql;

/// <summary>Writes typed values as the CSV text that a table is read from, and records the type of each column.</summary>
internal sealed class RowWriter(Stream file)
{
    private static readonly SearchValues<char> NeedQuotes = SearchValues.Create(",\"\r\n");

    private readonly StreamWriter _text = new(file, new UTF8Encoding(false), bufferSize: 1 << 14, leaveOpen: true);

    // In SQLite each value has its own type, so the values decide, not the declaration.
    private StoredType?[] _types = [];
    private SuppliedColumn[] _columns = [];
    private bool _hasRow;

    /// <summary>Whether times are written with their offsets. Otherwise they become UTC.</summary>
    public bool KeepsOffsets { get; init; }

    public IReadOnlyList<SuppliedColumn> Columns => _columns;

    public IReadOnlyList<string> Names { get; private set; } = [];

    /// <summary>Returns a value as a cell that parses unambiguously.</summary>
    public static string FormatCell(object? value, bool keepsOffset = false) => value switch
    {
        DBNull => "",
        DateOnly day => TypedText.Of(day.ToDateTime(default)),
        TimeOnly time => TypedText.Of(time.ToTimeSpan()),
        DateTimeOffset { Offset.Ticks: not 0 } time when keepsOffset => TypedText.FormatWithOffset(time),
        DateTimeOffset instant => TypedText.Of(instant.UtcDateTime),
        byte[] bytes => $"\\x{Convert.ToHexStringLower(bytes)}",
        Array items => $"{{{string.Join(',', items.Cast<object?>().Select(item => FormatCell(item)))}}}",
        _ => TypedText.Of(value),
    };

    /// <summary>
    /// Names are always quoted, so that the first bytes cannot be mistaken for the signature of another format.
    /// </summary>
    public void WriteHeader(IReadOnlyList<string> names, IReadOnlyList<VectorSlot?>? slots = null)
    {
        _columns = [.. names.Select((_, column) => new SuppliedColumn(slots?[column], HasOffsets: false))];
        Names = names;
        _types = new StoredType?[names.Count];
        _text.Write($"{string.Join(',', names.Select(Quote))}\n");
        _text.Flush();
    }

    public void WriteHeader(DbDataReader result) =>
        WriteHeader([.. Enumerable.Range(0, result.FieldCount).Select(result.GetName)]);

    public void WriteRow(ReadOnlySpan<object?> values)
    {
        _hasRow = true;
        for (int column = 0; column < values.Length; column++)
        {
            NoteType(column, values[column]);
            string cell = FormatCell(values[column], KeepsOffsets);
            _text.Write(cell.AsSpan().ContainsAny(NeedQuotes) ? Quote(cell) : cell);
            _text.Write(column + 1 < values.Length ? ',' : '\n');
        }
    }

    /// <summary>Writes the header and all rows of a result.</summary>
    public void WriteAll(DbDataReader result, CancellationToken cancellation)
    {
        WriteHeader(result);
        Func<IDataRecord, object?>[] readers = [.. Enumerable.Range(0, result.FieldCount).Select(at => CreateReader(result, at))];
        while (readers.Length > 0 && result.Read())
        {
            cancellation.ThrowIfCancellationRequested();
            WriteRow(Array.ConvertAll(readers, read => read(result)));
        }
    }

    /// <summary>Returns a function that reads one column of a result's rows.</summary>
    public static Func<IDataRecord, object?> CreateReader(IDataRecord result, int column)
    {
        // SQLite returns 0 and 1 for a column that is declared as Boolean.
        bool isFlag = result.GetDataTypeName(column).StartsWith("bool", StringComparison.OrdinalIgnoreCase);
        return row => row.GetValue(column) switch
        {
            long flag and (0 or 1) when isFlag => flag == 1,
            var value => value,
        };
    }

    /// <summary>Flushes the text, and returns the types of the columns, or null if there is no row.</summary>
    public StoredType[]? Finish()
    {
        _text.Flush();
        return _hasRow ? Array.ConvertAll(_types, type => type ?? StoredType.Other) : null;
    }

    private static string Quote(string text) => $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    private void NoteType(int column, object? value)
    {
        if (value is null or DBNull)
        {
            return;
        }

        if (value is DateTimeOffset { Offset.Ticks: not 0 } && !_columns[column].HasOffsets)
        {
            _columns[column] = _columns[column] with { HasOffsets = true };
        }

        if (value is double.PositiveInfinity or double.NegativeInfinity or float.PositiveInfinity or float.NegativeInfinity)
        {
            _columns[column] = _columns[column] with { HasInfinity = true };
        }

        StoredType type = value switch
        {
            string => StoredType.Text,
            Enum or NamedLevel => StoredType.Levels,
            _ when Convert.GetTypeCode(value) is >= TypeCode.SByte and <= TypeCode.Decimal => StoredType.Number,
            _ => StoredType.Other,
        };
        _types[column] = (_types[column] ?? type) == type ? type : StoredType.Other;
    }
}
