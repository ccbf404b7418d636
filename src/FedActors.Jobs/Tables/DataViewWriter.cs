using System.Reflection;
using Microsoft.ML;
using Microsoft.ML.Data;

namespace FedActors.Jobs;

/// <summary>Writes an ML.NET table as rows.</summary>
internal sealed class DataViewWriter
{
    private static readonly MethodInfo ScalarReader =
        typeof(DataViewWriter).GetMethod(nameof(ReadScalar), BindingFlags.NonPublic | BindingFlags.Static)!;

    private readonly IDataView _view;
    private readonly DataViewSchema.Column[] _columns;

    /// <exception cref="InvalidJobException">A column has an unsupported type.</exception>
    public DataViewWriter(IDataView view)
    {
        _view = view;
        _columns = [.. view.Schema.Where(column => !column.IsHidden)];
        string[] causes =
        [
            .. from column in _columns
               where !IsScalar(column.Type) && !IsFloats(column.Type)
               select $"The column {column.Name} has the type {column.Type}; expected a number, text, Boolean, date, time or "
                   + "a vector of floats with a fixed size. Drop the column, or convert it.",
        ];
        if (causes is not [])
        {
            throw new InvalidJobException(causes);
        }
    }

    public void Write(RowWriter table)
    {
        table.WriteHeader([.. _columns.SelectMany(ListNames)]);
        using DataViewRowCursor cursor = _view.GetRowCursor(_columns);
        Action<List<object?>>[] readers = [.. _columns.Select(column => CreateReader(cursor, column))];
        List<object?> values = [];
        while (cursor.MoveNext())
        {
            values.Clear();
            Array.ForEach(readers, read => read(values));
            table.WriteRow(CollectionsMarshal.AsSpan(values));
        }
    }

    /// <inheritdoc cref="ProgramRows.Slots"/>
    public (string Vector, string[] Names)[] ListSlots() =>
    [
        .. _columns.Where(column => !IsOneHot(column)).Select(column => (column.Name, Names: ReadSlotNames(column)))
            .Where(vector => vector.Names is not []),
    ];

    private static T[] ReadAnnotation<T>(DataViewSchema.Column column, string kind)
    {
        VBuffer<T> values = default;
        if (column.Annotations.Schema.GetColumnOrNull(kind)?.Type.RawType == typeof(VBuffer<T>))
        {
            column.Annotations.GetValue(kind, ref values);
        }

        return [.. values.DenseValues()];
    }

    private static string[] ReadSlotNames(DataViewSchema.Column column) =>
        [.. ReadAnnotation<ReadOnlyMemory<char>>(column, "SlotNames").Select(name => name.ToString())];

    // The slots of such a vector follow one site's own list of values, so only their names can be compared.
    private static bool IsOneHot(DataViewSchema.Column column) =>
        ReadAnnotation<int>(column, "CategoricalSlotRanges") is [0, var last] && ReadSlotNames(column).Length == last + 1;

    // A key is an index into one site's own list of values, so it means something else at each site.
    private static bool IsScalar(DataViewType type) =>
        type is PrimitiveDataViewType and not (KeyDataViewType or RowIdDataViewType);

    private static bool IsFloats(DataViewType type) =>
        type is VectorDataViewType { IsKnownSize: true } vector && vector.ItemType == NumberDataViewType.Single;

    private static IEnumerable<string> ListNames(DataViewSchema.Column column) =>
        column.Type is VectorDataViewType vector && !IsOneHot(column)
            ? Enumerable.Range(0, vector.Size).Select(index => $"{column.Name}{index}")
            : [column.Name];

    private static Action<List<object?>> CreateReader(DataViewRow row, DataViewSchema.Column column)
    {
        if (IsScalar(column.Type))
        {
            return (Action<List<object?>>)ScalarReader.MakeGenericMethod(column.Type.RawType).Invoke(null, [row, column])!;
        }

        ValueGetter<VBuffer<float>> get = row.GetGetter<VBuffer<float>>(column);
        VBuffer<float> vector = default;
        if (IsOneHot(column))
        {
            string[] levels = ReadSlotNames(column);
            return values =>
            {
                get(ref vector);
                values.Add(vector.Items().Where(slot => slot.Value != 0).Select(slot => levels[slot.Key]).FirstOrDefault());
            };
        }

        return values =>
        {
            get(ref vector);
            values.AddRange(vector.DenseValues().Cast<object?>());
        };
    }

    private static Action<List<object?>> ReadScalar<T>(DataViewRow row, DataViewSchema.Column column)
    {
        ValueGetter<T> get = row.GetGetter<T>(column);
        return values =>
        {
            T value = default!;
            get(ref value);
            values.Add(value is ReadOnlyMemory<char> text ? text.ToString() : value);
        };
    }
}
