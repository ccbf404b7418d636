using System.Collections;

namespace FedActors.Serving;

/// <summary>An element of an array or list, which supplies the column that training has named after it, such as Bands2.</summary>
internal sealed record VectorElement(ObjectColumn Vector, int Index)
{
    /// <summary>Returns null if no vector supplies the column.</summary>
    /// <param name="match">Returns the members that have a name.</param>
    public static VectorElement? Find(string column, Func<string, ObjectColumn[]> match)
    {
        // The vector's own name can end in digits, too.
        for (int end = column.Length - 1; end > 0 && char.IsAsciiDigit(column[end]); end--)
        {
            if (int.TryParse(column.AsSpan(end), CultureInfo.InvariantCulture, out int index)
                && match(column[..end]) is [var member] && member.Type.IsAssignableTo(typeof(IList)))
            {
                return new VectorElement(member, index);
            }
        }

        return null;
    }

    /// <summary>All elements of a null vector are missing.</summary>
    public object? Read(IList? values) => Index < values?.Count ? values[Index] : null;

    public string? FindProblem(IList? values) =>
        values?.Count <= Index ? $"{Vector.Name} has the length {values.Count}; the model needs at least {Index + 1}" : null;
}
