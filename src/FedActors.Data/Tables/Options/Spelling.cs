namespace FedActors.Data.Tables.Options;

/// <summary>A word of one table that the run has another word for.</summary>
/// <param name="From">The table's word: a column's name or a value.</param>
internal sealed record Spelling(string From, string To)
{
    public string? Column { get; init; }
}
