using System.Collections;

namespace FedActors.Serving;

/// <summary>The members of a type that supply a model's columns.</summary>
internal sealed class RowBinding<TRow>
{
    // For each vector, the last element that the model reads.
    private readonly (VectorElement Last, Func<TRow, IList?> Read)[] _vectors;

    private RowBinding(string[] names, ObjectColumn[][] members, VectorElement?[] elements)
    {
        (Names, Values, Numbers) = (names, new Func<TRow, object?>[names.Length], new Func<TRow, double?>?[names.Length]);
        _vectors = [.. elements.OfType<VectorElement>().OrderByDescending(each => each.Index).DistinctBy(each => each.Vector)
            .Select(last => (last, last.Vector.CompileGetter<TRow, IList?>()))];
        for (int at = 0; at < names.Length; at++)
        {
            if (elements[at] is { } element)
            {
                Func<TRow, IList?> read = _vectors.First(vector => vector.Last.Vector == element.Vector).Read;
                Values[at] = row => element.Read(read(row));
                continue;
            }

            ObjectColumn member = members[at][0];
            Values[at] = member.CompileGetter<TRow, object?>();
            Numbers[at] = member.IsNumber ? member.CompileGetter<TRow, double?>() : null;
        }
    }

    /// <summary>The columns, as the model names them.</summary>
    public string[] Names { get; }

    public Func<TRow, object?>[] Values { get; }

    /// <summary>Null for a member that is no number.</summary>
    public Func<TRow, double?>?[] Numbers { get; }

    /// <param name="model">The model's name in messages.</param>
    /// <exception cref="InvalidModelException">The type lacks a column, or has it with an unsupported type.</exception>
    public static RowBinding<TRow> ForColumns(string model, string[] names)
    {
        ObjectColumn[] all = ObjectColumn.ListAll(typeof(TRow));
        ObjectColumn[][] matches = [.. names.Select(name => Match(all, name))];
        VectorElement?[] elements = [.. names.Zip(matches, (name, match) => match is [] ? FindElement(all, name) : null)];
        string[] missing = [.. names.Where((_, index) => matches[index] is [] && elements[index] is null)];
        List<string> causes = [];
        if (missing is not [])
        {
            causes.Add($"{ObjectColumn.NameType(typeof(TRow))} has no property for {Cells.List(missing)}. "
                + "Add one, or name it with [Column].");
        }

        if (typeof(TRow).IsAssignableTo(typeof(IEnumerable)))
        {
            causes.Add("To score a collection of rows, call PredictAll.");
        }

        if (matches.Any(match => match is not []))
        {
            causes.AddRange(ObjectColumn.Validate(typeof(TRow), [.. matches.SelectMany(match => match)]));
        }

        return causes is []
            ? new RowBinding<TRow>(names, matches, elements)
            : throw new InvalidModelException($"{model} cannot score such rows. {string.Join(' ', causes)}");
    }

    public static bool Has(string column)
    {
        ObjectColumn[] all = ObjectColumn.ListAll(typeof(TRow));
        return Match(all, column) is not [] || FindElement(all, column) is not null;
    }

    /// <summary>Returns why a row's vectors do not fit the model, or null.</summary>
    public string? FindProblem(TRow row)
    {
        foreach ((VectorElement last, Func<TRow, IList?> read) in _vectors)
        {
            if (last.FindProblem(read(row)) is { } problem)
            {
                return problem;
            }
        }

        return null;
    }

    private static VectorElement? FindElement(ObjectColumn[] members, string column) =>
        VectorElement.Find(column, name => Match(members, name));

    /// <summary>Returns the name under which ML.NET supplies a member. This package does not reference ML.NET.</summary>
    private static string? FindViewName(ObjectColumn member) => member.Member.CustomAttributes
        .FirstOrDefault(each => each.AttributeType.FullName == "Microsoft.ML.Data.ColumnNameAttribute")
        ?.ConstructorArguments[0].Value as string;

    /// <summary>A property's name cannot have spaces, so BloodPressure also supplies "blood pressure".</summary>
    private static ObjectColumn[] Match(ObjectColumn[] members, string column)
    {
        static string Join(string name) => Wording.Key(name).Replace(" ", "", StringComparison.Ordinal);

        ObjectColumn[] exact = Array.FindAll(members, member => Wording.Key(member.Name) == Wording.Key(column));
        ObjectColumn[] named = exact is [] ? Array.FindAll(members, member => Join(member.Name) == Join(column)) : exact;
        return named is [] ? Array.FindAll(members, member => FindViewName(member) == column) : named;
    }
}
