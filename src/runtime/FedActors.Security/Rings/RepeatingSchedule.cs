namespace FedActors.Security.Rings;

/// <summary>
/// Synchronous rounds that repeat a wrapped sum in a wide ring. Exactly the same sites must be in it, because the difference
/// between two sums over different sites would disclose single updates.
/// </summary>
internal sealed class RepeatingSchedule(RunMachine run, ModelShape shape) : SynchronousSchedule(run)
{
    // The plan of the wrapped attempt, with only the slots that were in its sum.
    private RoundPlan? _wrapped;

    // Whether sites have been asked to unmask this round. Their last unmasking must not go to a sum that can wrap.
    private bool _wasUnmasked;

    public override bool TryHandle(Instant now, RunInput input)
    {
        _wasUnmasked |= input is RunInput.ForRound { Input: RoundInput.LeadConfirmed };
        if (input is RunInput.ForRound { Input: RoundInput.CloseFailed { HasWrapped: true } }
            && Run.Round is { Phase: RoundPhase.Closing, Plan: var plan } round)
        {
            _wrapped = plan with { Slots = [.. plan.Slots.Where((_, slot) => round.OutcomeOf(slot) == SlotOutcome.Counted)] };
        }

        return false;
    }

    public override void OnFailed(Instant now, RoundMachine failed)
    {
        if (_wrapped?.Attempt != failed.Plan.Attempt)
        {
            base.OnFailed(now, failed);
        }
    }

    public override bool CanDoWithout(IReadOnlySet<ClientId> unwilling) =>
        _wrapped is { } wrapped ? !wrapped.Slots.Any(slot => unwilling.Contains(slot.Client)) : base.CanDoWithout(unwilling);

    public override void OnCommitted(Instant now, RoundPlan plan, RoundRecord record) => (_wrapped, _wasUnmasked) = (null, false);

    public override void OnGreeted(Instant now, ClientId client, Incarnation incarnation, TaskKey? working, bool isNew)
    {
        if (isNew && _wrapped is { } wrapped && Missing(wrapped) is [])
        {
            Run.CancelRetry();
        }
    }

    public override void StartRound(Instant now)
    {
        if (_wrapped is not { } wrapped)
        {
            if (PlanRound(now) is { } plan)
            {
                Run.Begin(_wasUnmasked ? Widened(plan, plan.Masked!.Setting) : plan, now);
            }
        }
        else if (Missing(wrapped) is [_, ..] missing)
        {
            string reason = "its sum did not fit the narrow masks and must be repeated by the same sites, but these are away: "
                + $"{string.Join(", ", missing.Take(5))}. Start their nodes. If the run fails, resuming it goes on without "
                + "them, but the seed node could then estimate their last updates";
            Run.Effects.Add(new RoundEffect.Report(new RunEvent.RoundFailed(wrapped.Round, Run.NextAttempt(), reason)));
            Run.RetryOrFail(wrapped.Round, reason);
        }
        else
        {
            Run.Begin(Repeat(wrapped, now), now);
        }
    }

    private ClientId[] Missing(RoundPlan plan) =>
        [.. plan.Slots.Select(slot => slot.Client).Where(client => Run.Roster.Available().BinarySearch(client.Value) < 0)];

    /// <summary>The tasks ask for the same training, so the sites answer with the updates that they have kept.</summary>
    private RoundPlan Repeat(RoundPlan wrapped, Instant now)
    {
        RoundPlan plan = wrapped with
        {
            Attempt = Run.NextAttempt(),
            Slots =
                [.. wrapped.Slots.Select(s => s with { Incarnation = Run.Roster.IncarnationOf(s.Client), Budget = null })],
            UploadsWanted = wrapped.Slots.Count,
            StartedAt = now,
            Deadline = now + Run.Options.TaskTimeMax,
            IsRepetition = true,
        };
        SecAggSetting setting = wrapped.Masked!.Setting;
        int survivors = plan.Slots.Count;
#if FEDACTORS_PLANTED_BUG
        survivors = PlantedBugs.Selected == PlantedBug.RepetitionLosesSites ? setting.SurvivorsMin : survivors;
#endif
        return Widened(plan, setting with { Attempt = plan.Attempt, SurvivorsMin = survivors });
    }

    private RoundPlan Widened(RoundPlan plan, SecAggSetting setting)
    {
        RingLayout? wide = setting.Layout is null ? null : RingPlanner.Plan(shape, plan with { Guide = null }, setting.Encoding);
        return plan with { Masked = plan.Masked! with { Setting = setting with { Layout = wide } } };
    }
}
