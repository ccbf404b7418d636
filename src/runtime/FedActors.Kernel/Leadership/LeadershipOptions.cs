namespace FedActors.Core.Leadership;

/// <summary>
/// The timing settings for the lease. They affect only how long the cluster can be without a leader; the store alone determines
/// which seed node may commit.
/// </summary>
internal sealed record LeadershipOptions
{
    /// <summary>How long the lease lasts unless it is renewed, by the store's clock.</summary>
    public TimeSpan TimeToLive { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The interval at which the leader renews the lease and a standby checks for a new leader.</summary>
    public TimeSpan RenewInterval { get; init; } = TimeSpan.FromSeconds(0.75);

    /// <summary>
    /// How long a leader stays active after the start of its last successful lease claim, measured on its own monotonic clock.
    /// This period is shorter than <see cref="TimeToLive"/>, to tolerate a clock that runs 25% slow.
    /// </summary>
    public TimeSpan DemoteAfter { get; init; } = TimeSpan.FromSeconds(2.25);

    /// <summary>The maximum random delay before claiming the lease of a failed leader, so that standbys do not collide.</summary>
    public TimeSpan TakeOverJitterMax { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The delay before the first retry of a failed store request. It doubles with each failure, up to
    /// <see cref="RetryDelayMax"/>.
    /// </summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(0.25);

    public TimeSpan RetryDelayMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long this seed node waits before claiming the lease after its aggregator stops unexpectedly. The delay doubles after
    /// each such stop, up to <see cref="ResignedWaitMax"/>. It is reset once the seed node has been the leader for as long as
    /// that maximum delay.
    /// </summary>
    public TimeSpan ResignedWait { get; init; } = TimeSpan.FromSeconds(1);

    public TimeSpan ResignedWaitMax { get; init; } = TimeSpan.FromSeconds(30);

    public ulong JitterSeed { get; init; }

    /// <summary>Validates all settings and returns this instance.</summary>
    /// <exception cref="ArgumentException">
    /// A setting is out of range. The message gives its name, its value and the allowed range.
    /// </exception>
    public LeadershipOptions Validated()
    {
        Require(TimeToLive >= TimeSpan.FromMilliseconds(100) && TimeToLive <= TimeSpan.FromMinutes(10), "lease time-to-live", TimeToLive, "0.1 s to 10 minutes");
        Require(DemoteAfter > TimeSpan.Zero && DemoteAfter < TimeToLive, "demote-after", DemoteAfter,
            $"more than zero and less than the lease time-to-live ({TimeToLive})");
        Require(RenewInterval > TimeSpan.Zero && RenewInterval <= DemoteAfter / 2, "renew-interval", RenewInterval,
            $"more than zero and at most half of demote-after ({DemoteAfter}), so that the leader survives one lost renewal");
        Require(TakeOverJitterMax >= TimeSpan.Zero && TakeOverJitterMax <= TimeToLive, "take-over-jitter-max", TakeOverJitterMax,
            $"from zero to the lease time-to-live ({TimeToLive})");
        RequireWaits("retry-delay", RetryDelay, RetryDelayMax);
        RequireWaits("resigned-wait", ResignedWait, ResignedWaitMax);
        return this;
    }

    private static void RequireWaits(string setting, TimeSpan first, TimeSpan longest)
    {
        Require(first > TimeSpan.Zero && first <= longest, setting, first, $"more than zero and at most {setting}-max ({longest})");
        Require(longest <= TimeSpan.FromHours(1), $"{setting}-max", longest, "at most 1 hour");
    }

    private static void Require(bool holds, string setting, TimeSpan found, string allowed)
    {
        if (!holds)
        {
            throw new ArgumentException($"{setting} is {found}; allowed: {allowed}.");
        }
    }
}
