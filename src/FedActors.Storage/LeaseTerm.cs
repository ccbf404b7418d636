namespace FedActors.Storage;

/// <summary>One seed's time as leader.</summary>
/// <param name="Holder">Who led: <see cref="Core.Leadership.SeedIncarnation"/> as text.</param>
internal sealed record LeaseTerm(Epoch Epoch, string Holder, string Address, DateTimeOffset TakenAt);
