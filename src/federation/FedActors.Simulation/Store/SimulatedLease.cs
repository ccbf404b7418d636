namespace FedActors.Simulation.Store;

/// <summary>The lease in the simulated store. It is a single row whose expiry is measured by the store's clock.</summary>
/// <param name="clock">Returns the store's current time, in microseconds.</param>
internal sealed class SimulatedLease(Func<long> clock) : ILeaseStore
{
    private SeedIncarnation? _holder;
    private string? _address;
    private long _expiresAt;

    public Epoch Epoch { get; private set; }

    /// <summary>The number of times that the lease changed holder before it had expired.</summary>
    public long EarlyTakeOvers { get; private set; }

    private TimeSpan Left => TimeSpan.FromMicroseconds(_expiresAt - clock());

    /// <summary>
    /// Whether the given process may commit in the given epoch. An expired lease still allows commits until another seed node
    /// acquires it.
    /// </summary>
    public bool IsFenceOf(SeedIncarnation seed, Epoch epoch) => epoch == Epoch && _holder == seed;

    public LeaseView Claim(LeaseClaim claim)
    {
        bool isFree = Left <= TimeSpan.Zero, takesOver = claim.Over is { } over && over == Epoch;
        if (isFree || takesOver)
        {
            EarlyTakeOvers += isFree || _holder == claim.Holder ? 0 : 1;
            Epoch = Next(isFree);
            _holder = claim.Holder;
        }

        if (_holder == claim.Holder)
        {
            _address = claim.Address;
            _expiresAt = clock() + (claim.TimeToLive.Ticks / TimeSpan.TicksPerMicrosecond);
        }

        return Look();
    }

    public LeaseView Look() => _holder is null ? LeaseView.Never : new LeaseView(_holder, _address, Epoch, Left);

    public void Release(SeedIncarnation holder, Epoch epoch)
    {
        if (IsFenceOf(holder, epoch))
        {
            Expire();
        }
    }

    /// <summary>Expires the lease immediately, as an operator's intervention or a clock change would.</summary>
    public void Expire() => _expiresAt = Math.Min(_expiresAt, clock());

    private Epoch Next(bool isFree)
    {
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.TakeOverKeepsEpoch && !isFree) return Epoch;
#endif
        return new Epoch(Epoch.Value + 1);
    }
}
