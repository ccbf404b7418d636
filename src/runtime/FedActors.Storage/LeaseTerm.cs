namespace FedActors.Storage;

/// <summary>One seed node's term as leader.</summary>
/// <param name="Holder">The leader's <see cref="Core.Leadership.SeedIncarnation"/> as text.</param>
internal sealed record LeaseTerm(Epoch Epoch, string Holder, string Address, DateTimeOffset TakenAt);
