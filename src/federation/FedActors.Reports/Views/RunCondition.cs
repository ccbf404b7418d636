namespace FedActors.Reports.Views;

/// <summary>
/// The state of a run, and the reasons for it. It is derived in three layers, each of which overrules the one before: the events
/// of the rounds, what the seed node knows of the sites, and the stored record.
/// </summary>
/// <param name="Phase">What the run is doing.</param>
/// <param name="Wish">What operators want it to do.</param>
internal sealed record RunCondition(RunPhase Phase, RunWish Wish, int Committed)
{
    /// <summary>Null until the run has ended.</summary>
    public RunOutcome? Outcome { get; init; }

    /// <summary>Why the run was cut short; null if its model is not a partial result.</summary>
    public RunEndReason? PartialCause { get; init; }

    /// <summary>Whether the last attempt at a round, or the run, has failed.</summary>
    public bool IsFailing { get; init; }

    /// <summary>Whether the run has ended as declined, or is waiting after a site declined and all others have decided.</summary>
    public bool IsDeclined { get; init; }

    // The reasons follow. ConditionText words them in this order.

    /// <summary>The main reason why the run is not progressing; null if it is.</summary>
    public RunNotice? Notice { get; init; }

    /// <summary>The sites that have left, if that is why the run lacks sites.</summary>
    public IReadOnlyList<string> Departed { get; init; } = [];

    /// <summary>The sites that are still deciding, or have declined the run.</summary>
    public IReadOnlyList<SiteVerdict> NotAccepted { get; init; } = [];

    /// <summary>Whom the run waits for, according to its record; null if it does not wait.</summary>
    public LifecycleState.Waiting? Wait { get; init; }

    /// <summary>The sites of <see cref="Wait"/> if the run has begun, so that an operator can end the wait.</summary>
    public IReadOnlyList<string> Absent { get; init; } = [];

    public static RunCondition Derive(RunFacts facts)
    {
        RunCondition state = ReadActivity(facts.Activity);
        if (facts.Cluster is { } cluster && facts.Activity.End is null)
        {
            state = state.AddSites(cluster);
        }

        return facts.Record is { } record ? state.ApplyRecord(record, facts.Cluster) : state;
    }

    private static RunCondition ReadActivity(RunActivity activity)
    {
        var state = new RunCondition(activity.Phase, activity.Wish, activity.Committed ?? 0)
        {
            Notice = activity.Notice, IsFailing = activity.Notice is { IsFailure: true },
        };
        if (activity.End is not { } end)
        {
            return state;
        }

        return state with
        {
            Outcome = LifecycleState.Ended.Of(end.Reason).Outcome, PartialCause = end.IsPartial ? end.Reason : null,
        };
    }

    private RunCondition AddSites(ClusterFacts cluster)
    {
        bool someHaveDeclined = cluster.Verdicts.Any(site => site.Decision == Acceptance.Declined);
        bool someAreDeciding = cluster.Verdicts.Any(site => site.Decision != Acceptance.Declined);
        bool isDeclined = Phase == RunPhase.Waiting && someHaveDeclined && !someAreDeciding;
        RunCondition state = this with { NotAccepted = cluster.Verdicts, IsDeclined = isDeclined };
        if (cluster.Awaited is { } silent && Notice is null or RunNotice.SlowSites)
        {
            return state with { Notice = silent };
        }

        if (Notice is not RunNotice.RoundShortage shortage)
        {
            return state;
        }

        return state with { Notice = ExplainShortage(shortage, cluster), Departed = cluster.Departed };
    }

    /// <summary>Names a site that is connected but cannot take part, if there is one.</summary>
    private static RunNotice ExplainShortage(RunNotice.RoundShortage shortage, ClusterFacts cluster) => cluster switch
    {
        { Refusing: [var first, ..] } => new RunNotice.ModelRefused(shortage, cluster.Refusing.Count, first.Site, first.Reason),
        { Unfit: [var first, ..] } => new RunNotice.NodesUnfit(shortage, cluster.Unfit.Count, first.Site, first.Reason),
        _ => shortage,
    };

    private RunCondition ApplyRecord(RunRecord record, ClusterFacts? cluster)
    {
        RunCondition state = this with { Outcome = record.End?.Outcome, PartialCause = record.FindPartialCause(Committed) };
        if (Phase == RunPhase.Paused && record.State is not LifecycleState.Paused)
        {
            // The rounds also pause if the run loses its place to another run, which is not an operator's pause.
            state = state.ReplaceReasons(null) with { Phase = RunPhase.Waiting, Wish = RunWish.Run };
        }

        return record.State switch
        {
            LifecycleState.Queued => state.ReplaceReasons(new RunNotice.Queued()),
            LifecycleState.Waiting wait => state.AddWait(wait, hasBegun: Committed > 0 || cluster?.Cohort is not null),
            LifecycleState.Paused =>
                state.ReplaceReasons(new RunNotice.Paused()) with { Phase = RunPhase.Paused, Wish = RunWish.Pause },
            LifecycleState.Ended end => state.Close(record, end, cluster?.Options),
            _ => state,
        };
    }

    private RunCondition AddWait(LifecycleState.Waiting wait, bool hasBegun)
    {
        bool hasBetterNotice = Notice is not null && wait.For != WaitReason.PrivacyBudget;
        RunCondition state = hasBetterNotice ? this : ReplaceReasons(new RunNotice.Waiting(wait));
        return state with { Wait = wait, Absent = hasBegun && wait.For == WaitReason.Sites ? wait.Parties : [] };
    }

    private RunCondition Close(RunRecord record, LifecycleState.Ended end, FederationOptions? options) =>
        ReplaceReasons(new RunNotice.EndRecorded(record, options, Committed, IsSealed: Wish == RunWish.Stop)) with
        {
            Phase = RunPhase.Ended, IsFailing = end.IsResumable, IsDeclined = end.Outcome == RunOutcome.Declined,
        };

    private RunCondition ReplaceReasons(RunNotice? notice) => this with { Notice = notice, Departed = [], NotAccepted = [] };
}
