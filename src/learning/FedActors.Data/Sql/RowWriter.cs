using System.Data.Common;

namespace FedActors.Data.Sql;

/// <summary>Writes typed values as the CSV text that a table is read from, and records the type of each column.</summary>
internal sealed class RowWriter(Stream file)
{
    private static readonly SearchValues<char> NeedQuotes = SearchValues.Create(",\"\r\n");

    private readonly StreamWriter _text = new(file, new UTF8Encoding(false), bufferSize: 1 << 14, leaveOpen: true);

    // In SQLite each value has its own type, so the values decide, not the declaration.
    private StoredType?[] _types = [];
    private bool _hasRow;

    /// <summary>Returns a value as a cell that parses unambiguously.</summary>
    public static string FormatCell(object? value) => value switch
    {
        DBNull => "",
        DateOnly day => TypedText.Of(day.ToDateTime(default)),
        TimeOnly time => TypedText.Of(time.ToTimeSpan()),
        DateTimeOffset instant => TypedText.Of(instant.UtcDateTime),
        byte[] bytes => $"\\x{Convert.ToHexStringLower(bytes)}",
        Array items => $"{{{string.Join(',', items.Cast<object?>().Select(FormatCell))}}}",
        _ => TypedText.Of(value),
    };

    /// <summary>
    /// Names are always quoted, so that the first bytes cannot be mistaken for the signature of another format.
    /// </summary>
    public void WriteHeader(IReadOnlyList<string> names)
    {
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
            string cell = FormatCell(values[column]);
            _text.Write(cell.AsSpan().ContainsAny(NeedQuotes) ? Quote(cell) : cell);
            _text.Write(column + 1 < values.Length ? ',' : '\n');
        }
    }

    /// <summary>Writes the header and all rows of a result.</summary>
    public void WriteAll(DbDataReader result, CancellationToken cancellation)
    {
        WriteHeader(result);
        foreach (object?[] values in ReadRows(result))
        {
            cancellation.ThrowIfCancellationRequested();
            WriteRow(values);
        }
    }

    /// <summary>Yields the values of each row of a result, always in the same array.</summary>
    public static IEnumerable<object?[]> ReadRows(DbDataReader result)
    {
        var values = new object?[result.FieldCount];

        // SQLite returns 0 and 1 for a column that is declared as Boolean.
        bool[] isFlag = [.. Enumerable.Range(0, values.Length)
            .Select(column => result.GetDataTypeName(column).StartsWith("bool", StringComparison.OrdinalIgnoreCase))];
        while (values.Length > 0 && result.Read())
        {
            for (int column = 0; column < values.Length; column++)
            {
                object value = result.GetValue(column);
                values[column] = isFlag[column] && value is long flag and (0 or 1) ? flag == 1 : value;
            }

            yield return values;
        }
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

        StoredType type = value switch
        {
            string => StoredType.Text,
            Enum => StoredType.Levels,
            _ when Convert.GetTypeCode(value) is >= TypeCode.SByte and <= TypeCode.Decimal => StoredType.Number,
            _ => StoredType.Other,
        };
        _types[column] = (_types[column] ?? type) == type ? type : StoredType.Other;
    }
}
