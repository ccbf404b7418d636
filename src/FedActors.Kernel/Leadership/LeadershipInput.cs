namespace FedActors.Core.Leadership;

/// <summary>Everything that can happen to a seed's leadership.</summary>
public abstract record LeadershipInput
{
    private LeadershipInput()
    {
    }

    /// <summary>The seed serves from now on.</summary>
    public sealed record Start : LeadershipInput;

    /// <summary>The store answered a claim or a look.</summary>
    /// <param name="AskedAt">
    /// When this seed's monotonic clock had the call begin: the moment of the step that asked for it, or later, but never after the call
    /// began, because the leader's own deadline counts from here.
    /// </param>
    public sealed record StoreAnswered(LeaseView View, Instant AskedAt) : LeadershipInput;

    /// <summary>The store did not answer a claim or a look in time, or answered with an error; what became of a claim is not known.</summary>
    public sealed record StoreFailed(string Reason, Instant AskedAt) : LeadershipInput;

    /// <summary>
    /// The process that leads in that epoch is known to be gone: its session broke and its machine refuses another. Silence is no such
    /// knowledge.
    /// </summary>
    public sealed record LeaderGone(Epoch Epoch) : LeadershipInput;

    /// <summary>The leader of that epoch says that it gives the lease up.</summary>
    public sealed record LeaderResigned(Epoch Epoch) : LeadershipInput;

    public sealed record TimerDue(LeadershipTimer Timer) : LeadershipInput;

    /// <summary>This seed's aggregator of that epoch has ended by itself: it was fenced, or it failed.</summary>
    public sealed record Resigned(Epoch Epoch, string Reason) : LeadershipInput;

    /// <summary>The seed is to stop: give the lease up and claim no more.</summary>
    public sealed record Stop : LeadershipInput;
}

/// <summary>Everything a leadership machine asks of its host; performed in order.</summary>
public abstract record LeadershipEffect
{
    private LeadershipEffect()
    {
    }

    /// <summary>
    /// Claim the lease; answered by exactly one <see cref="LeadershipInput.StoreAnswered"/> or <see cref="LeadershipInput.StoreFailed"/>.
    /// Until then there is no other claim or look.
    /// </summary>
    public sealed record Claim(Epoch? Over) : LeadershipEffect;

    /// <summary>Only look how the lease stands; answered like a claim.</summary>
    public sealed record Look : LeadershipEffect;

    /// <summary>Give the lease up; not answered. The host performs it after every claim it was asked for before.</summary>
    public sealed record Release(Epoch Epoch) : LeadershipEffect;

    /// <summary>Start an aggregator of that epoch. No epoch is led twice.</summary>
    public sealed record Lead(Epoch Epoch) : LeadershipEffect;

    /// <summary>The aggregator of that epoch decides nothing from now on; it may be gone already.</summary>
    public sealed record StepDown(Epoch Epoch, string Reason) : LeadershipEffect;

    /// <summary>Another seed leads: nodes are sent there, and its process is watched.</summary>
    public sealed record Follow(SeedIncarnation Leader, string Address, Epoch Epoch) : LeadershipEffect;

    public sealed record NoLeader(string Reason) : LeadershipEffect;

    /// <summary>Set the named timer, replacing one of the same name.</summary>
    public sealed record SetTimer(LeadershipTimer Timer, TimeSpan Due) : LeadershipEffect;

    /// <summary>Cancel the named timer; one that is not set is no error.</summary>
    public sealed record CancelTimer(LeadershipTimer Timer) : LeadershipEffect;

    /// <summary>Something a person or a log wants to know.</summary>
    public sealed record Report(LeadershipEvent Event) : LeadershipEffect;
}

public enum LeadershipTimer
{
    /// <summary>The store is to be asked again: to renew, to claim, or to look.</summary>
    Claim,

    /// <summary>The leader's own deadline: unless renewed by then, it stops deciding.</summary>
    Demote,
}

/// <summary>What a leadership machine tells its observers: logs, metrics, status pages. Losing one changes nothing.</summary>
public abstract record LeadershipEvent
{
    private LeadershipEvent()
    {
    }

    public sealed record Led(Epoch Epoch) : LeadershipEvent;

    /// <summary>This seed no longer leads.</summary>
    public sealed record SteppedDown(Epoch Epoch, string Reason) : LeadershipEvent;

    public sealed record Followed(SeedIncarnation Leader, string Address, Epoch Epoch) : LeadershipEvent;

    /// <summary>The leader that was followed is gone, or its lease is.</summary>
    public sealed record LeaderLost(Epoch Epoch, string Reason) : LeadershipEvent;

    /// <summary>The store does not answer; told once until it does again.</summary>
    public sealed record StoreLost(string Reason, Instant Since) : LeadershipEvent;

    public sealed record StoreBack(Instant Since, int Tries) : LeadershipEvent;

    /// <summary>The store knows an older epoch than it had told: it was reset, or restored from a copy. Nobody leads until it has caught up.</summary>
    public sealed record StoreWentBack(Epoch Seen, Epoch Found) : LeadershipEvent;

    /// <summary>After an aggregator that ended by itself this seed leaves the lease to others for a while.</summary>
    public sealed record Waits(TimeSpan Wait, string Reason) : LeadershipEvent;
}
