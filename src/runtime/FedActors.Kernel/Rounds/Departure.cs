namespace FedActors.Core.Rounds;

/// <summary>How a member left a run.</summary>
internal enum Departure
{
    Disconnected,
    Goodbye,
    Silent,
}
