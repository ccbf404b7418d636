namespace FedActors.Security.Sums;

/// <summary>
/// Synchronous masked rounds. A wrapped sum is repeated in a wide ring by exactly the same sites, because the difference between
/// two sums over different sites would disclose single updates. If too few sites will unmask a new sum, the round repeats one
/// that they have unmasked before (decision 52).
/// </summary>
/// <param name="shape">The model, if the ring adapts to the sums.</param>
internal sealed class RepeatingSchedule(RunMachine run, ModelShape? shape) : SynchronousSchedule(run)
{
    private OfferedSums _offered = new(run);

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
            if (plan.Masked!.Setting.Repeats is { } repeated)
            {
                _offered.Reject(repeated);
                return false;
            }

            _wrapped = plan with { Slots = [.. plan.Slots.Where((_, slot) => round.OutcomeOf(slot) == SlotOutcome.Counted)] };
        }

        return false;
    }

    public override bool TryHandleMessage(RunInput.FromClient input)
    {
        if (input.Message is AggregatorMessage.TaskDeclined declined)
        {
            _offered.Hear(input.Client, declined);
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

    public override bool CanDoWithout(IReadOnlySet<ClientId> unwilling) => _offered.Candidates.Any()
        || (_wrapped is { } wrapped ? IsWilling(wrapped) : WillingSites.MaySuffice(Run, unwilling.Count));

    public override void OnCommitted(Instant now, RoundPlan plan, RoundRecord record)
    {
        (_wrapped, _wasUnmasked, _offered) = (null, false, new(Run));
        base.OnCommitted(now, plan, record);
    }

    public override void OnGreeted(Instant now, ClientId client, Incarnation incarnation, TaskKey? working, bool isNew)
    {
        base.OnGreeted(now, client, incarnation, working, isNew);
        if (isNew && _wrapped is { } wrapped && wrapped.Slots.All(slot => IsAvailable(slot.Client)))
        {
            Run.CancelRetry();
        }
    }

    public override void StartRound(Instant now)
    {
        if (_wrapped is { } wrapped)
        {
            StartAfterWrap(wrapped, now);
            return;
        }

        if (PlanRound(now) is not { } plan)
        {
            return;
        }

        ClientId[] willing = [.. plan.Slots.Select(slot => slot.Client).Except(Run.Unwilling)];
        if (Run.Unwilling.Count > 0 && !Suffices(willing.Length, plan))
        {
            if (RepeatOffered(plan) is { } repetition)
            {
                Run.Begin(repetition, now);
                return;
            }

            plan = PlanFor(willing, plan) ?? plan;
        }

        Run.Begin(_wasUnmasked ? Widened(plan) : plan, now);
    }

    private static bool Suffices(int sites, RoundPlan plan) =>
        sites >= Math.Max(plan.UploadsMin, plan.Masked!.Setting.ParticipantsMin);

    private static RoundPlan WithSetting(RoundPlan plan, SecAggSetting setting) =>
        plan with { Masked = plan.Masked! with { Setting = setting } };

    private bool IsAvailable(ClientId site) => Run.Roster.Available().BinarySearch(site.Value) >= 0;

    private bool IsWilling(RoundPlan plan) => !plan.Slots.Any(slot => Run.Unwilling.Contains(slot.Client));

    private void StartAfterWrap(RoundPlan wrapped, Instant now)
    {
        RoundPlan next = wrapped with { Attempt = Run.NextAttempt(), StartedAt = now, IsRepetition = true };
        ClientId[] missing = [.. wrapped.Slots.Select(slot => slot.Client).Where(site => !IsAvailable(site))];
        if (missing.Length == 0)
        {
            RoundPlan? known = IsWilling(wrapped) ? null : RepeatOffered(next);
            Run.Begin(known ?? Widened(Repeat(next, wrapped.Slots)), now);
            return;
        }

        string reason = "its sum did not fit the narrow masks and must be repeated by the same sites, but these are away: "
            + $"{string.Join(", ", missing.Take(5))}. Start their nodes. If the run has ended, resuming it goes on without "
            + "them, but the seed node could then estimate their last updates";
        Run.Effects.Add(new RoundEffect.Report(new RunEvent.RoundFailed(wrapped.Round, next.Attempt, reason)));
        if (next.Attempt >= Run.Options.AttemptsMax)
        {
            Run.Stop(RunEndReason.UnmaskingsSpent, $"round {wrapped.Round} cannot be completed: {reason}");
            return;
        }

        Run.RetryOrFail(wrapped.Round, reason);
    }

    /// <summary>Returns a plan that forms an offered sum again, or null if each such sum lacks a site.</summary>
    private RoundPlan? RepeatOffered(RoundPlan usual)
    {
        foreach (OpenedSum sum in _offered.Candidates.Where(sum => sum.Sites.All(IsAvailable)).ToArray())
        {
            if (PlanFor(sum.Sites, usual, sum.Encoding) is { } wider)
            {
                RoundPlan plan = Repeat(wider, [.. sum.Sites.Select(site => wider.Slots.First(slot => slot.Client == site))]);
                SecAggSetting planned = plan.Masked!.Setting;
                SecAggSetting setting = planned with { Repeats = sum, Encoding = sum.Encoding, Layout = sum.Layout };
                if (setting.Validate() is null && (planned.Layout is null) == (sum.Layout is null))
                {
                    return WithSetting(plan with { IsRepetition = usual.IsRepetition || _offered.FollowsWrap(sum) }, setting);
                }
            }

            _offered.Reject(sum);
        }

        return null;
    }

    /// <summary>Returns a plan in which these sites alone can unmask a sum, or null if they are too few.</summary>
    private RoundPlan? PlanFor(ClientId[] sites, RoundPlan usual, RingEncoding? ring = null)
    {
        ClientId[] asked = [.. usual.Slots.Select(slot => slot.Client)];
        ClientId[] known = [.. sites.Union(asked)];
        bool fitsRing = ring?.Validate(usual.Masked!.Setting.CohortMax) is null;
        if (known.Length == asked.Length && Suffices(sites.Length, usual) && fitsRing)
        {
            return usual;
        }

        if (WillingSites.FindCohort(Run, sites.Length) is not { } size || size > known.Length)
        {
            return null;
        }

        int[] cohort = [.. known.Take(size).Select(site => site.Value).Order()];
        TimeSpan time = Run.Options.TaskTimeMax;
        PlannedSlot[] slots = Run.Cohorts.Select(Run.Setting, cohort, size, usual.Attempt, usual.StartedAt, time);
        return RoundPlanner.Plan(Run.Setting, slots, usual.Attempt, Run.Model, usual.StartedAt, time);
    }

    /// <summary>The tasks ask for the same training, so the sites answer with the updates that they have kept.</summary>
    private RoundPlan Repeat(RoundPlan earlier, IReadOnlyList<PlannedSlot> slots)
    {
        RoundPlan plan = earlier with
        {
            Slots = [.. slots.Select(slot => slot with { Incarnation = Run.Roster.IncarnationOf(slot.Client), Budget = null })],
            UploadsWanted = slots.Count,
            Deadline = earlier.StartedAt + Run.Options.TaskTimeMax,
        };
        SecAggSetting setting = earlier.Masked!.Setting;
        int survivors = slots.Count;
#if FEDACTORS_PLANTED_BUG
        survivors = PlantedBugs.Selected == PlantedBug.RepetitionLosesSites ? setting.SurvivorsMin : survivors;
#endif
        return WithSetting(plan, setting with { Attempt = plan.Attempt, SurvivorsMin = survivors });
    }

    private RoundPlan Widened(RoundPlan plan) => plan.Masked?.Setting is { Layout: not null } setting
        ? WithSetting(plan, setting with { Layout = RingPlanner.Plan(shape!, plan with { Guide = null }, setting.Encoding) })
        : plan;
}
