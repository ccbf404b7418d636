namespace FedActors.Data.Tables.Columns;

/// <summary>A level of a category and the number of rows that have it.</summary>
internal sealed record CategoryCount(string Value, long Count);
