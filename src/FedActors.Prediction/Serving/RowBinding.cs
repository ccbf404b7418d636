using System.Collections;
using System.ComponentModel;

namespace FedActors.Serving;

/// <summary>The members of a layout that supply a model's columns.</summary>
internal sealed class RowBinding
{
    private readonly VectorBinding[] _vectors;

    /// <param name="model">The model's name in messages.</param>
    /// <param name="names">The columns, as the model names them.</param>
    /// <exception cref="InvalidModelException">All such rows lack a column, or have it with an unsupported type.</exception>
    /// <exception cref="UnusableRowException">The keys of one row do not fit.</exception>
    public RowBinding(string model, Schema schema, string[] names, RowLayout layout)
    {
        ILookup<string, VectorSlot?> slots = schema.Columns.ToLookup(column => column.Name, column => column.Slot);
        RowMember[][] matches = Array.ConvertAll(names, layout.Find);
        List<VectorElement> elements = [];
        List<string> missing = [];
        foreach ((int cell, string name) in names.Index().Where(each => matches[each.Index] is []))
        {
            if (FindElement(layout, name, cell, slots[name].FirstOrDefault()) is { } element)
            {
                elements.Add(element);
                continue;
            }

            missing.Add(name);
        }

        (Layout, Scalars) = (layout, Array.ConvertAll(matches, match => match.FirstOrDefault()));
        _vectors = [.. elements.GroupBy(each => each.Vector.Name).Select(same => new VectorBinding([.. same]))];
        string causes = string.Join(' ', Validate(missing, [.. matches.SelectMany(match => match).Distinct()]));
        if (causes != "")
        {
            throw layout.HasKeys
                ? new UnusableRowException(causes)
                : new InvalidModelException($"{model} cannot score such rows. {causes}");
        }
    }

    public RowLayout Layout { get; }

    /// <summary>The member of each column; null for an element of a vector.</summary>
    public RowMember?[] Scalars { get; }

    public static bool Supplies(RowLayout layout, string column) =>
        layout.Find(column) is not [] || FindElement(layout, column, cell: 0, slot: null) is not null;

    /// <exception cref="UnusableRowException">A value does not fit its column.</exception>
    public void Read(object row, object?[] cells)
    {
        for (int cell = 0; cell < Scalars.Length; cell++)
        {
            cells[cell] = Scalars[cell]?.ReadScalar(row);
        }

        foreach (VectorBinding vector in _vectors)
        {
            vector.Read(row, cells);
        }
    }

    private static VectorElement? FindElement(RowLayout layout, string column, int cell, VectorSlot? slot)
    {
        foreach ((string vector, int index) in slot is null ? SplitName(column) : [(slot.Vector, slot.Index)])
        {
            if (layout.Find(vector) is [({ Type: null } or { MayBeVector: true }) and var member])
            {
                return new VectorElement(member, index, cell, slot);
            }
        }

        return null;
    }

    /// <summary>The vector's own name can end in digits, too.</summary>
    private static IEnumerable<(string Vector, int Index)> SplitName(string column)
    {
        for (int end = column.Length - 1; end > 0 && char.IsAsciiDigit(column[end]); end--)
        {
            if (int.TryParse(column.AsSpan(end), CultureInfo.InvariantCulture, out int index))
            {
                yield return (column[..end], index);
            }
        }
    }

    private IEnumerable<string> Validate(List<string> missing, RowMember[] used)
    {
        List<string> causes = missing is [] ? [] : [DescribeMissing(Quote.List(missing))];
        causes.AddRange(used is [] ? [] : Layout.Validate(used));
        causes.AddRange(used.Where(each => each is { Type: not null, MayBeVector: true }).Select(each =>
            $"{Layout.Name}.{each.Name} has the type {RowValues.NameType(each.Type!)}; the model needs a single value."));
        return causes.Concat(_vectors.Select(vector => vector.Validate()).OfType<string>());
    }

    private string DescribeMissing(string columns) => Layout switch
    {
        { HasKeys: true } => $"the row has no key for {columns}. Give null for a missing value.",
        { Type: null } => $"{Layout.Name} has no column for {columns}.",
        { Type: var type } when IsTable(type) =>
            $"{Layout.Name} is no single row. To score a collection of rows, call PredictAll.",
        _ => $"{Layout.Name} has no property for {columns}. Add one, or name it with [Column].",
    };

    private static bool IsTable(Type type) => type.GetInterfaces().Append(type).Any(each =>
        each == typeof(IEnumerable) || each == typeof(IListSource) || each.FullName == "Microsoft.ML.IDataView");
}
