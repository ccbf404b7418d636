namespace FedActors.Serving;

/// <summary>The members of a type that supply a model's columns.</summary>
internal sealed class RowBinding<TRow>
{
    private RowBinding(string[] names, ObjectColumn[] members)
    {
        Names = names;
        Values = [.. members.Select(member => member.CompileGetter<TRow, object?>())];
        Numbers = [.. members.Select(member => member.IsNumber ? member.CompileGetter<TRow, double?>() : null)];
    }

    /// <summary>The columns, as the model names them.</summary>
    public string[] Names { get; }

    public Func<TRow, object?>[] Values { get; }

    /// <summary>Null for a member that is no number.</summary>
    public Func<TRow, double?>?[] Numbers { get; }

    /// <inheritdoc cref="ForColumns"/>
    public static RowBinding<TRow> ForFeatures(string model, Schema schema) =>
        ForColumns(model, [.. schema.Columns.Select(column => column.Name)]);

    /// <param name="model">The model's name in messages.</param>
    /// <exception cref="InvalidModelException">The type lacks a column, or has it with an unsupported type.</exception>
    public static RowBinding<TRow> ForColumns(string model, string[] names)
    {
        ObjectColumn[] all = ObjectColumn.ListAll(typeof(TRow));
        ObjectColumn[][] matches = [.. names.Select(name => Match(all, name))];
        string[] missing = [.. names.Where((_, index) => matches[index] is [])];
        List<string> causes = [];
        if (missing is not [])
        {
            causes.Add($"{ObjectColumn.NameType(typeof(TRow))} has no property for {Cells.List(missing)}. "
                + "Add one, or name it with [Column].");
        }

        if (typeof(TRow).IsAssignableTo(typeof(System.Collections.IEnumerable)))
        {
            causes.Add("To score a collection of rows, call PredictAll.");
        }

        if (matches.Any(match => match is not []))
        {
            causes.AddRange(ObjectColumn.Validate(typeof(TRow), [.. matches.SelectMany(match => match)]));
        }

        return causes is []
            ? new RowBinding<TRow>(names, [.. matches.Select(match => match[0])])
            : throw new InvalidModelException($"{model} cannot score such rows. {string.Join(' ', causes)}");
    }

    public static bool Has(string column) => Match(ObjectColumn.ListAll(typeof(TRow)), column) is not [];

    /// <summary>A property's name cannot have spaces, so BloodPressure also supplies "blood pressure".</summary>
    private static ObjectColumn[] Match(ObjectColumn[] members, string column)
    {
        static string Join(string name) => Wording.Key(name).Replace(" ", "", StringComparison.Ordinal);

        ObjectColumn[] exact = Array.FindAll(members, member => Wording.Key(member.Name) == Wording.Key(column));
        return exact is [] ? Array.FindAll(members, member => Join(member.Name) == Join(column)) : exact;
    }
}
