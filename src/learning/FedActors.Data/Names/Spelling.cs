namespace FedActors.Data.Names;

/// <summary>Maps a column name or value in one table to the spelling that the run uses.</summary>
/// <param name="From">The table's spelling of a column name or value.</param>
internal sealed record Spelling(string From, string To)
{
    public string? Column { get; init; }
}
