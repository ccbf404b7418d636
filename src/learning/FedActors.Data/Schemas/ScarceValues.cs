namespace FedActors.Data.Schemas;

/// <summary>
/// The parts of a schema that too few people were found to have at all sites together. A site trains such a part only if it has
/// enough of these people itself, as a site that joins later may.
/// </summary>
internal sealed record ScarceValues(int PeopleMin, IReadOnlyList<ScarceValue> Values)
{
    /// <summary>
    /// The clipping limits that enough people reach; every other limit is scarce. Null for a linear model, which cannot fit an
    /// input at the limit apart from the other inputs.
    /// </summary>
    public IReadOnlyList<ClippedTail>? FrequentTails { get; init; }

    /// <summary>Returns null if nothing is scarce, so that the schema omits the list.</summary>
    public static ScarceValues? Create(
        int peopleMin, IReadOnlyList<ScarceValue> values, IReadOnlyList<ClippedTail>? tails = null) =>
        values is [] && tails is null ? null : new(peopleMin, values) { FrequentTails = tails };

    public string[] ListClasses() =>
        [.. Values.Where(value => value.Column is null).Select(value => value.Word).OfType<string>()];
}

/// <param name="Column">Null for the label.</param>
/// <param name="Word">A class or level; null for the numbers that differ from the column's usual one.</param>
internal sealed record ScarceValue(string? Column = null, string? Word = null)
{
    /// <summary>The usual number, if the sites have found it; otherwise each site takes its own.</summary>
    public double? Number { get; init; }
}

/// <summary>The numbers of a column that are clipped to its upper or its lower limit.</summary>
internal sealed record ClippedTail(string Column, bool IsUpper = false);
