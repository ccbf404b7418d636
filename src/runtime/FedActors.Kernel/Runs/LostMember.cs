namespace FedActors.Core.Runs;

/// <summary>A member that has been declared lost.</summary>
/// <param name="Reason">The reason why the member was declared lost, as a phrase for log messages.</param>
internal readonly record struct LostMember(ClientId Client, Incarnation Incarnation, string Reason, Departure Departure)
{
    /// <inheritdoc cref="RunEvent.MemberLeft.AwaySince"/>
    public Instant? AwaySince { get; init; }
}
