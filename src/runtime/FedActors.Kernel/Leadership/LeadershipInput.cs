namespace FedActors.Core.Leadership;

/// <summary>An input to a seed node's leader election state machine.</summary>
internal abstract record LeadershipInput
{
    private LeadershipInput()
    {
    }

    /// <summary>The seed node has started serving.</summary>
    public sealed record Start : LeadershipInput;

    /// <summary>The store answered a lease claim or a lease read.</summary>
    /// <param name="AskedAt">
    /// The time at which the store call started, on this seed node's monotonic clock. The leader's deadline is measured from
    /// this time, so it must be no earlier than the state machine's request and no later than the actual start of the call.
    /// </param>
    public sealed record StoreAnswered(LeaseView View, Instant AskedAt) : LeadershipInput;

    /// <summary>A request to claim or read the lease timed out or failed. A failed claim may still have taken effect.</summary>
    public sealed record StoreFailed(string Reason, Instant AskedAt) : LeadershipInput
    {
        /// <summary>Whether the store answers, but its replica does not confirm the commits.</summary>
        internal bool IsUnconfirmed { get; init; }
    }

    /// <summary>
    /// The leader of the given epoch is known to be down: the session with it was lost, and its host refuses new connections. A
    /// timeout alone is not sufficient evidence.
    /// </summary>
    public sealed record LeaderGone(Epoch Epoch) : LeadershipInput;

    /// <summary>The leader of the given epoch has announced that it is releasing the lease.</summary>
    public sealed record LeaderResigned(Epoch Epoch) : LeadershipInput;

    public sealed record TimerDue(LeadershipTimer Timer) : LeadershipInput;

    /// <summary>This seed node's aggregator for the given epoch has stopped because it was fenced or failed.</summary>
    public sealed record Resigned(Epoch Epoch, string Reason) : LeadershipInput;

    /// <summary>The seed node is shutting down: release the lease and stop claiming it.</summary>
    public sealed record Stop : LeadershipInput;
}

/// <summary>An action that the leader election state machine requests from its host. Effects are performed in order.</summary>
internal abstract record LeadershipEffect
{
    private LeadershipEffect()
    {
    }

    /// <summary>
    /// Claim the lease; answered by exactly one <see cref="LeadershipInput.StoreAnswered"/> or
    /// <see cref="LeadershipInput.StoreFailed"/>. At most one claim or read is in flight.
    /// </summary>
    public sealed record Claim(Epoch? Over) : LeadershipEffect;

    /// <summary>Read the lease without claiming it. The result arrives in the same way as the result of a claim.</summary>
    public sealed record Look : LeadershipEffect;

    /// <summary>Release the lease. No reply is sent. The host performs this effect after all earlier claims.</summary>
    public sealed record Release(Epoch Epoch) : LeadershipEffect;

    /// <summary>Start an aggregator for the given epoch. At most one aggregator is started per epoch.</summary>
    public sealed record Lead(Epoch Epoch) : LeadershipEffect;

    /// <summary>
    /// Stop the aggregator of the given epoch from making further decisions. The aggregator may already have stopped.
    /// </summary>
    public sealed record StepDown(Epoch Epoch, string Reason) : LeadershipEffect;

    /// <summary>Another seed node is the leader. Redirect nodes to that seed node and monitor its process.</summary>
    public sealed record Follow(SeedIncarnation Leader, string Address, Epoch Epoch) : LeadershipEffect;

    public sealed record NoLeader(string Reason) : LeadershipEffect;

    /// <summary>Start the timer, replacing a pending timer of the same kind.</summary>
    public sealed record SetTimer(LeadershipTimer Timer, TimeSpan Due) : LeadershipEffect;

    /// <summary>Cancel the timer, if it is pending.</summary>
    public sealed record CancelTimer(LeadershipTimer Timer) : LeadershipEffect;

    /// <summary>Publish an event to the observers.</summary>
    public sealed record Report(LeadershipEvent Event) : LeadershipEffect;
}

internal enum LeadershipTimer
{
    /// <summary>Contact the store again to renew, claim or read the lease.</summary>
    Claim,

    /// <summary>The leader's local deadline. If the lease is not renewed by then, the leader steps down.</summary>
    Demote,
}

/// <summary>An event for logs, metrics and status pages. Losing an event does not affect correctness.</summary>
internal abstract record LeadershipEvent
{
    private LeadershipEvent()
    {
    }

    public sealed record Led(Epoch Epoch) : LeadershipEvent;

    /// <summary>This seed node is no longer the leader.</summary>
    public sealed record SteppedDown(Epoch Epoch, string Reason) : LeadershipEvent;

    public sealed record Followed(SeedIncarnation Leader, string Address, Epoch Epoch) : LeadershipEvent;

    /// <summary>The leader that this seed node followed is down or has lost its lease.</summary>
    public sealed record LeaderLost(Epoch Epoch, string Reason) : LeadershipEvent;

    /// <summary>The store is unreachable. Reported once per outage, and again if the kind of failure changes.</summary>
    public sealed record StoreLost(string Reason, Instant Since) : LeadershipEvent
    {
        /// <inheritdoc cref="LeadershipInput.StoreFailed.IsUnconfirmed"/>
        internal bool IsUnconfirmed { get; init; }
    }

    public sealed record StoreBack(Instant Since, int Tries) : LeadershipEvent;

    /// <summary>
    /// The store returned an older epoch than before, which means that it was reset or restored from a backup. There is no
    /// leader until the store's epoch has caught up.
    /// </summary>
    public sealed record StoreWentBack(Epoch Seen, Epoch Found) : LeadershipEvent;

    /// <summary>
    /// This seed node's aggregator stopped unexpectedly, so the seed node temporarily stops claiming the lease.
    /// </summary>
    public sealed record Waits(TimeSpan Wait, string Reason) : LeadershipEvent;
}
