namespace FedActors.Core.Leadership;

/// <summary>How the lease stood at one moment.</summary>
/// <param name="Holder">Who holds it, or held it last; null where nobody ever did.</param>
/// <param name="Address">Where the holder is reached; null where nobody ever held it.</param>
/// <param name="Epoch">The holder's fencing token; 0 where nobody ever held it.</param>
/// <param name="Left">How long it still lasts by the store's clock; zero or less once it has expired or was released.</param>
public sealed record LeaseView(SeedIncarnation? Holder, string? Address, Epoch Epoch, TimeSpan Left)
{
    public static LeaseView Never { get; } = new(null, null, default, TimeSpan.Zero);

    public bool IsHeldBy(SeedIncarnation seed) => Holder == seed && Left > TimeSpan.Zero;
}

/// <summary>A wish to hold the lease.</summary>
/// <param name="Address">Where nodes and seeds reach the claimant: an https address.</param>
/// <param name="TimeToLive">How long the lease lasts unless it is renewed, by the store's clock.</param>
/// <param name="Over">
/// The epoch whose holder is known to be dead: the lease is taken from it although it has not expired. Null waits for the expiry. Safe even
/// where the holder lives after all, because it is fenced.
/// </param>
public sealed record LeaseClaim(SeedIncarnation Holder, string Address, TimeSpan TimeToLive, Epoch? Over = null);
