namespace FedActors.Core.Lifecycle;

/// <summary>The stored life of a run. Commands, the dashboard and exit codes are all derived from this record.</summary>
internal sealed record RunRecord(string Name, RunKind Kind)
{
    /// <summary>The operator who started the run; null if it comes from a seed node's settings or a parent federation.</summary>
    public string? Owner { get; init; }

    /// <summary>Null if the run has no project.</summary>
    public string? Project { get; init; }

    /// <summary>The run for which this sub-run sums columns or scores, or trains a fold; null for a main run.</summary>
    public string? Parent { get; init; }

    /// <summary>For a sub-run that sums scores: the parent's last round at that time.</summary>
    public int? ParentRound { get; init; }

    /// <summary>Null unless the run succeeds another, or compares a successor's model.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RunLink? Link { get; init; }

    /// <summary>Whether the run may compute beside the queued runs instead of after them.</summary>
    public bool IsConcurrent { get; init; }

    public LifecycleState State { get; init; } = new LifecycleState.Queued();

    /// <summary>When the run entered its state. A wait is backdated by the earlier waits since the last commit.</summary>
    public Instant Since { get; init; }

    /// <summary>When a waiting run expires; null if it is not waiting, or waits without a limit.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Instant? WaitEnds { get; init; }

    public RunAddress Address { get; init; }

    /// <summary>The number of sites that the federation had at submission. A run that needs more counts on newcomers.</summary>
    public int SitesAtSubmission { get; init; }

    /// <summary>The sites that have declined the run or not approved it yet. They get neither its model nor its schema.</summary>
    public IReadOnlyList<string> Excluded { get; init; } = [];

    /// <summary>The latest failure of each site's node, even if it has recovered since; null until a node has failed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, NodeFailure>? Failures { get; init; }

    /// <summary>The sites whose latest objection was a failure, and not a decision; null until there is one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Unable { get; init; }

    /// <summary>The sites that have accepted the run and not withdrawn; null until one has, and without a project.</summary>
    public IReadOnlyList<string>? Accepted { get; init; }

    /// <summary>The sites whose latest statement lets the analysis be repeated with other sites; null until one has.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Consenting { get; init; }

    /// <summary>Null unless the run has stopped waiting for sites that never came.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ShortStart? ShortStart { get; init; }

    /// <summary>Every occasion on which the run continued after it had ended.</summary>
    public IReadOnlyList<Reopening> Reopenings { get; init; } = [];

    /// <summary>Whether the run's models and results have been deleted.</summary>
    public bool IsDeleted { get; init; }

    [JsonIgnore]
    public LifecycleState.Ended? End => State as LifecycleState.Ended;

    /// <summary>Returns why the run's model is a partial result, or null if it is not. An unfinished analysis has none.</summary>
    public RunEndReason? FindPartialCause(int committed)
    {
        bool hasModel = Kind.KeepsPartialResult && committed > 0;
        return hasModel && End is { HasNoTrees: false } end && end.Reason.IsCutShort() ? end.Reason : null;
    }

    /// <summary>The only transition out of an ended state. Returns null if the cause does not apply to the outcome.</summary>
    public RunRecord? Reopen(ReopenCause cause, string? by, Instant now) => End is { } end && !IsDeleted && cause switch
    {
        ReopenCause.Resumed => end.IsResumable,
        ReopenCause.LimitRaised => end.Outcome == RunOutcome.Finished,
        ReopenCause.Resubmitted => end.IsResumable || end.IsReplaced,
        _ => true,
    }
        ? this with
        {
            State = new LifecycleState.Queued(),
            Since = now,
            Reopenings = [.. Reopenings.TakeLast(99), new Reopening(cause, end.Outcome, by, now)],
        }
        : null;
}

internal enum RunKind
{
    Training,
    Analysis,
    Trees,

    // The kinds of sub-runs.
    ColumnSums,
    Scores,
    Fold,
    FoldScores,
}

/// <summary>
/// How nodes address a run. Nodes keep a run's working files by address, so the address must survive a failover.
/// </summary>
internal enum RunAddress
{
    /// <summary>The run has not been offered to sites yet.</summary>
    None,

    /// <summary>Requests that name no run. One run has this address at a time.</summary>
    Default,

    /// <summary>Requests that name the run.</summary>
    Named,
}

/// <param name="From">The outcome that the run had.</param>
/// <param name="By">The operator; null if a seed node's settings or the parent federation reopened the run.</param>
internal sealed record Reopening(ReopenCause Cause, RunOutcome From, string? By, Instant At);

internal enum ReopenCause
{
    Resumed,
    LimitRaised,

    /// <summary>The run file in a seed node's settings was corrected before the first round, or was put back.</summary>
    Resubmitted,

    /// <summary>A region joins its parent's run again.</summary>
    ParentContinues,
}
