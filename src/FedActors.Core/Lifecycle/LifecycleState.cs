namespace FedActors.Core.Lifecycle;

/// <summary>The state of a run. The names of the types and their members are part of the stored format.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "is")]
[JsonDerivedType(typeof(Queued), "queued")]
[JsonDerivedType(typeof(Waiting), "waiting")]
[JsonDerivedType(typeof(Running), "running")]
[JsonDerivedType(typeof(Paused), "paused")]
[JsonDerivedType(typeof(Ended), "ended")]
internal abstract record LifecycleState
{
    private LifecycleState()
    {
    }

    /// <summary>The run needs only a place, which other runs are using to compute.</summary>
    public sealed record Queued : LifecycleState;

    /// <summary>The run cannot proceed until somebody acts. It holds no place.</summary>
    /// <param name="Parties">The sites, or for <see cref="WaitReason.PrivacyBudget"/> the run, that it waits for.</param>
    public sealed record Waiting(WaitReason For, IReadOnlyList<string> Parties) : LifecycleState
    {
        public bool Equals(Waiting? other) => For == other?.For && Parties.SequenceEqual(other.Parties);

        public override int GetHashCode() => (int)For;
    }

    public sealed record Running(RunStep Step) : LifecycleState;

    public sealed record Paused : LifecycleState;

    /// <param name="Reason">The reason as the rounds report it. Declined runs count as failed there.</param>
    public sealed record Ended(RunOutcome Outcome, RunEndReason Reason) : LifecycleState
    {
        /// <summary>The step's own description of the end, if a step ended the run.</summary>
        public string? Detail { get; init; }

        /// <summary>The sites whose loss ended the run.</summary>
        public IReadOnlyList<SiteVerdict>? Lost { get; init; }

        /// <summary>The number of sites that could still take part when the run lost its sites or expired.</summary>
        public int? SitesLeft { get; init; }

        /// <summary>The wait that lasted longer than <c>run.wait-max</c>.</summary>
        public Waiting? Wait { get; init; }

        /// <summary>Whether the run was stopped because another run took its place in the seed node's settings.</summary>
        public bool IsReplaced { get; init; }

        [JsonIgnore]
        public bool IsResumable => Outcome is RunOutcome.Declined or RunOutcome.Failed or RunOutcome.Expired;

        /// <summary>Whether a tree run was cut short before it had stored a tree.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool HasNoTrees { get; init; }

        /// <summary>The run that repeats an expired analysis without its absent sites, or null.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? RefittedAs { get; init; }

        /// <summary>Why an expired analysis was not repeated, or null. For operators only.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? RefitObstacle { get; init; }

        /// <summary>Whose decision a study without the awaited sites needs, or null. For operators only.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? MissingDecision { get; init; }

        /// <summary>Returns the sites whose revocation has ended the run, or null if it has another cause.</summary>
        public IReadOnlyList<string>? ListRevoked() =>
            Lost is [_, ..] && Lost.All(site => site.Cause == DeclineCause.Revoked) ? [.. Lost.Select(site => site.Site)] : null;

        /// <summary>Whether the run's last model is delivered and scored, as a complete or a partial result.</summary>
        [JsonIgnore]
        public bool Delivers => !IsResumable || Reason.IsCutShort();

        public static Ended Of(RunEndReason reason, string? detail = null) => new(
            reason switch
            {
                RunEndReason.Failed or RunEndReason.SteppedDown => RunOutcome.Failed,
                RunEndReason.Stopped => RunOutcome.Stopped,
                RunEndReason.WaitExpired or RunEndReason.UnmaskingsSpent => RunOutcome.Expired,
                _ => RunOutcome.Finished,
            },
            reason)
        { Detail = detail };
    }
}

internal enum RunOutcome
{
    /// <summary>The run completed its rounds, reached its target or used up its budget.</summary>
    Finished,
    Stopped,

    /// <summary>Sites that the run needs have refused it.</summary>
    Declined,
    Failed,

    /// <summary>The run waited for longer than <c>run.wait-max</c>, or has spent its unmaskings.</summary>
    Expired,
}

internal enum WaitReason
{
    /// <summary>Sites that are disconnected, busy or not ready.</summary>
    Sites,

    /// <summary>The people who approve runs at these sites.</summary>
    Approval,

    /// <summary>Further sites: the run needs more than the federation has.</summary>
    Newcomers,

    /// <summary>Sites whose tables contradict each other.</summary>
    Tables,

    /// <summary>An operator, who must state how many sites take part.</summary>
    Operator,

    /// <summary>Another run that spends the same privacy budget.</summary>
    PrivacyBudget,
}
