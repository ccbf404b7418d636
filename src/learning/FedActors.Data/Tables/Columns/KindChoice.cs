namespace FedActors.Data.Tables.Columns;

/// <summary>How else a site can read a column whose kind it has only guessed.</summary>
/// <param name="Kinds">The other kinds that fit all of its cells.</param>
internal sealed record KindChoice(IReadOnlyList<ColumnType> Kinds)
{
    /// <summary>Whether the column has so few different numbers that they can be the levels of a scale.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsShortScale { get; init; }
}
