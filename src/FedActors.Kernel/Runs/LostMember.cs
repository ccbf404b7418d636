namespace FedActors.Core.Runs;

/// <summary>A member that is taken for lost.</summary>
/// <param name="Reason">Why, as a clause.</param>
internal readonly record struct LostMember(ClientId Client, Incarnation Incarnation, string Reason);
