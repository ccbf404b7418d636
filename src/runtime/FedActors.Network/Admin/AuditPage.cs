namespace FedActors.Network.Admin;

/// <param name="Lines">Consecutive lines of the audit log, exactly as they were hashed. Empty at the end of the log.</param>
/// <param name="Last">The number of the last line, after which the next page begins.</param>
internal sealed record AuditPage(IReadOnlyList<string> Lines, int Last);
