namespace FedActors.Data.Tables.Columns;

/// <summary>A word of a category and in how many rows it stands.</summary>
internal sealed record CategoryCount(string Value, long Count);
