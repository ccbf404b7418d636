namespace FedActors.Core.Leadership;

/// <summary>A snapshot of the lease.</summary>
/// <param name="Holder">The current or last holder; null if the lease has never been held.</param>
/// <param name="Address">The holder's address; null if the lease has never been held.</param>
/// <param name="Epoch">The holder's fencing token; 0 if the lease has never been held.</param>
/// <param name="Left">The remaining time by the store's clock; zero or less once the lease has expired or been released.</param>
internal sealed record LeaseView(SeedIncarnation? Holder, string? Address, Epoch Epoch, TimeSpan Left)
{
    public static LeaseView Never { get; } = new(null, null, default, TimeSpan.Zero);

    public bool IsHeldBy(SeedIncarnation seed) => Holder == seed && Left > TimeSpan.Zero;
}

/// <summary>A request to acquire or renew the lease.</summary>
/// <param name="Address">The HTTPS address at which nodes and other seed nodes reach the claimant.</param>
/// <param name="TimeToLive">How long the lease lasts unless it is renewed, by the store's clock.</param>
/// <param name="Over">
/// The epoch whose holder is known to be down, so that the lease may be taken before it expires; null to wait for expiry.
/// Taking the lease is safe even if the holder is still running, because the holder is then fenced.
/// </param>
internal sealed record LeaseClaim(SeedIncarnation Holder, string Address, TimeSpan TimeToLive, Epoch? Over = null);
