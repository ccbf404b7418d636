namespace FedActors.Core.Runs;

/// <summary>A member that has been declared lost.</summary>
/// <param name="Reason">The reason, as a clause for log messages.</param>
internal readonly record struct LostMember(ClientId Client, Incarnation Incarnation, string Reason);
