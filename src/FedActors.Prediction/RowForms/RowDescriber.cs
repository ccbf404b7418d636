using System.Collections;
using System.Data;
using System.Text.Json.Nodes;

namespace FedActors.RowForms;

/// <summary>Gives rows of any form their layout. Consecutive rows with the same names share one. Not thread-safe.</summary>
internal sealed class RowDescriber<TRow>
{
    private (Type? Form, string[] Names, RowLayout Layout) _last;

    /// <summary>The layout that all rows have; null if only the rows themselves show it.</summary>
    public static RowLayout? Declared { get; } = HasNoFixedMembers(typeof(TRow)) ? null : ObjectLayouts.Describe(typeof(TRow));

    /// <exception cref="UnusableRowException">The row has no named values.</exception>
    public NamedRow Describe(TRow row) => row switch
    {
        null when typeof(TRow).IsAssignableTo(typeof(JsonNode)) =>
            throw new UnusableRowException("the row has the JSON type Null; expected an object."),
        null => throw new ArgumentNullException(nameof(row)),
        _ when Declared is { } layout => new NamedRow(layout, row),
        NamedRow described => described,
        JsonElement or JsonNode or JsonDocument or string => DescribePairs(JsonRows.ListProperties(row)),
        IEnumerable<KeyValuePair<string, object?>> pairs => DescribePairs([.. pairs]),
        IDictionary pairs =>
            DescribePairs([.. pairs.Keys.Cast<object>().Select(key => KeyValuePair.Create($"{key}", pairs[key]))]),
        DataRow values => DescribeDataRow(values),
        DataRowView view => DescribeDataRow(view.Row),
        IDataRecord record => DescribeRecord(record),
        _ => new NamedRow(ObjectLayouts.Describe(row.GetType()), row),
    };

    private static bool HasNoFixedMembers(Type type)
    {
        static bool IsPairs(Type each) =>
            each.GenericTypeArguments is [{ GenericTypeArguments: [var key, _] } pair]
            && key == typeof(string) && pair.GetGenericTypeDefinition() == typeof(KeyValuePair<,>);

        Type[] forms =
        [
            typeof(NamedRow), typeof(JsonElement?), typeof(JsonNode), typeof(JsonDocument), typeof(string), typeof(IDictionary),
            typeof(DataRow), typeof(DataRowView), typeof(IDataRecord),
        ];
        return type == typeof(object) || forms.Any(type.IsAssignableTo) || type.GetInterfaces().Append(type).Any(IsPairs);
    }

    private NamedRow DescribePairs(KeyValuePair<string, object?>[] pairs)
    {
        string[] names = Array.ConvertAll(pairs, pair => pair.Key);
        return Share(pairs, names, () => new RowLayout(
            "Row", [.. names.Select((name, at) => new RowMember(name, row => ((KeyValuePair<string, object?>[])row)[at].Value))])
        {
            HasKeys = true,
        });
    }

    private NamedRow DescribeDataRow(DataRow row) => Share(
        row, [.. row.Table.Columns.Cast<DataColumn>().Select(column => column.ColumnName)],
        () => DatabaseRows.Describe(row.Table));

    private NamedRow DescribeRecord(IDataRecord row) =>
        Share(row, [.. Enumerable.Range(0, row.FieldCount).Select(row.GetName)], () => DatabaseRows.Describe(row));

    private NamedRow Share(object row, string[] names, Func<RowLayout> create)
    {
        if (_last.Form != row.GetType() || !_last.Names.SequenceEqual(names))
        {
            _last = (row.GetType(), names, create());
        }

        return new NamedRow(_last.Layout, row);
    }
}
