namespace FedActors.Data.Sql;

/// <summary>A program's row cannot be used. The message names the member and the fix.</summary>
internal sealed class UnusableRowException(string message) : Exception(message);
