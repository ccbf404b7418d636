namespace FedActors.Core.Lifecycle;

/// <summary>An input of the <see cref="RunScheduler"/>.</summary>
internal abstract record LifecycleInput
{
    private LifecycleInput()
    {
    }

    /// <summary>
    /// Runs that were found in the store: all unarchived runs after a failover, and later new or reopened ones.
    /// </summary>
    public sealed record Submitted(IReadOnlyList<SubmittedRun> Runs) : LifecycleInput;

    /// <summary>A site has connected, has disconnected or was revoked.</summary>
    public sealed record RosterChanged(SiteRoster Roster) : LifecycleInput;

    public sealed record TimerFired : LifecycleInput;

    public abstract record OfRun(string Run) : LifecycleInput;

    /// <summary>An operator has changed the run's desired state or its quorum.</summary>
    public sealed record CommandGiven(string Run, RunWish Wish, int SitesMin, int? FewestSites = null) : OfRun(Run);

    public sealed record SiteDecided(string Run, SiteVerdict Verdict) : OfRun(Run);

    /// <summary>The run's description has changed, so that every site must decide again.</summary>
    public sealed record Redescribed(string Run) : OfRun(Run);

    public sealed record Stalled(string Run, SiteNeed Need) : OfRun(Run);

    /// <summary>A round has begun, either the step's first or the first after a stall.</summary>
    public sealed record Progressed(string Run) : OfRun(Run);

    /// <summary>A round has been committed, either the step's first or the first after a stall.</summary>
    public sealed record RoundCommitted(string Run) : OfRun(Run);

    /// <summary>An operator has ended the run's wait before its limit.</summary>
    public sealed record WaitEnded(string Run, string By) : OfRun(Run);

    /// <summary>A site of an analysis has stated whether the analysis may be repeated with other sites.</summary>
    public sealed record ConsentStated(string Run, string Site, bool Consents) : OfRun(Run);

    /// <summary>The step has completed, has failed or was interrupted.</summary>
    /// <param name="End">The run's end, if the step has determined it.</param>
    public sealed record StepEnded(string Run, LifecycleState.Ended? End = null) : OfRun(Run);

    /// <summary>The step's aggregator has crashed. Repeating the step may help.</summary>
    public sealed record StepCrashed(string Run, string Detail, int Committed) : OfRun(Run);

    /// <summary>The answer to <see cref="LifecycleEffect.Close"/>.</summary>
    public sealed record Closed(string Run) : OfRun(Run);
}

/// <param name="Order">The run's position in the order of submission.</param>
internal sealed record SubmittedRun(long Order, RunRecord Record, RunPlan Plan, RunWish Wish = RunWish.Run);

/// <summary>What a stalled step needs from the sites, in addition to the run's plan.</summary>
/// <param name="Ready">The sites that have done what the step asks of them.</param>
internal sealed record SiteNeed(IReadOnlyList<string> Ready)
{
    /// <summary>The run's fixed cohort, without which it cannot continue.</summary>
    public IReadOnlyList<string> Required { get; init; } = [];

    /// <summary>The sites that the run cannot do without, if others may come and go.</summary>
    public IReadOnlyList<string> Core { get; init; } = [];

    /// <summary>Sites whose decision the step waits for, although it can continue if they decline.</summary>
    public IReadOnlyList<string> Awaited { get; init; } = [];

    /// <summary>The sites that have answered the open query. The step does not wait for them, even if they are offline.</summary>
    public IReadOnlyList<string> Answered { get; init; } = [];

    public int SitesMin { get; init; }

    /// <summary>Whether the ready sites have had their turn, so that only the others can let the step proceed.</summary>
    public bool AwaitsShift { get; init; }

    /// <summary>An obstacle that further sites would not remove.</summary>
    public WaitReason? Obstacle { get; init; }
}

/// <summary>An effect of the <see cref="RunScheduler"/>. A host performs the effects in order.</summary>
internal abstract record LifecycleEffect
{
    private LifecycleEffect()
    {
    }

    /// <summary>Writes the record, fenced by the lease. Later effects must wait until it is durable.</summary>
    public sealed record Store(RunRecord Record) : LifecycleEffect;

    /// <summary>Offers the run to the sites at its address.</summary>
    public sealed record Open(RunRecord Record) : LifecycleEffect;

    /// <summary>Applies to the run's current aggregator and all later ones.</summary>
    /// <param name="Wish">Whether to begin further rounds. <see cref="RunWish.Stop"/> ends the step.</param>
    /// <param name="Expected">The number of sites that the first round should wait for; 0 for the run's own quorum.</param>
    public sealed record Steer(string Run, RunWish Wish, bool HoldsPlace, int Expected) : LifecycleEffect;

    /// <summary>Each step answers once, with <c>StepEnded</c> or <c>StepCrashed</c>.</summary>
    public sealed record BeginStep(string Run, RunStep Step) : LifecycleEffect;

    /// <summary>Ends the current step without a result. Sites keep their finished work.</summary>
    public sealed record Interrupt(string Run) : LifecycleEffect;

    /// <summary>Reports the outcome to operators.</summary>
    public sealed record Announce(RunRecord Record) : LifecycleEffect;

    /// <summary>Releases the ended run's sites and archives it, so that no later leader loads it.</summary>
    public sealed record Close(RunRecord Record) : LifecycleEffect;

    /// <summary>Replaces the scheduler's only timer.</summary>
    public sealed record StartTimer(TimeSpan Due) : LifecycleEffect;
}
