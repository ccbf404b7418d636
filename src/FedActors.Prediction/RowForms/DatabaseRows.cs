using System.Collections;
using System.Data;

namespace FedActors.RowForms;

/// <summary>Describes the rows of ADO.NET.</summary>
internal static class DatabaseRows
{
    public static IEnumerable<NamedRow> Read(IDataReader reader)
    {
        RowLayout layout = Describe(reader);
        while (reader.Read())
        {
            yield return new NamedRow(layout, reader);
        }
    }

    public static IEnumerable<NamedRow> Read(DataTable table)
    {
        RowLayout layout = Describe(table);
        return table.Rows.Cast<DataRow>().Where(row => row.RowState != DataRowState.Deleted)
            .Select(row => new NamedRow(layout, row));
    }

    public static RowLayout Describe(IDataRecord record) => new(nameof(IDataRecord),
    [
        .. from at in Enumerable.Range(0, record.FieldCount)
           let read = RowWriter.CreateReader(record, at)
           select CreateMember(record.GetName(at), record.GetFieldType(at), row => read((IDataRecord)row)),
    ]);

    public static RowLayout Describe(DataTable table) => new(nameof(DataRow),
    [
        .. table.Columns.Cast<DataColumn>()
            .Select((column, at) => CreateMember(column.ColumnName, column.DataType, row => ((DataRow)row)[at])),
    ]);

    private static RowMember CreateMember(string name, Type type, Func<object, object?> get) =>
        new(name, row => ConvertDriverValue(get(row))) { MayBeVector = !RowValues.IsScalar(type) };

    /// <summary>Bytes and a driver's own types, such as a network address, are text, as in a site's SQL source.</summary>
    private static object? ConvertDriverValue(object? value) => value switch
    {
        byte[] => RowWriter.FormatCell(value),
        null or IConvertible or IEnumerable or JsonElement => value,
        _ when RowValues.IsSupported(value.GetType()) || !HasOwnText(value.GetType()) => value,
        _ => RowWriter.FormatCell(value),
    };

    private static bool HasOwnText(Type type) => type.GetMethod(nameof(ToString), []) is { DeclaringType: var owner } method
        && owner != typeof(object) && owner != typeof(ValueType)
        && !method.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false);
}
