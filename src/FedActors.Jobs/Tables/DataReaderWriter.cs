using System.Data.Common;

namespace FedActors.Jobs;

/// <summary>Writes the result of a database command as rows. An array of numbers becomes one column for each element.</summary>
internal static class DataReaderWriter
{
    /// <exception cref="InvalidJobException">A column's arrays differ in length.</exception>
    public static void Write(RowWriter table, DbDataReader reader)
    {
        string[] names = [.. Enumerable.Range(0, reader.FieldCount).Select(reader.GetName)];
        var lengths = new int?[names.Length];

        // The header needs each array's length, so rows wait until every column that may hold arrays has had a value.
        HashSet<int> open = [.. Enumerable.Range(0, names.Length).Where(column => MayHoldArrays(reader.GetFieldType(column)))];
        List<object?[]> waiting = [];
        using IEnumerator<object?[]> rows = RowWriter.ReadRows(reader).GetEnumerator();
        while (open.Count > 0 && rows.MoveNext())
        {
            waiting.Add([.. rows.Current]);
            foreach (int column in open.Where(column => !IsMissing(rows.Current[column])).ToArray())
            {
                lengths[column] = HoldsNumbers(rows.Current[column]!.GetType()) ? ((Array)rows.Current[column]!).Length : null;
                open.Remove(column);
            }
        }

        table.WriteHeader([.. names.SelectMany((name, column) =>
            lengths[column] is { } length ? Enumerable.Range(0, length).Select(index => $"{name}{index}") : [name])]);
        bool hasArrays = lengths.Any(length => length is not null);
        void WriteRow(object?[] row) =>
            table.WriteRow(hasArrays ? [.. row.SelectMany((value, at) => Spread(value, names[at], lengths[at]))] : row);

        waiting.ForEach(WriteRow);
        while (rows.MoveNext())
        {
            WriteRow(rows.Current);
        }
    }

    private static bool IsMissing(object? value) => value is null or DBNull or Array { Length: 0 };

    private static bool MayHoldArrays(Type type) => HoldsNumbers(type) || type.IsAssignableFrom(typeof(Array));

    /// <summary>Bytes are one binary value.</summary>
    private static bool HoldsNumbers(Type type) => type != typeof(byte[]) && type.GetElementType() is { } element
        && Type.GetTypeCode(Nullable.GetUnderlyingType(element) ?? element) is >= TypeCode.SByte and <= TypeCode.Decimal;

    private static IEnumerable<object?> Spread(object? value, string column, int? length) => value switch
    {
        _ when length is null => [value],
        _ when IsMissing(value) => new object?[length.Value],
        Array array when array.Length == length => array.Cast<object?>(),
        _ => throw new InvalidJobException([$"The arrays in the column {column} differ in length; expected {length} numbers in "
            + "each row. Select single elements, or leave the column out of the query."]),
    };
}
