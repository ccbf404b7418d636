namespace FedActors.Data.Tables.Options;

/// <summary>Maps a name or value in one table to the run's spelling.</summary>
/// <param name="From">The table's spelling of a column name or value.</param>
internal sealed record Spelling(string From, string To)
{
    public string? Column { get; init; }
}
