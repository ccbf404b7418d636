namespace FedActors.Data.Schemas;

/// <summary>
/// The parts of a schema that too few people were found to have at all sites together. A site trains such a part only if it has
/// enough of these people itself, as a site that joins later may. Predictions ignore the list.
/// </summary>
internal sealed record ScarceValues(int PeopleMin, IReadOnlyList<ScarceValue> Values)
{
    /// <summary>Returns null for an empty list, so that the schema omits it.</summary>
    public static ScarceValues? Create(int peopleMin, IReadOnlyList<ScarceValue> values) =>
        values is [] ? null : new(peopleMin, values);

    public string[] ListClasses() =>
        [.. Values.Where(value => value.Column is null).Select(value => value.Word).OfType<string>()];
}

/// <param name="Column">Null for the label.</param>
/// <param name="Word">A class or level; null for the numbers that differ from the column's usual one.</param>
internal sealed record ScarceValue(string? Column = null, string? Word = null);
