namespace FedActors.Reports.Views;

/// <summary>What a run's events have said about its rounds. Each event gives a new value.</summary>
internal sealed record RunActivity
{
    public RunPhase Phase { get; init; } = RunPhase.Waiting;

    /// <summary>The state that operators want the run to be in.</summary>
    public RunWish Wish { get; init; } = RunWish.Run;

    /// <summary>The last committed round: 0 before the first, and null until the run's journal has been read.</summary>
    public int? Committed { get; init; }

    /// <summary>The metrics of the last committed round.</summary>
    public RoundMetrics? Metrics { get; init; }

    /// <summary>The epsilon spent so far on the run's privacy population; null without client-level privacy.</summary>
    public double? Epsilon { get; init; }

    /// <summary>The round in progress; null between rounds.</summary>
    public RoundPlan? OpenRound { get; init; }

    /// <summary>The number of updates that <see cref="OpenRound"/> has counted.</summary>
    public int Counted { get; init; }

    /// <summary>The number of sites for which the next round waits; null if it waits for no number.</summary>
    public int? SitesNeeded { get; init; }

    /// <summary>What the next round asks of the app's server; null if it waits for nothing of the kind.</summary>
    public InstructionRequest? Request { get; init; }

    /// <summary>What holds the rounds up; null if nothing does.</summary>
    public RunNotice? Notice { get; init; }

    /// <summary>The times between the latest commits.</summary>
    public RoundPace Pace { get; init; } = new();

    /// <summary>The round after which the sites train on their validation rows too; null until then.</summary>
    public int? ValidationEnd { get; init; }

    /// <summary>Null until the end is announced, when the final numbers are known.</summary>
    public RunEnd? End { get; init; }

    /// <param name="options">The run's options, with its current quorum.</param>
    /// <param name="cohort">The sites that must answer every query of an analysis; null for other runs.</param>
    public RunActivity Apply(RunEvent happened, FederationOptions options, QueryOptions? cohort) => happened switch
    {
        RunEvent.WaitingForMembers { Missing: { } missing } when cohort is not null =>
            Wait(RunNotice.SitesMissing.Create(cohort, missing, options)) with { SitesNeeded = null },
        RunEvent.WaitingForMembers { Served: not null } shifts =>
            Wait(new RunNotice.NextShift(shifts.Members, shifts.Needed, options.Run.UploadsMin)) with { SitesNeeded = null },
        RunEvent.WaitingForMembers waiting => WaitForSites(waiting.Members, waiting.Needed, options.SteeredRun),
        RunEvent.WaitingForAbove region => Wait(new RunNotice.AboveIsBusy(region.Round?.Value)) with { SitesNeeded = null },
        RunEvent.InstructionAwaited awaited =>
            Wait(new RunNotice.AppServerAwaited()) with { SitesNeeded = null, Request = awaited.Request },
        RunEvent.RoundStarted started => Open(started.Plan) with { Request = null },
        RunEvent.ClientsInvited invited => this with { OpenRound = invited.Plan },
        RunEvent.Postponed moved => this with { OpenRound = moved.Plan, Pace = Pace.Postpone(moved.Delay) },
        RunEvent.SlotReopened when Notice is RunNotice.SitesMissing => this with { Phase = RunPhase.Collecting, Notice = null },
        RunEvent.SlotEnded { Outcome: SlotOutcome.Counted } => this with { Counted = Counted + 1 },
        RunEvent.RoundFailed { HasWrapped: true } => this with { OpenRound = null },
        RunEvent.RoundFailed failed => this with
        {
            OpenRound = null,
            Notice = new RunNotice.AttemptFailed(failed.Round.Value, failed.Attempt, DeclineAdvice.Explain(failed)),
        },
        RunEvent.JournalTrouble trouble => this with { Notice = new RunNotice.NotCommitted(trouble.Round.Value) },
        RunEvent.RoundCommitted committed => Commit(committed.Record),
        RunEvent.Paused => this with { Phase = RunPhase.Paused, Wish = RunWish.Pause, Notice = new RunNotice.Paused() },
        RunEvent.Resumed => this with { Phase = RunPhase.Waiting, Wish = RunWish.Run, Notice = null },
        _ => this,
    };

    public RunActivity Wait(RunNotice notice) => this with { Phase = RunPhase.Waiting, Notice = notice };

    /// <param name="able">The number of sites that can take part.</param>
    public RunActivity WaitForSites(int able, int needed, RunOptions run) =>
        Wait(ExplainShortage(able, needed, run)) with { SitesNeeded = needed };

    public RunActivity Finish(RunEnd end) => this with
    {
        Phase = RunPhase.Ended,
        Wish = end.Reason == RunEndReason.Stopped ? RunWish.Stop : Wish,
        Committed = end.CommittedRounds,
        OpenRound = null,
        Notice = new RunNotice.Ended(end),
        End = end,
    };

    private RunActivity Open(RoundPlan plan)
    {
        // The reason why the previous attempt failed stays until the round commits, but missing sites have returned.
        bool keepsNotice = plan.Attempt > 1 && Notice is not RunNotice.SitesMissing;
        return this with
        {
            Phase = RunPhase.Collecting, OpenRound = plan, Counted = 0, SitesNeeded = null, Notice = keepsNotice ? Notice : null,
        };
    }

    private RunActivity Commit(RoundRecord record) => this with
    {
        Committed = record.Round.Value,
        Metrics = record.Metrics,
        Epsilon = record.Privacy?.Epsilon,
        Pace = Pace.Add(record),
        ValidationEnd = record.Control?.ValidationEnd,
        OpenRound = null,

        // A paused run still commits the round that is in progress.
        Notice = Phase == RunPhase.Paused ? new RunNotice.Paused() : null,
    };

    /// <summary>Names the setting from which the needed number of sites follows.</summary>
    private RunNotice ExplainShortage(int able, int needed, RunOptions run)
    {
        bool isMembersMin = needed <= run.MembersNeeded(Committed > 0);
        bool exceedsQuorum = needed > Math.Max(run.UploadsMin, Steering.MaskedMin(run));
        if (isMembersMin || exceedsQuorum)
        {
            return new RunNotice.NodesMissing(able, needed);
        }

        if (needed > run.UploadsMin && run.Encryption is not null)
        {
            return new RunNotice.MasksNeedMore(able, needed);
        }

        return new RunNotice.QuorumMissing(able, needed);
    }
}
