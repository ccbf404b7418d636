namespace FedActors.Core.Lifecycle;

/// <summary>
/// The pure state machine for a site's part in the runs at one address. It asks the leader for the current step, has the run
/// reviewed, and then objects or has the step performed. It knows nothing of what a step does.
/// </summary>
/// <param name="leavesWithRun">Whether the node gives the address up when its run ends.</param>
internal sealed class PartMachine(bool leavesWithRun)
{
    /// <summary>The pause before a request is repeated. An unchanged decision is repeated as a sign of life.</summary>
    public static readonly TimeSpan AskAgain = TimeSpan.FromMilliseconds(500);

    /// <summary>The leader is told of a longer review, lest a run with enough other sites start without this one.</summary>
    public static readonly TimeSpan ReviewQuietly = TimeSpan.FromMilliseconds(40);

    /// <summary>How often a step's acceptance is checked. An approval can end while no message passes.</summary>
    public static readonly TimeSpan CheckAgain = TimeSpan.FromMilliseconds(250);

    // Whether the leader may believe that the site is not taking part.
    private bool _owesAcceptance;
    private List<PartEffect> _effects = [];

    public PartState State { get; private set; } = new PartState.Created();

    /// <summary>Processes one input and appends its effects. An answer or timer that is not awaited is ignored.</summary>
    public void Take(PartInput input, List<PartEffect> effects)
    {
        _effects = effects;
        State = (State, input) switch
        {
            (PartState.Ended, _) => State,
            (_, PartInput.Leave leave) => End(leave.End),
            ({ HasRequest: false }, PartInput.Announced or PartInput.RequestFailed) => State,
            ({ HasWork: false }, PartInput.Reviewed or PartInput.WorkFailed) => State,
            (PartState.Working working, _) => OnWorking(working, input),
            (PartState.Serving, _) => OnServing(input),
            (_, PartInput.WorkFailed failed) => End(PartEnd.After(failed.Failure.Error)),
            (_, PartInput.RequestFailed failed) => End(PartEnd.After(failed.Failure.Error)),

            (PartState.Created, PartInput.Start) => Do(new PartEffect.Open(), new PartState.Opening()),
            (PartState.Opening, PartInput.Opened { HasTask: true }) => Serve(),
            (PartState.Opening, PartInput.Opened { First: { } first }) => Follow(first),
            (PartState.Opening, PartInput.Opened) => Ask(PartEffect.Ask.Afresh),

            (PartState.Asking or PartState.Declined, PartInput.Announced announced) => Follow(announced.Step),
            (PartState.Disconnected, PartInput.TimerFired) => Ask(PartEffect.Ask.Afresh),

            (PartState.Considering now, PartInput.Reviewed verdict) => Decide(now.Step, verdict),
            (PartState.Considering { Step.IsDescribed: true } now, PartInput.TimerFired) => Notify(now.Step),
            (PartState.Notifying now, PartInput.Reviewed verdict) => now with { Verdict = verdict },
            (PartState.Notifying now, PartInput.Announced) => OnNotified(now),

            (PartState.Objecting now, PartInput.Announced announced) => OnObjected(now, announced.Step),
            (PartState.AwaitingDecision now, PartInput.DecisionChanged) => Follow(now.Step),
            (PartState.AwaitingDecision now, PartInput.TimerFired) => Do(new PartEffect.CancelRequest(), Follow(now.Step)),

            (PartState.Withdrawing now, PartInput.WorkDone) => Follow(now.Step),
            (PartState.Forgetting now, PartInput.WorkDone) => LeaveAfter(now.End) ?? AwaitNext(now.End),
            _ => State,
        };
    }

    private PartState Follow(Announcement? step) => step?.Kind switch
    {
        null => Wait(AskAgain, new PartState.Disconnected()),
        AnnouncementKind.Step => Consider(step),
        AnnouncementKind.Epilogue => Perform(step),
        _ => Do(new PartEffect.ForgetRun(step), new PartState.Forgetting(step)),
    };

    private PartState Consider(Announcement step)
    {
        _effects.Add(new PartEffect.Review(step));
        return Wait(ReviewQuietly, new PartState.Considering(step));
    }

    private PartState Notify(Announcement step)
    {
        _owesAcceptance = true;
        return Do(new PartEffect.TellConsidering(), new PartState.Notifying(step));
    }

    private PartState OnNotified(PartState.Notifying now) =>
        now.Verdict is { } verdict ? Decide(now.Step, verdict) : Wait(AskAgain, new PartState.Considering(now.Step));

    private PartState Decide(Announcement step, PartInput.Reviewed verdict)
    {
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.ApprovalNotAwaited && verdict.Decision == Acceptance.Waiting) return Perform(step);
#endif
        if (verdict.Decision != Acceptance.Accepted)
        {
            _owesAcceptance = step.IsDescribed;
            PartEffect request = step.IsDescribed ? new PartEffect.TellDecision() : new PartEffect.Ask(step.Version);
            return Do(request, new PartState.Objecting(step, verdict.Cause));
        }

        if (_owesAcceptance || step.AwaitsAcceptance)
        {
            _owesAcceptance = false;
            return Ask(new PartEffect.TellDecision());
        }

        return Perform(step);
    }

    private PartState OnObjected(PartState.Objecting objection, Announcement? next)
    {
        if (next is null || next.Version != objection.Step.Version)
        {
            return Follow(next);
        }

        // A refusal can end the run. The node must see that end, so that it reviews the run afresh if it is resumed.
        if (objection.Cause is not (null or DeclineCause.Busy))
        {
            return Do(new PartEffect.Ask(next.Version), new PartState.Declined());
        }

        _effects.Add(new PartEffect.AwaitChange());
        return Wait(AskAgain, new PartState.AwaitingDecision(next));
    }

    private PartState Perform(Announcement step)
    {
        _effects.Add(new PartEffect.Perform(step));
        return Wait(CheckAgain, new PartState.Working(step));
    }

    private PartState OnWorking(PartState.Working working, PartInput input)
    {
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.StepNeverSuperseded && input is PartInput.Watch) return working;
#endif
        if (working.Watch == StepWatch.Polling && input is PartInput.StepEnded or PartInput.WorkFailed)
        {
            _effects.Add(new PartEffect.CancelRequest());
        }

        Announcement step = working.Step;
        return input switch
        {
            PartInput.StepEnded ended => OnStepEnded(step, ended.Outcome),
            PartInput.WorkFailed { Failure: { Kind: PartFailureKind.Local } failure } when step.Kind == AnnouncementKind.Step =>
                Do(new PartEffect.Decline(step, failure.Error), new PartState.Withdrawing(step)),
            PartInput.WorkFailed failed => End(PartEnd.After(failed.Failure.Error)),

            PartInput.Watch { IsWanted: true } => Poll(working),
            PartInput.Watch => Do(new PartEffect.CancelRequest(), working with { Watch = StepWatch.Off }),
            PartInput.Announced { Step: null } => Check(working with { Watch = StepWatch.Paused }),
            PartInput.Announced { Step: { } next } when (next.Step, next.Stage) == (step.Step, step.Stage) =>
                Poll(working with { Known = next.Version }),
            PartInput.Announced or PartInput.RequestFailed =>
                Do(new PartEffect.Supersede(), working with { Watch = StepWatch.Off }),

            PartInput.TimerFired when working.Watch == StepWatch.Paused => Check(working with { Watch = StepWatch.Resuming }),
            PartInput.TimerFired when working.Watch == StepWatch.Resuming => Check(Poll(working)),
            PartInput.TimerFired => Check(working),
            _ => working,
        };
    }

    private PartState OnStepEnded(Announcement step, StepOutcome outcome)
    {
        if (outcome is StepOutcome.Answered answered)
        {
            _owesAcceptance |= answered.MayHoldObjection;
            return Follow(answered.Next);
        }

        return outcome is StepOutcome.AskNow ? Ask(PartEffect.Ask.Now) : AwaitNext(step);
    }

    private PartState Serve()
    {
        _effects.Add(new PartEffect.Serve());
        return Wait(CheckAgain, new PartState.Serving());
    }

    private PartState OnServing(PartInput input) => input switch
    {
        // The next run needs another task, which only its announcements describe.
        PartInput.WorkDone => Ask(PartEffect.Ask.Afresh),
        PartInput.WorkFailed failed => End(PartEnd.After(failed.Failure.Error)),
        PartInput.RunMissed missed => LeaveAfter(missed.End) ?? State,
        PartInput.TimerFired => Check(State),
        _ => State,
    };

    /// <returns>Null if the node stays at the address.</returns>
    private PartState? LeaveAfter(Announcement end) =>
        leavesWithRun && end.Ending is { } reason ? End(new PartEnd(PartEndKind.RunEnded, reason)) : null;

    private PartState End(PartEnd end) => Do(new PartEffect.Close(end), new PartState.Ended(end));

    private PartState Check(PartState next) => Do(new PartEffect.CheckAcceptance(), Wait(CheckAgain, next));

    private PartState Poll(PartState.Working working) =>
        Do(new PartEffect.Ask(working.Known), working with { Watch = StepWatch.Polling });

    private PartState AwaitNext(Announcement step) => Ask(new PartEffect.Ask(step.Version));

    private PartState Ask(PartEffect.Request request) => Do(request, new PartState.Asking());

    private PartState Wait(TimeSpan due, PartState next) => Do(new PartEffect.StartTimer(due), next);

    private PartState Do(PartEffect effect, PartState next)
    {
        _effects.Add(effect);
        return next;
    }
}
