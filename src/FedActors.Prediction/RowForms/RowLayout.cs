namespace FedActors.RowForms;

/// <summary>A row of any form. It may be valid only until its source moves to the next row.</summary>
internal readonly record struct NamedRow(RowLayout Layout, object Source);

/// <summary>Describes rows of one form, for training and for prediction.</summary>
/// <param name="name">What messages call such a row.</param>
internal sealed class RowLayout(string name, RowMember[] members)
{
    // The ways to match a name, best first. A property's name has no spaces, so BloodPressure also supplies "blood pressure".
    private readonly ILookup<string, RowMember>
        _exact = members.Where(each => !each.IsHidden).ToLookup(each => Wording.Key(each.Name)),
        _joined = members.Where(each => !each.IsHidden).ToLookup(each => Join(each.Name)),
        _aliases = members.SelectMany(each => each.Aliases.Select(Join).Distinct(), (member, key) => (member, key))
            .ToLookup(each => each.key, each => each.member);

    public string Name => name;

    /// <summary>The members that training uses.</summary>
    public RowMember[] Members { get; } = Array.FindAll(members, each => !each.IsHidden);

    /// <summary>The type of the rows, if they are objects with properties.</summary>
    public Type? Type { get; init; }

    /// <summary>Whether each row brings its own names, as a dictionary does. A wrong name then concerns only that row.</summary>
    public bool HasKeys { get; init; }

    /// <summary>Returns the members that match a column best.</summary>
    public RowMember[] Find(string column)
    {
        RowMember[] exact = [.. _exact[Wording.Key(column)]];
        RowMember[] named = exact is [] ? [.. _joined[Join(column)]] : exact;
        return named is [] ? [.. _aliases[Join(column)]] : named;
    }

    /// <summary>Returns every reason why these members cannot be columns.</summary>
    public IEnumerable<string> Validate(RowMember[] used)
    {
        if (used is [])
        {
            yield return $"{name} has no {(Type is null ? "values" : "public properties or fields")} to use as columns.";
        }

        if (Type?.FullName?.StartsWith("System.ValueTuple`", StringComparison.Ordinal) == true)
        {
            yield return "The names in a tuple do not exist at run time. Use a record or an anonymous type.";
        }

        foreach (RowMember member in used.Where(each => each.Type is { } type && !RowValues.IsSupported(type)))
        {
            yield return RowValues.DescribeUnsupported($"{name}.{NameInCode(member)}", member.Type!)
                + " Select the columns into another type, or add [NotMapped].";
        }

        foreach (RowMember[] same in used.GroupBy(each => Wording.Key(each.Name)).Select(same => same.ToArray()))
        {
            if (same is [var first, var second, ..])
            {
                yield return $"{name}.{NameInCode(first)} and {NameInCode(second)} name the same column. Rename one.";
            }
        }
    }

    private static string NameInCode(RowMember member) => member.Declaration?.Name ?? member.Name;

    private static string Join(string name) => Wording.Key(name).Replace(" ", "", StringComparison.Ordinal);
}
