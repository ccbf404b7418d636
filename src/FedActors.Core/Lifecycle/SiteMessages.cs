namespace FedActors.Core.Lifecycle;

/// <summary>The stage of a run at one site.</summary>
internal enum SiteStage
{
    /// <summary>The site knows of the run and must review it.</summary>
    Offered,

    /// <summary>The site is checking its policy and its data, or is waiting for a person's approval.</summary>
    UnderReview,
    Accepted,
    Declined,
    TakingPart,

    /// <summary>The address has no run for this site at present.</summary>
    Ended,
}

/// <summary>An input of the <see cref="SiteLifecycle"/>.</summary>
internal abstract record SiteInput
{
    private SiteInput()
    {
    }

    /// <summary>The leader's list of named addresses, oldest first.</summary>
    /// <param name="Waiting">The addresses whose runs are offered but do not compute.</param>
    public sealed record Listed(IReadOnlyList<string> Addresses, IReadOnlyList<string> Waiting) : SiteInput;

    public sealed record TimerFired : SiteInput;

    /// <param name="Address">The run's name if it has a named address; empty for the default address.</param>
    public abstract record At(string Address) : SiteInput;

    /// <summary>The leader announces a run. The host repeats this input for as long as the site is not taking part.</summary>
    public sealed record Offered(string Address, string Run, Sha256Digest? Description = null) : At(Address);

    /// <summary>
    /// The result of a review, or a later change such as a withdrawn approval. <see cref="Acceptance.Considering"/> asks for
    /// another review.
    /// </summary>
    public sealed record Decided(string Address, Acceptance Decision, DeclineCause? Cause = null) : At(Address);

    /// <summary>The leader has admitted the site to one of the run's steps.</summary>
    public sealed record Joined(string Address) : At(Address);

    public sealed record RunEnded(string Address) : At(Address);

    /// <summary>The answer to <see cref="SiteEffect.Follow"/>: the host no longer follows the address.</summary>
    public sealed record Left(string Address, bool HasFailed) : At(Address);
}

/// <summary>An effect of the <see cref="SiteLifecycle"/>.</summary>
internal abstract record SiteEffect
{
    private SiteEffect()
    {
    }

    /// <summary>Follows the leader's announcements at an address.</summary>
    public sealed record Follow(string Address) : SiteEffect;

    /// <summary>Reviews the run that was just offered. The host answers with <see cref="SiteInput.Decided"/>.</summary>
    /// <param name="HasPlace">If false, the host checks only the policy, and otherwise declines as busy.</param>
    public sealed record Review(string Address, bool HasPlace) : SiteEffect;

    /// <summary>Leaves an accepted run and declines it as busy, because earlier runs need all places.</summary>
    public sealed record Yield(string Address) : SiteEffect;

    /// <summary>Replaces the machine's only timer.</summary>
    public sealed record StartTimer(TimeSpan Due) : SiteEffect;
}
