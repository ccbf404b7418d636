namespace FedActors.Core.Lifecycle;

/// <summary>
/// The pure state machine for the life of one run: it sequences the steps, notices whom the run waits for, and decides its
/// outcome. After every input, the <see cref="RunScheduler"/> calls <see cref="Review"/> and then <see cref="Proceed"/>.
/// </summary>
internal sealed class RunLifecycle
{
    /// <summary>How long a run keeps its place for disconnected sites. Nodes find a new leader within this time.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(3);

    /// <summary>How long a run keeps its place for sites that are connected but not ready.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>How long the first round waits for sites that have accepted the run but are not needed for its quorum.</summary>
    public static readonly TimeSpan PreparationMax = TimeSpan.FromMinutes(1);

    /// <summary>How often a crashed aggregator is restarted without committing a round, before the run fails.</summary>
    public const int RestartsMax = 5;

    // A run that has lost its sites waits this long for the other answers, so that its outcome names every refusal.
    private static readonly TimeSpan AnswersMax = TimeSpan.FromSeconds(1);

    private readonly RunSites _sites;
    private readonly WaitAllowance _allowance;

    // When this leader took over a run that had been offered before. The run's sites may still be reconnecting.
    private readonly Instant? _takenOverAt;
    private RunRecord _stored;
    private RunWish _wish;
    private int _step;
    private bool _isInterrupted, _isAnnounced, _isStepUnderWay;
    private Instant _stepBegan;
    private Instant? _stalledAt, _enoughAt, _lostAt;
    private (int Count, int Committed, Instant At) _crashes;
    private LifecycleState.Ended? _end;
    private LifecycleEffect.Steer? _steered;

    public RunLifecycle(SubmittedRun run, Instant now)
    {
        (Order, Record, Plan, _wish) = run;
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.FailedRunRestarts && Record.End is { IsResumable: true })
            Record = Record with { State = new LifecycleState.Queued() };
#endif
        (_stored, _sites, _end, HasRounds) = (Record, new RunSites(Plan), Record.End, Plan.HasRounds);
        _stalledAt = Record.State is LifecycleState.Waiting ? Record.Since : now;
        _allowance = new WaitAllowance(Plan, Record);
        _takenOverAt = Record.Address == RunAddress.None ? null : now;
    }

    public long Order { get; }

    public RunRecord Record { get; private set; }

    public RunPlan Plan { get; }

    public string Name => Record.Name;

    /// <summary>Whether this leader has offered the run to the sites.</summary>
    public bool IsOpen { get; private set; }

    public bool IsInStep { get; private set; }

    /// <summary>Whether the run's own rounds have begun, so that it may have spent privacy budget.</summary>
    public bool HasRounds { get; private set; }

    /// <summary>Whom the run waits for; null if it can proceed.</summary>
    public LifecycleState.Waiting? Wait { get; private set; }

    public bool IsEnding => _end is not null;

    public bool IsClosing { get; private set; }

    public bool IsPaused => _wish == RunWish.Pause;

    /// <summary>Whether the run would compute if it had a place. An ending run keeps its place until it is closed.</summary>
    public bool WantsPlace => IsEnding ? _steered is { HoldsPlace: true } : Wait is null && !IsPaused;

    public BudgetClaim Claim => IsEnding && !IsInStep ? BudgetClaim.None
        : HasRounds && Record.Address != RunAddress.None ? BudgetClaim.Spending
        : IsEnding || IsPaused ? BudgetClaim.None
        : Wait is null ? BudgetClaim.Ready
        : !_sites.AreEnough ? BudgetClaim.Waiting
#if FEDACTORS_PLANTED_BUG
        : PlantedBugs.Selected == PlantedBug.HungRunKeepsBudget ? BudgetClaim.Preparing
#endif
        : _sites.Willing >= Math.Max(_sites.Min, Plan.Sites.Count) ? BudgetClaim.Accepted
        : BudgetClaim.Preparing;

    /// <summary>Whether it is this run's turn to spend its privacy budget. The scheduler sets it.</summary>
    public bool HasTurn { get; set; }

    /// <summary>The other run that keeps this run from spending its privacy budget, or null. The scheduler sets it.</summary>
    public string? BudgetHolder { get; set; }

    private RunStep Step => Plan.Steps[_step];

    public void Take(Instant now, LifecycleInput.OfRun input)
    {
        switch (input)
        {
            case LifecycleInput.CommandGiven command:
                _sites.Need = IsInStep || command.SitesMin == _sites.Quorum ? _sites.Need : null;
                (_wish, _sites.Quorum) = (_wish == RunWish.Stop ? _wish : command.Wish, command.SitesMin);
                _sites.Fewest = command.FewestSites;
                break;
            case LifecycleInput.SiteDecided { Verdict: var verdict } when !IsClosing:
                // Only a step can tell whether an obstacle remains, so an interrupted run tries again.
                _sites.Need = IsInStep || verdict.Decision != Acceptance.Accepted ? _sites.Need : null;
                _sites.Hear(verdict);
                NoteExclusion(verdict);
                NoteFailure(verdict);
                break;
            case LifecycleInput.Redescribed:
                _sites.ForgetVerdicts();
                break;
            case LifecycleInput.Stalled stalled when IsInStep:
                (_sites.Need, _stalledAt) = (stalled.Need, _stalledAt ?? now);
                break;
            case LifecycleInput.RoundCommitted when IsInStep:
                _allowance.Renew();
                break;
            case LifecycleInput.WaitEnded ended when Record.State is LifecycleState.Waiting wait:
                _end ??= Expire(wait) with { Detail = $"{ended.By} ended the wait for {string.Join(", ", wait.Parties)}" };
                break;
            case LifecycleInput.ConsentStated stated when !IsEnding:
                NoteConsent(stated.Site, stated.Consents);
                break;
            case LifecycleInput.Progressed when IsInStep:
                _allowance.Spend(now - (_stalledAt ?? now));
                (_sites.Need, _stalledAt, _enoughAt, _lostAt, _isStepUnderWay) = (null, null, null, null, true);
                HasRounds |= Step is RunStep.Train or RunStep.Compute;
                break;
            case LifecycleInput.StepEnded ended when IsInStep:
                OnStepEnded(now, ended.End);
                break;
            case LifecycleInput.StepCrashed crashed when IsInStep:
                _crashes = (crashed.Committed == _crashes.Committed ? _crashes.Count + 1 : 1, crashed.Committed, now);
                _isInterrupted = true;
                OnStepEnded(
                    now, _crashes.Count > RestartsMax ? LifecycleState.Ended.Of(RunEndReason.Failed, crashed.Detail) : null);
                break;
        }
    }

    /// <summary>Determines whether the run must end or wait, whatever the other runs do.</summary>
    public void Review(LifecycleClock clock, SiteRoster roster)
    {
        (_sites.Roster, _sites.Excluded, Wait) = (roster, Record.Excluded, null);
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.ExclusionsForgotten) _sites.Excluded = [];
#endif
        _end ??= _wish == RunWish.Stop ? LifecycleState.Ended.Of(RunEndReason.Stopped) : null;
        if (IsEnding || IsPaused || _stalledAt is not { } stalledAt)
        {
            return;
        }

        _enoughAt = _sites.AreEnough ? _enoughAt ?? clock.Now : null;
        Wait = WaitOf(clock, stalledAt);

        // A step that has not stalled may need no site, because its work is already stored.
        LifecycleState.Ended? loss = Plan.FollowsParent || (HasRounds && _sites.Need is null) ? null
            : _sites.Loss(
                expectsNewcomers: !HasRounds && Record.SitesAtSubmission < _sites.Min,
                isUntried: !HasRounds && !IsReconnecting(clock));
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.LostSitesAwaited) loss = null;
#endif
        _lostAt = loss is null ? null : _lostAt ?? clock.Now;
        if (_lostAt is { } lostAt)
        {
            _end = !IsOpen || _sites.HaveAnswered || clock.HasPassed(lostAt, AnswersMax) ? loss : null;
        }
        else if (!HasRounds && _sites.LacksOnlyFailedSites && _sites.PlanShortStart() is { } start)
        {
            BeginShort(clock, start);
        }
        else if (Record.State is LifecycleState.Waiting wait && (Wait is not null || wait.For == WaitReason.PrivacyBudget)
            && _allowance.Left is { } left && clock.HasPassed(stalledAt, left) && !IsRecovering(clock))
        {
            EndWait(clock, wait);
        }
    }

    /// <summary>Moves the run on as far as the scheduler allows.</summary>
    public void Proceed(LifecycleClock clock, Grant grant, List<LifecycleEffect> effects)
    {
        // Time spent behind other runs or paused is not time spent waiting for sites.
        if (Record.State is LifecycleState.Queued or LifecycleState.Paused && _stalledAt is not null)
        {
            (_stalledAt, _enoughAt) = (clock.Now, _enoughAt is null ? null : clock.Now);
        }

        bool opens = !IsOpen && !IsClosing && grant.Address != RunAddress.None;
        Record = opens ? Record with { Address = grant.Address } : Record;
        IsOpen |= opens;
        Enter(clock.Now, StateUnder(grant), effects);
        if (opens)
        {
            effects.Add(new LifecycleEffect.Open(Record));
        }

        if (Record.End is { } end)
        {
            Finish(end, effects);
        }
        else if (IsOpen)
        {
            Drive(clock, grant, effects);
        }
    }

    private void EndWait(LifecycleClock clock, LifecycleState.Waiting wait)
    {
        if (wait.For == WaitReason.PrivacyBudget || _sites.PlanShortStart() is not { } start)
        {
            _end = Expire(wait);
            return;
        }

        BeginShort(clock, start);
    }

    private void BeginShort(LifecycleClock clock, ShortStart start)
    {
        Record = Record with { ShortStart = start, State = new LifecycleState.Queued(), Since = clock.Now, WaitEnds = null };
        (_sites.Quorum, _stalledAt, _enoughAt) = (start.Sites, clock.Now, null);
        _allowance.Renew();
        Review(clock, _sites.Roster);
    }

    private LifecycleState.Ended Expire(LifecycleState.Waiting wait) =>
        LifecycleState.Ended.Of(RunEndReason.WaitExpired) with { Wait = wait, SitesLeft = _sites.Available };

    /// <summary>Whether people must act before the run can go on. A seed node's own run also waits for its kits to arrive.</summary>
    private bool IsForSetup(LifecycleState.Waiting wait) =>
        wait.For is not (WaitReason.Sites or WaitReason.Newcomers) || (!HasRounds && Record.Owner is null);

    private void OnStepEnded(Instant now, LifecycleState.Ended? end)
    {
        // A run that has completed its work is finished, even if it was about to be ended for another reason.
        bool prevails = (end?.Outcome, _end?.Outcome) is (RunOutcome.Finished, _) or (RunOutcome.Stopped, RunOutcome.Stopped);
        _end = Record.End ?? (prevails ? end : _end ?? end);
        _step += _isInterrupted || IsEnding ? 0 : 1;
        Invariant.Require(_step < Plan.Steps.Count, "A run's last step must determine its outcome.");
        (_sites.Need, _enoughAt) = _isInterrupted ? (_sites.Need, _enoughAt) : (null, null);
        (IsInStep, _isInterrupted, _stalledAt) = (false, false, _stalledAt ?? now);
    }

    private void NoteExclusion(SiteVerdict verdict)
    {
        bool accepts = verdict.Decision == Acceptance.Accepted && !IsEnding;
        bool objects = verdict.Objects && verdict.Cause != DeclineCause.Busy;
        IReadOnlyList<string> accepted = Record.Accepted ?? [];
        if (Record.Project is not null && (accepted.Contains(verdict.Site) ? objects : accepts))
        {
            Record = Record with { Accepted = accepts ? [.. accepted, verdict.Site] : [.. accepted.Except([verdict.Site])] };
        }

        bool was = Record.Excluded.Contains(verdict.Site);
        if (was ? accepts : objects)
        {
            IEnumerable<string> excluded = was ? Record.Excluded.Except([verdict.Site]) : Record.Excluded.Append(verdict.Site);
            Record = Record with { Excluded = [.. excluded] };
        }
    }

    private void NoteFailure(SiteVerdict verdict)
    {
        Dictionary<string, NodeFailure> failures = new(Record.Failures ?? new Dictionary<string, NodeFailure>());
        if (verdict.Failure is { } failure && !failures.Contains(new(verdict.Site, failure)))
        {
            failures[verdict.Site] = failure;
            Record = Record with { Failures = failures };
        }

        IReadOnlyList<string> unable = Record.Unable ?? [];
        bool hasFailed = verdict.Failure is not null;
        if (verdict.Objects && unable.Contains(verdict.Site) != hasFailed)
        {
            Record = Record with { Unable = hasFailed ? [.. unable, verdict.Site] : [.. unable.Except([verdict.Site])] };
        }
    }

    private void NoteConsent(string site, bool consents)
    {
        IReadOnlyList<string> before = Record.Consenting ?? [];
        if (before.Contains(site) != consents)
        {
            Record = Record with { Consenting = consents ? [.. before, site] : [.. before.Except([site])] };
        }
    }

    /// <summary>An automatic limit can pass while no seed node runs, so the sites get time to find the new leader.</summary>
    private bool IsRecovering(LifecycleClock clock) =>
        Plan.SetupWaitMax is not null && _takenOverAt is { } at && !clock.HasPassed(at, PreparationMax);

    private bool IsReconnecting(LifecycleClock clock) => _takenOverAt is { } at && !clock.HasPassed(at, Grace);

    private LifecycleState.Waiting? WaitOf(LifecycleClock clock, Instant stalledAt)
    {
        var earlier = Record.State as LifecycleState.Waiting;
        bool isRunning = Record.State is LifecycleState.Running;
        if (_enoughAt is not { } enoughAt)
        {
            LifecycleState.Waiting wait = _sites.Wait();
            bool mayReconnect = wait.For is WaitReason.Sites or WaitReason.Newcomers && !(_allowance.Left <= TimeSpan.Zero);
            return mayReconnect && (isRunning ? !clock.HasPassed(stalledAt, Grace) : earlier is null && IsReconnecting(clock))
                ? null : wait;
        }

        // Sites return one by one after an outage, and a run should not begin with the first of them.
        return !IsOpen ? (earlier is { For: not WaitReason.PrivacyBudget } && !clock.HasPassed(enoughAt, Grace) ? earlier : null)
            : _sites.Need is not null && (isRunning || earlier is not null) && clock.HasPassed(enoughAt, Patience) ? _sites.Wait()
            : null;
    }

    private LifecycleState StateUnder(Grant grant) =>
        _end is { } end ? (IsInStep ? Record.State : end)
        : IsPaused ? new LifecycleState.Paused()
        : grant.HasPlace ? new LifecycleState.Running(Step)
        : grant.IsBehind && !IsOpen && Record.State is LifecycleState.Queued ? Record.State
        : Wait ?? (BudgetHolder is { } holder ? new LifecycleState.Waiting(WaitReason.PrivacyBudget, [holder])
            : (LifecycleState)new LifecycleState.Queued());

    private void Enter(Instant now, LifecycleState state, List<LifecycleEffect> effects)
    {
        if (state != Record.State)
        {
            Record = state is LifecycleState.Waiting wait ? BeginWait(now, wait) : LeaveWait(now, state);
        }

        if (Record != _stored)
        {
            effects.Add(new LifecycleEffect.Store(_stored = Record));
        }
    }

    private RunRecord BeginWait(Instant now, LifecycleState.Waiting wait)
    {
        if (IsForSetup(wait))
        {
            _allowance.ExtendForSetup();
        }

        Instant since = (_stalledAt ?? now) + -_allowance.Spent;
        return Record with { State = wait, Since = since, WaitEnds = since + _allowance.Limit };
    }

    private RunRecord LeaveWait(Instant now, LifecycleState state)
    {
        if ((Record.State, state) is (LifecycleState.Waiting { For: WaitReason.Sites }, LifecycleState.Queued))
        {
            _allowance.Spend(now - (_stalledAt ?? now));
        }
        else if (state is LifecycleState.Paused)
        {
            _allowance.Renew();
        }

        return Record with { State = state, Since = now, WaitEnds = null };
    }

    private void Drive(LifecycleClock clock, Grant grant, List<LifecycleEffect> effects)
    {
        bool mayWork = !IsEnding && BudgetHolder is null;
        bool begins = mayWork && !IsInStep
            && (_crashes.Count == 0 || clock.HasPassed(_crashes.At, TimeSpan.FromSeconds(1 << (_crashes.Count - 1))));
        (_stepBegan, _isStepUnderWay) = begins ? (clock.Now, false) : (_stepBegan, _isStepUnderWay);

        // Sites cannot get ready for a step before it begins.
        _enoughAt = begins && _sites.Need is null && _enoughAt is not null ? clock.Now : _enoughAt;

        // A waiting run's aggregator is not paused, because only the aggregator can tell when the wait is over.
        RunWish wish =
            _wish == RunWish.Run && Record.State is LifecycleState.Queued or LifecycleState.Paused ? RunWish.Pause : _wish;
        if (new LifecycleEffect.Steer(Name, wish, grant.HasPlace, Expected(clock)) is var steer && steer != _steered)
        {
            effects.Add(_steered = steer);
        }

        if (begins)
        {
            IsInStep = true;
            effects.Add(new LifecycleEffect.BeginStep(Name, Step));
        }
        else if (IsInStep && !mayWork && !_isInterrupted && _wish != RunWish.Stop)
        {
            _isInterrupted = true;
            effects.Add(new LifecycleEffect.Interrupt(Name));
        }
    }

    /// <summary>Training begins with the connected sites, so that the model does not depend on which site is fastest.</summary>
    private int Expected(LifecycleClock clock)
    {
        bool HasWaited(TimeSpan span) => _enoughAt is { } at && clock.HasPassed(at > _stepBegan ? at : _stepBegan, span);
        bool gathers = Step is RunStep.Describe or RunStep.Validate or RunStep.Train;
        return !gathers || HasRounds || _isStepUnderWay || Plan.FollowsParent || HasWaited(PreparationMax) ? 0
            : _sites.Expected(countsSilent: _sites.Min == 1 && !HasWaited(Patience));
    }

    private void Finish(LifecycleState.Ended end, List<LifecycleEffect> effects)
    {
        if (!_isAnnounced)
        {
            _isAnnounced = true;
            effects.Add(new LifecycleEffect.Announce(Record));
            if (IsOpen && (end.Delivers || Plan.ScoresAfterFailure) && Plan.Steps[^1] == RunStep.Score)
            {
                // The stop that ended the run must not end the scoring too.
                (_step, IsInStep) = (Plan.Steps.Count - 1, true);
                effects.Add(_steered = new LifecycleEffect.Steer(Name, RunWish.Run, WantsPlace, 0));
                effects.Add(new LifecycleEffect.BeginStep(Name, RunStep.Score));
            }
        }

        if (!IsInStep && !IsClosing)
        {
            IsClosing = true;
            effects.Add(new LifecycleEffect.Close(Record));
        }
    }
}

/// <summary>What the scheduler allows a run to do.</summary>
/// <param name="IsBehind">Whether other runs use the place that this run would need.</param>
/// <param name="Address">The address at which the run may be offered to sites, if it may.</param>
internal readonly record struct Grant(bool HasPlace, bool IsBehind, RunAddress Address);

/// <summary>The strength of a run's claim to its privacy budget. A run gives up its turn only to a stronger claim.</summary>
internal enum BudgetClaim
{
    None,
    Waiting,

    /// <summary>The run's sites are connected but not ready. Only a step can tell when they are.</summary>
    Preparing,

    /// <summary>Enough sites have accepted the run. It waits only a limited time for the others.</summary>
    Accepted,
    Ready,

    /// <summary>The run has begun to spend, and keeps its turn until it ends.</summary>
    Spending,
}
