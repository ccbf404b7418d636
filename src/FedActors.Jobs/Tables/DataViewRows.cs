using System.Reflection;
using Microsoft.ML;
using Microsoft.ML.Data;

namespace FedActors.Jobs;

/// <summary>Describes the rows of an ML.NET table. A row's source is the array of its cursor's getters.</summary>
internal sealed class DataViewRows
{
    private readonly IDataView _view;
    private readonly DataViewSchema.Column[] _columns;

    public DataViewRows(IDataView view)
    {
        (_view, _columns) = (view, [.. view.Schema.Where(column => !column.IsHidden)]);
        Layout = new RowLayout(nameof(IDataView), [.. _columns.Select(CreateMember)]);
    }

    public RowLayout Layout { get; }

    public IEnumerable<string> Validate() => _columns.Where(column => !IsSupported(column)).Select(DescribeUnsupported);

    public IEnumerable<NamedRow> Read()
    {
        using DataViewRowCursor cursor = _view.GetRowCursor(_columns.Where(IsSupported));
        Func<object?>[] getters = [.. _columns.Select(column => CreateGetter(cursor, column))];
        while (cursor.MoveNext())
        {
            yield return new NamedRow(Layout, getters);
        }
    }

    private static RowMember CreateMember(DataViewSchema.Column column, int at)
    {
        string?[] slots = [.. ReadAnnotation(column, "SlotNames").Select(name => $"{name}" is [_, ..] text ? text : null)];
        return new RowMember(column.Name, getters => ((Func<object?>[])getters)[at]())
        {
            MayBeVector = column.Type is VectorDataViewType,
            Length = column.Type is VectorDataViewType { IsKnownSize: true } vector ? vector.Size : null,
            Slots = slots.All(name => name is null) ? [] : slots,

            // The slots of such a vector follow one site's own list of values, so only their names can be compared.
            IsOneHot = ReadAnnotation(column, "CategoricalSlotRanges") is [0, int last] && slots.Length == last + 1
                && slots.Any(name => name is not null),
        };
    }

    // A key is an index into one site's own list of values, so it means nothing without that list.
    private static bool IsSupported(DataViewSchema.Column column) => column.Type switch
    {
        KeyDataViewType => ReadAnnotation(column, "KeyValues") is not [],
        VectorDataViewType { ItemType: var item } =>
            item is NumberDataViewType && RowValues.IsVector(item.RawType.MakeArrayType()),
        var type => RowValues.IsSupported(type.RawType),
    };

    private static string DescribeUnsupported(DataViewSchema.Column column) =>
        $"The column {column.Name} has the type {column.Type}; expected a number, text, Boolean, date, time, a vector of numbers "
        + "or a key with its values. Drop the column, or convert it.";

    private static Func<object?> CreateGetter(DataViewRow row, DataViewSchema.Column column)
    {
        if (!IsSupported(column))
        {
            return () => throw new InvalidModelException(DescribeUnsupported(column));
        }

        Func<object?> get = column.Type is VectorDataViewType vector
            ? Call<Func<object?>>(nameof(CreateVectorGetter), vector.ItemType.RawType, row, column)
            : Call<Func<object?>>(nameof(CreateScalarGetter), column.Type.RawType, row, column);
        if (column.Type is not KeyDataViewType)
        {
            return get;
        }

        // The key 0 is a missing value.
        NamedLevel?[] levels =
            [null, .. ReadAnnotation(column, "KeyValues").Select(value => new NamedLevel(RowWriter.FormatCell(value)))];
        return () => levels[Convert.ToInt32(get(), CultureInfo.InvariantCulture)];
    }

    private static Func<object?> CreateScalarGetter<T>(DataViewRow row, DataViewSchema.Column column)
    {
        ValueGetter<T> get = row.GetGetter<T>(column);
        return () =>
        {
            T value = default!;
            get(ref value);
            return value;
        };
    }

    private static Func<object?> CreateVectorGetter<T>(DataViewRow row, DataViewSchema.Column column)
    {
        Func<object?> get = CreateScalarGetter<VBuffer<T>>(row, column);
        return () => ((VBuffer<T>)get()!).DenseValues().ToArray();
    }

    private static object?[] ReadAnnotation(DataViewSchema.Column column, string kind) =>
        column.Annotations.Schema.GetColumnOrNull(kind)?.Type is VectorDataViewType vector
            ? Call<object?[]>(nameof(ListAnnotated), vector.ItemType.RawType, column, kind)
            : [];

    private static object?[] ListAnnotated<T>(DataViewSchema.Column column, string kind)
    {
        VBuffer<T> values = default;
        column.Annotations.GetValue(kind, ref values);
        return [.. values.DenseValues()];
    }

    private static TResult Call<TResult>(string method, Type type, params object[] arguments) =>
        (TResult)typeof(DataViewRows).GetMethod(method, BindingFlags.NonPublic | BindingFlags.Static)!.MakeGenericMethod(type)
            .Invoke(null, BindingFlags.DoNotWrapExceptions, null, arguments, null)!;
}
