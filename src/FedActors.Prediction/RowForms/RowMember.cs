using System.Collections;
using System.Reflection;

namespace FedActors.RowForms;

/// <summary>One named value of a row: a property, a key, or a column of a reader or view.</summary>
/// <param name="Get">Returns the value from a <see cref="NamedRow.Source"/>.</param>
internal sealed record RowMember(string Name, Func<object, object?> Get)
{
    /// <summary>The property or field; null if the row is no object.</summary>
    public MemberInfo? Declaration { get; init; }

    /// <summary>The declared type; null if only the values show it.</summary>
    public Type? Type { get; init; }

    /// <summary>Other names under which a model may have been trained on the member.</summary>
    public string[] Aliases { get; init; } = [];

    /// <summary>Whether training omits the member. It still supplies a model that has its column.</summary>
    public bool IsHidden { get; init; }

    public bool MayBeVector { get; init; } = true;

    /// <summary>The declared length of a vector, if it has one.</summary>
    public int? Length { get; init; }

    /// <summary>The names of a vector's elements; empty if they have none.</summary>
    public string?[] Slots { get; init; } = [];

    /// <summary>Whether the vector encodes one category, whose levels are the <see cref="Slots"/>.</summary>
    public bool IsOneHot { get; init; }

    /// <exception cref="UnusableRowException">The value is no single one.</exception>
    public object? ReadScalar(object row) => Read(row) switch
    {
        IList flags when IsOneHot => FindLevel(flags),
        IList => throw new UnusableRowException($"{Name} is a vector; expected a single value."),
        var value => value,
    };

    /// <exception cref="UnusableRowException">The value is no vector.</exception>
    public IList? ReadVector(object row) => Read(row) switch
    {
        null => null,
        IList numbers => numbers,
        _ => throw new UnusableRowException($"{Name} is a single value; expected a vector."),
    };

    /// <inheritdoc cref="RowValues.Simplify"/>
    public object? Read(object row) => RowValues.Simplify(Get(row), Name);

    private NamedLevel? FindLevel(IList flags)
    {
        double[] numbers = [.. flags.Cast<object?>().Select(flag => Convert.ToDouble(flag, CultureInfo.InvariantCulture))];
        return Array.FindAll(numbers, flag => flag != 0) switch
        {
            [] => null,
            [1] => new NamedLevel(Slots[Array.IndexOf(numbers, 1)] ?? ""),
            _ => throw new UnusableRowException($"{Name} is declared as one-hot, but has other values than a single 1."),
        };
    }
}
