using System.Collections;

namespace FedActors.Serving;

/// <summary>A column that training has made of a vector's element, such as Bands2.</summary>
/// <param name="Cell">The column's place among those that the model reads.</param>
/// <param name="Slot">Null if the model does not record it.</param>
internal sealed record VectorElement(RowMember Vector, int Index, int Cell, VectorSlot? Slot);

/// <summary>Reads the elements that a model needs of one vector: by name if both name their slots, or else by position.</summary>
internal sealed class VectorBinding
{
    private readonly RowMember _vector;
    private readonly VectorElement[] _elements;
    private readonly int? _length;
    private readonly int _lengthMin;

    public VectorBinding(VectorElement[] elements)
    {
        (_vector, _elements, _length) = (elements[0].Vector, elements, elements.Max(each => each.Slot?.Length));
        if (elements.Any(each => each.Slot?.HasSameName(_vector.Slots.ElementAtOrDefault(each.Index)) == false))
        {
            ILookup<string, int> places =
                _vector.Slots.Index().ToLookup(each => Wording.Key(each.Item ?? ""), each => each.Index);
            int Find(string? name) => name is not null && places[Wording.Key(name)].ToArray() is [var only] ? only : -1;
            (_elements, _length) = ([.. elements.Select(each => each with { Index = Find(each.Slot?.Name) })], null);
        }

        _lengthMin = _elements.Max(each => each.Index) + 1;
    }

    /// <summary>Returns why the vector cannot supply the model, or null.</summary>
    public string? Validate() => _elements.All(each => each.Index >= 0)
        ? null
        : $"The vector {_vector.Name} has the slots {Quote.List(_vector.Slots.Select(name => name ?? ""))}, but the model needs "
            + $"{Quote.List(_elements.Select(each => each.Slot?.Name ?? "(undisclosed)"))}. Build it as for training.";

    /// <summary>All elements of a null or empty vector are missing.</summary>
    /// <exception cref="UnusableRowException">The vector has another length.</exception>
    public void Read(object row, object?[] cells)
    {
        IList? values = _vector.ReadVector(row);
        if (values is { Count: var count } && (count < _lengthMin || count != (_length ?? count)))
        {
            string needed = _length is null ? $"at least {_lengthMin}" : $"{_length}";
            throw new UnusableRowException($"{_vector.Name} has the length {count}; the model needs {needed}.");
        }

        foreach (VectorElement element in _elements)
        {
            cells[element.Cell] = values?[element.Index];
        }
    }
}
