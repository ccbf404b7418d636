namespace FedActors.Core.Rounds;

/// <summary>
/// The state machine for a whole run: it tracks members, starts one round after another, retries failed rounds and ends the
/// run. The entry point is <see cref="Step"/>. It is pure, like the <see cref="RoundMachine"/> that it drives. The run's
/// <see cref="Schedule"/> decides when a round starts and which members take part.
/// </summary>
internal sealed class RunMachine
{
    private readonly Schedule _schedule;
    private readonly SumLimits _limits;
    private readonly LateUpdates _late;
    private readonly StandstillRecovery _recovery;

    // The sites of a population that were switched off during a task, and have not returned.
    private readonly HashSet<ClientId> _interrupted = [];
    private Instant _startedAt;
    private RoundNumber _firstAfterTakeOver;
    private bool _hasReportedWaiting, _awaitsShift;
    private (RunEndReason Reason, string Detail)? _stopReason;

    // The end that the last record asks for. It is put off while a shift is owed its turn.
    private (RunEndReason Reason, string Detail)? _dueEnd;
    private int _tracked;
    private RoundInstruction? _instruction;

    /// <summary>Creates a state machine that is idle until it receives <see cref="RunInput.Start"/>.</summary>
    /// <param name="strategy">Determines the weight of each update.</param>
    /// <param name="configuration">Digest of the effective configuration, written into every record.</param>
    public RunMachine(RoundOptions options, IUpdateWeighting strategy, ICohortSampler sampler, Sha256Digest configuration)
    {
        Setting = new RoundSetting(options.Validated(), strategy, default, configuration, default);
        Members = new RunMembers(options, Setting.Rules, HasWork);
        Setting.Rules.CapabilitiesOf = Members.CapabilitiesOf;
        Setting.Rules.IsMember = site => Members.Roster.IsMember(site, Members.Roster.IncarnationOf(site));
        Setting.Rules.CannotTrain = Members.Small.CannotTrain;
        Assignments = new Assignments(Roster);
        Deadlines = new AdaptiveDeadline(options);
        _late = new LateUpdates(options);
        _limits = options.Sum.CreateLimits();
        Cohorts = new CohortSelector(sampler, Members, _limits);
        (Turns, ShiftQuorum) = (new ShiftTurns(this), new ShiftQuorum(this));
        Setting.Rules.IsShift = () => ShiftQuorum.Value is not null;
        _schedule = Schedule.For(this);
        _recovery = new StandstillRecovery(this, Postpone);
        Members.IsExcused = _recovery.Excuses;
    }

    /// <summary>How the run ended, or null while the run is in progress.</summary>
    public RunEnd? End { get; private set; }

    /// <summary>The open round, or null between rounds.</summary>
    public RoundMachine? Round { get; private set; }

    /// <summary>The current members.</summary>
    public Roster Roster => Members.Roster;

    /// <summary>The last committed round.</summary>
    public RoundNumber Committed => Setting.Committed;

    // The following internal members are used by the schedule.

    internal RoundSetting Setting { get; private set; }

    internal RoundOptions Options => Setting.Options;

    internal RunMembers Members { get; }

    internal Assignments Assignments { get; }

    internal CohortSelector Cohorts { get; }

    internal AdaptiveDeadline Deadlines { get; private set; }

    /// <summary>The measured speeds of the sites. They are kept only with automatic pacing.</summary>
    internal SiteTracker Sites { get; private set; } = new();

    internal ShiftTurns Turns { get; }

    internal ShiftQuorum ShiftQuorum { get; }

    internal int MembersMin => ShiftQuorum.Value ?? Options.MembersNeeded(Committed.Value > 0);

    internal int UploadsMin => ShiftQuorum.Value ?? Options.UploadsMin;

    /// <summary>The effects of the current step.</summary>
    internal List<RoundEffect> Effects { get; private set; } = [];

    /// <summary>Digest of the model that the next round starts from.</summary>
    internal Sha256Digest Model { get; set; }

    /// <summary>The number of attempts started so far for the round that follows the last committed one.</summary>
    internal int Attempt { get; private set; }

    /// <summary>What the app's server has asked of the next round; null if it has not yet, or does not lead the run.</summary>
    internal RoundInstruction? Instruction => _instruction?.Round == Committed.Next.Value ? _instruction : null;

    internal bool IsPaused { get; private set; }

    internal bool WaitsForRetry { get; private set; }

    /// <summary>Whether members may be given new tasks now.</summary>
    internal bool MayAsk => IsRunning && !WaitsForRetry && !IsPaused && _stopReason is null && !_recovery.IsHeld;

    private bool IsRunning => End is null && Setting.Epoch.Value != 0;

    /// <summary>Returns the member's reported capabilities, or null if the member has not reported valid capabilities.</summary>
    public Capabilities? CapabilitiesOf(ClientId client) => Members.CapabilitiesOf(client);

    /// <summary>Processes one input and appends the resulting effects to <paramref name="effects"/>.</summary>
    public void Step(Instant now, RunInput input, List<RoundEffect> effects)
    {
        (Effects, _tracked) = (effects, effects.Count);
        if (End is not null)
        {
            return;
        }

        if (!_recovery.TryHandle(now, input) && !_schedule.TryHandle(now, input))
        {
            Handle(now, input);
        }

        _recovery.Review(now);
        if (Round is { Phase: RoundPhase.Collecting } open && !_recovery.IsHeld)
        {
            _schedule.OnCollecting(now, open);
        }

        if (Round is { Phase: RoundPhase.Committed or RoundPhase.Failed or RoundPhase.Fenced } ended)
        {
            OnRoundEnded(now, ended);
        }

        _schedule.OnStepEnded(now);
        Track(now);
        if (IsRunning && Round is null)
        {
            StopOrStartRound(now);
            Track(now);
        }

        _recovery.EndStep(now);
    }

    private void Postpone(Instant now, TimeSpan delay)
    {
        Members.Postpone(now, delay);
        Round?.Postpone(now, delay);
        _schedule.OnPostponed(delay);
    }

    private void Track(Instant now)
    {
        for (; Options.IsAutoPaced && _tracked < Effects.Count; _tracked++)
        {
            if (Effects[_tracked] is RoundEffect.Report report)
            {
                Sites.Hear(now, report.Event);
            }
        }
    }

    private void Handle(Instant now, RunInput input)
    {
        switch (input)
        {
            case RunInput.Start start: OnStart(now, start); break;
            case RunInput.Population population: OnPopulation(now, population); break;
            case RunInput.Switched switched: OnSwitched(now, switched); break;
            case RunInput.FromClient message: OnMessage(now, message); break;
            case RunInput.SessionLost lost: OnSessionLost(now, lost); break;
            case RunInput.Transferring moved: Members.Hear(now, moved.Client, moved.Incarnation, Effects); break;
            case RunInput.TimerDue timer: OnTimer(now, timer.Timer); break;
            case RunInput.ForRound round: StepRound(now, round.Input); break;
            case RunInput.SetWish desired: OnDesiredState(desired.Wish); break;
            case RunInput.Steer steer: OnSteer(now, steer.Change, steer.TurnsMax); break;
            case RunInput.Instruct given: OnInstruct(given.Instruction); break;
            case RunInput.StepDown down: OnStepDown(down.Reason); break;
            case RunInput.StopRequested stop: OnStop(RunEndReason.Stopped, stop.Reason); break;
            case RunInput.WaitExpired expired: OnStop(RunEndReason.WaitExpired, expired.Detail); break;
            default: throw new InvariantBrokenException($"A run cannot handle {input.GetType().Name}.");
        }
    }

    private void OnMessage(Instant now, RunInput.FromClient input)
    {
        (ClientId client, Incarnation incarnation) = (input.Client, input.Incarnation);
        if (input.Message is AggregatorMessage.Hello hello)
        {
            OnHello(now, client, incarnation, hello);
            return;
        }

        if (!Members.Hear(now, client, incarnation, Effects))
        {
            OnNonMember(client, incarnation, input.Message);
            return;
        }

        Members.Small.Hear(client, incarnation, input.Message);
        if (input.Message is AggregatorMessage.TaskDeclined refusal && refusal.Key.Round == Committed.Next)
        {
            _limits.OnDeclined(client, refusal);
        }

        if (_schedule.TryHandleMessage(input))
        {
            return;
        }

        switch (input.Message)
        {
            case AggregatorMessage.Goodbye:
                Lose(now, new LostMember(client, incarnation, "it left the run", Departure.Goodbye));
                break;
            case AggregatorMessage.TaskAccepted accepted:
                StepRound(now, new RoundInput.Accepted(accepted.Key, client, incarnation));
                break;
            case AggregatorMessage.TaskDeclined declined:
                Assignments.Free(client, declined.Key);
                StepRound(now, new RoundInput.Declined(declined.Key, client, incarnation, declined.Reason)
                {
                    LacksMemory = declined.LacksMemory, LacksExamples = declined.LacksExamples, Excess = declined.Excess,
                });
                break;
            case AggregatorMessage.Secured secured:
                StepRound(now, new RoundInput.Replied(secured.Key, client, incarnation, secured.Reply));
                break;
            case AggregatorMessage.UpdateReady ready:
                OnOffer(now, new LateUpdate(ready.Key, client, incarnation, ready.Note));
                break;
        }
    }

    private void OnTimer(Instant now, RunTimer timer)
    {
        switch (timer)
        {
            case RunTimer.Deadline:
                StepRound(now, new RoundInput.DeadlineDue());
                _schedule.OnDeadline();
                break;
            case RunTimer.Resend: StepRound(now, new RoundInput.ResendDue()); break;
            case RunTimer.Masking: StepRound(now, new RoundInput.StageDue()); break;
            case RunTimer.Silence:
                LoseAll(now, Members.Silent(now, isBeforeRounds: Committed.Value == 0 && Attempt == 0, Effects));
                Members.WatchSilence(now, Effects);
                break;
            case RunTimer.Reconnect:
                LoseAll(now, Members.Expired(now));
                Members.WatchSessions(now, Effects);
                break;
            case RunTimer.Retry when Round is { Phase: RoundPhase.Committing or RoundPhase.Closing or RoundPhase.Charging }:
                StepRound(now, new RoundInput.AskAgain());
                break;
            case RunTimer.Retry: WaitsForRetry = false; break;

            // These timers need no handling here, because their deadlines are checked at the end of every step.
            case RunTimer.Budget or RunTimer.Reconvene or RunTimer.Pace: break;
        }
    }

    // Methods that start the run, or resume it after the journal's last record.

    private void OnStart(Instant now, RunInput.Start start)
    {
        (Setting, Model, _startedAt) = (Setting with { Epoch = start.Epoch }, start.Model, start.Began ?? now);
        _limits.OnStart(start);
        Cohorts.Recall(start);
        if (Options.TimeBudget is { } budget)
        {
            TimeSpan left = _startedAt + budget - now;
            Effects.Add(new RoundEffect.SetTimer(RunTimer.Budget, left > TimeSpan.Zero ? left : TimeSpan.Zero));
        }

        Members.WatchSilence(now, Effects);
        if (start.Last is { } last)
        {
            TakeOver(now, last, start.Recent ?? []);
        }

        if (End is null && start.Wish != RunWish.Run)
        {
            OnDesiredState(start.Wish);
        }

        if (End is null)
        {
            _schedule.OnStarted(now, start);
        }
    }

    /// <summary>
    /// Restores state after a failover. Updates that were trained for an earlier aggregator may still be counted, but never
    /// twice.
    /// </summary>
    private void TakeOver(Instant now, RoundRecord last, IReadOnlyList<RoundRecord> recent)
    {
        (Setting, _firstAfterTakeOver) = (Setting.After(last), last.Round.Next);
        Setting.Rules.Recall(last);
        Turns.Recall(last);
        ShiftQuorum.Recall(last);
        foreach (RoundRecord record in recent)
        {
            _late.Recall(record);
        }

        _schedule.OnTakeOver(now, last, recent);

        // The previous aggregator may have crashed after its last commit but before ending the run.
        StopIfFinished(last);
    }

    // Methods that start a round.

    private void StopOrStartRound(Instant now)
    {
        Turns.ExcuseUnableMembers();
        if (_stopReason is var (reason, detail))
        {
            Stop(reason, detail);
        }
        else if (_instruction is { Failure: { } failure })
        {
            Stop(RunEndReason.Failed, failure);
        }
        else if (Instruction is { Ends: true })
        {
            Stop(RunEndReason.RoundsDone, "the app's server has ended the training");
        }
        else if (_dueEnd is { } due && !Turns.AreOwed)
        {
            Stop(due.Reason, due.Detail);
        }
        else if (Options.TimeBudget is { } budget && IsOutOfTime(now))
        {
            Stop(RunEndReason.TimeSpent, $"the time budget of {budget.TotalSeconds:0.#} s is spent");
        }
        else if (MayAsk && _limits.Exhausted is { } exhausted)
        {
            Stop(RunEndReason.BudgetSpent, exhausted);
        }
        else if (MayAsk)
        {
            StartRoundOrAwaitShift(now);
        }
    }

    private void StartRoundOrAwaitShift(Instant now)
    {
        bool awaitsShift = Turns.AreOwed && (_dueEnd is not null || _schedule.IsAboutToEnd || Turns.IsShareSpent)
            && !Turns.IsNextShiftPresent;
        _hasReportedWaiting &= awaitsShift == _awaitsShift;
        _awaitsShift = awaitsShift;
        if (!awaitsShift)
        {
            _schedule.StartRound(now);
        }
        else if (!_hasReportedWaiting)
        {
            _hasReportedWaiting = true;
            Effects.Add(new RoundEffect.Report(
                new RunEvent.WaitingForMembers(Turns.Served.Count, Turns.Expected) { Served = [.. Turns.Served] }));
        }
    }

    internal bool IsOutOfTime(Instant now) => now - _startedAt >= Options.TimeBudget;

    internal IReadOnlySet<ClientId> Unwilling => _limits.Unwilling;

    internal int NextAttempt() => ++Attempt;

    /// <summary>Whether the sum protocol works with a cohort of this size.</summary>
    internal bool CanSum(int cohort) => _limits.Allows(Setting, cohort);

    /// <summary>Opens the planned round and passes control to the round's state machine.</summary>
    /// <param name="absent">The planned sites that get their task only when they return.</param>
    internal void Begin(RoundPlan plan, Instant now, params ClientId[] absent)
    {
        _hasReportedWaiting = false;
        foreach (PlannedSlot slot in plan.Slots)
        {
            Assignments.Ask(slot.Client, plan.Round, plan.Attempt);
        }

        Round = new RoundMachine(plan, Setting);
        Round.BeginWithout(absent, now, Effects);
        foreach (LateUpdate update in _late.TakeWaiting())
        {
            OnLate(update, now);
        }
    }

    /// <summary>
    /// Reports that the run is waiting for members. The event is raised only once, so it states the number of members needed to
    /// satisfy all constraints, not just the first unmet constraint.
    /// </summary>
    internal void ReportWaiting(int available)
    {
        if (_hasReportedWaiting)
        {
            return;
        }

        _hasReportedWaiting = true;
        int needed = Math.Max(UploadsMin, MembersMin);
        while (needed < Options.CohortSize && !CanSum(needed))
        {
            needed++;
        }

        int present = Members.Responsive < MembersMin ? Members.Responsive : available;
        Effects.Add(new RoundEffect.Report(new RunEvent.WaitingForMembers(present, needed)));
    }

    // Methods that route updates. An update that the open round does not accept is late, and is either queued for the next
    // round or refused.

    internal void StepRound(Instant now, RoundInput input)
    {
        _limits.OnRoundInput(input);
        Round?.Step(now, input, Effects);
        if (input is RoundInput.Folded { Answer.Kind: not AdmissionOutcome.BodyMissing, Order: var order })
        {
            Assignments.Free(order.Client, order.Key);
        }
    }

    /// <summary>Offers the queued updates to the open round again.</summary>
    internal void OfferWaiting(Instant now)
    {
        foreach (LateUpdate waiting in _late.TakeWaiting())
        {
            OnOffer(now, waiting);
        }
    }

    private void OnOffer(Instant now, LateUpdate update)
    {
        if (Round is { } round && round.Takes(update.Key))
        {
            StepRound(now, new RoundInput.UpdateReady(update.Key, update.Client, update.Incarnation, update.Note));
            Roster.SetBusy(update.Client, _schedule.IsBusyUntilAnswered && round.IsFolding(update.Client));
            return;
        }

        OnLate(update, now);
    }

    private void OnLate(LateUpdate late, Instant now)
    {
        // Mark the sender as free. Otherwise the run could deadlock, with the next round waiting for a free member and the
        // sender waiting for that round to answer its update.
        if (!late.WasCounted && !_schedule.IsBusyUntilAnswered)
        {
            Roster.SetBusy(late.Client, Round?.Awaits(late.Client) == true);
        }

        if (Round?.IsFolding(late.Client, late.Note.Body) == true)
        {
            // The update is still being added to the sum. The answer is sent when that completes, and the body is needed until
            // then.
            return;
        }

        if (_late.FinalAnswer(late, Round, Committed, Roster.ExamplesOf(late.Client)) is { } answer)
        {
            Assignments.Free(late.Client, late.Key);
            Answer(late, answer, null);
            if (Round?.Holds(late.Client, late.Note.Body) != true)
            {
                Effects.Add(new RoundEffect.DropBody(late.Client, late.Note.Body));
            }

            if (answer == UpdateAnswer.RefusedLate && _late.IsNews(late))
            {
                Effects.Add(new RoundEffect.Report(new RunEvent.UpdateLate(late.Key, late.Client, Counted: false)));
            }
        }
        else if (LateUpdates.FitsInto(Round, late))
        {
            StepRound(now, new RoundInput.CarriedUpdate(late.Key, late.Client, late.Incarnation, late.Note, late.WasCounted));
        }
        else
        {
            _late.Wait(late);
        }
    }

    private void Answer(LateUpdate late, UpdateAnswer outcome, string? detail) =>
        Effects.Add(new RoundEffect.Send(late.Client, late.Incarnation, new ClientMessage.Answer(late.Key, outcome, detail)));

    // Methods that end a round, and retry it if it failed.

    private void OnRoundEnded(Instant now, RoundMachine ended)
    {
        LearnTimes(ended);
        Members.WatchOverdue(ended);
        Round = null;
        if (_late.Remember(ended) is { } over)
        {
            Assignments.FreeAll(over);
        }

        switch (ended.Phase)
        {
            case RoundPhase.Fenced:
                Stop(
                    RunEndReason.SteppedDown,
                    $"the store refused round {ended.Plan.Round}: epoch {Setting.Epoch} has been superseded by a newer leader");
                break;
            case RoundPhase.Failed:
                foreach (LateUpdate left in ended.Carried.Left)
                {
                    _late.Wait(left);
                }

                if (ended.IsFailureFinal)
                {
                    Stop(RunEndReason.Failed, ended.FailureReason!);
                    break;
                }

                if (ended.RaisedLimit is { } limit)
                {
                    // No site is at fault, so the round is repeated at once.
                    Setting = Setting with { Options = Options with { UpdateValueMax = limit.Max, UsualValueMax = limit.Usual } };
                    break;
                }

                ShiftQuorum.NoteFailure(ended);
                _schedule.OnFailed(now, ended);
                break;
            case RoundPhase.Committed:
                OnCommitted(now, ended.Plan, ended.Record!);
                break;
        }
    }

    private void OnCommitted(Instant now, RoundPlan plan, RoundRecord record)
    {
        (Setting, Model, Attempt) = (Setting.After(record), record.NextModel, 0);
        _limits.OnCommitted(record);
        Cohorts.Enter(Options, record);
        Turns.Enter(record);
        _schedule.OnCommitted(now, plan, record);
        StopIfFinished(record);
    }

    /// <summary>
    /// Records task durations. In a retry or in the first round after a failover, updates that were finished earlier arrive
    /// immediately and would distort the durations, so only tasks that missed the deadline are recorded.
    /// </summary>
    private void LearnTimes(RoundMachine ended)
    {
        if (Options.AdaptiveDeadline.Enabled || Setting.Rules.LearnsTimes)
        {
            bool isFresh = ended.Plan.Attempt == 1 && ended.Plan.Round != _firstAfterTakeOver;
            SlotTime[] times = [.. ended.Times.Where(time => isFresh || !time.IsCounted)];
            Deadlines.Learn(times);
            Setting.Rules.Learn(ended.Plan, times);
        }
    }

    internal void RetryOrFail(RoundNumber failed, string? reason)
    {
        bool lacksWilling = _limits.Unwilling.Count > 0 && !_schedule.CanDoWithout(_limits.Unwilling);
        HashSet<ClientId> unable = Members.Small.ListUnable();
        bool lacksAble = unable.Count > 0
            && (unable.Count == Roster.Count || !_schedule.CanDoWithout(unable.Union(Roster.ListUnable()).ToHashSet()));
        if (Attempt >= Options.AttemptsMax || lacksWilling || lacksAble)
        {
            string lack = unable.Count == 0 ? "" : $"; {unable.Count} of {Roster.Count} nodes cannot train for lack of memory";
            (RunEndReason end, string detail) = _limits.ExplainEnd($"round {failed} {ShownText.Failed(Attempt)}{lack}", reason);
            Stop(end, detail);
            return;
        }

        RetryAfter(Attempt);
    }

    /// <summary>
    /// Schedules a retry. The delay doubles with each failure, up to the round deadline, so that a temporary fault can clear.
    /// </summary>
    internal void RetryAfter(int failures)
    {
        double delay = Options.RetryDelay.TotalSeconds, factor = Math.Pow(2, Math.Min(failures - 1, 30));
        var wait = TimeSpan.FromSeconds(Math.Min(delay * factor, Math.Max(Options.Deadline.TotalSeconds, delay)));
        WaitsForRetry = true;
        Effects.Add(new RoundEffect.SetTimer(RunTimer.Retry, wait));
    }

    internal void CancelRetry()
    {
        if (WaitsForRetry)
        {
            WaitsForRetry = false;
            Effects.Add(new RoundEffect.CancelTimer(RunTimer.Retry));
        }
    }

    // Methods that handle membership changes.

    private void OnPopulation(Instant now, RunInput.Population population)
    {
        for (int id = 0; id < population.Count; id++)
        {
            if (population.IsUp(new ClientId(id)))
            {
                SwitchOn(now, new ClientId(id), population);
            }
        }
    }

    private void OnSwitched(Instant now, RunInput.Switched switched)
    {
        foreach ((ClientId client, bool isUp) in switched.Changes)
        {
            if (isUp)
            {
                SwitchOn(now, client, switched.Fleet);
            }
            else
            {
                SwitchOff(now, client);
            }
        }
    }

    private void SwitchOn(Instant now, ClientId client, RunInput.Population population)
    {
        (long examples, Capabilities? capabilities) = (population.ExamplesOf(client), population.CapabilitiesOf?.Invoke(client));
        if (_interrupted.Remove(client))
        {
            OnHello(now, client, new Incarnation(1), new AggregatorMessage.Hello(examples, null));
        }
        else
        {
            Roster.Greet(client, new Incarnation(1), examples, now);
        }

        Members.KeepCapabilities(client, new Incarnation(1), capabilities, Effects);
    }

    /// <summary>Only a device with a task drops out. The others are merely not selected, which is not reported.</summary>
    private void SwitchOff(Instant now, ClientId client)
    {
        if (Round?.Awaits(client) != true)
        {
            Roster.Remove(client, new Incarnation(1));
            return;
        }

        _interrupted.Add(client);
        Lose(now, new LostMember(client, new Incarnation(1), "its device was switched off", Departure.Goodbye));
    }

    private void OnHello(Instant now, ClientId client, Incarnation incarnation, AggregatorMessage.Hello hello)
    {
        JoinOutcome outcome = Members.Greet(now, client, incarnation, hello, out bool wasAway, Effects);
        if (outcome == JoinOutcome.Superseded)
        {
            return;
        }

        bool isNew = outcome != JoinOutcome.StillHere;
        StepRound(now, new RoundInput.Greeted(client, incarnation, hello.Examples, hello.Working, IsBack: isNew || wasAway)
        {
            IsTransferring = hello.IsTransferring,
        });

        // A member is busy if the round is waiting for its update. A member whose heartbeat names no task is free, even if it
        // is a straggler that has lost its task.
        bool isAwaited = Round?.Awaits(client) == true || HasLateTask(client, hello.Working);
        if (isAwaited || isNew || hello.Working is null)
        {
            Roster.SetBusy(client, isAwaited);
        }

        if (outcome == JoinOutcome.Restarted && !isAwaited && !Holds(client))
        {
            // Uploads from the member's earlier incarnation are no longer needed.
            Effects.Add(new RoundEffect.DropBodies(client));
        }

        _schedule.OnGreeted(now, client, incarnation, hello.Working, isNew);
    }

    /// <summary>
    /// Whether the member is working on an earlier round's task whose update can still count, regardless of which aggregator
    /// sent the task.
    /// </summary>
    private bool HasLateTask(ClientId client, TaskKey? working) =>
        working is { } key && _late.Expects(key, client, Roster.IncarnationOf(client), Round, Committed)
        && Assignments.Resume(client, key);

    /// <summary>
    /// Handles a message from an older incarnation, or from a lost member that has not sent a new heartbeat yet.
    /// </summary>
    private void OnNonMember(ClientId client, Incarnation incarnation, AggregatorMessage message)
    {
        if (Roster.IncarnationOf(client).Value > incarnation.Value)
        {
            Effects.Add(new RoundEffect.Send(client, incarnation, new ClientMessage.Superseded(Roster.IncarnationOf(client))));
        }
        else if (message is AggregatorMessage.UpdateReady ready)
        {
            Answer(
                new LateUpdate(ready.Key, client, incarnation, ready.Note), UpdateAnswer.RefusedUnknownTask,
                "this site is not currently in the run; it rejoins with its next heartbeat");
            Effects.Add(new RoundEffect.DropBody(client, ready.Note.Body));
        }
    }

    /// <summary>A member that has delivered a hidden update is still needed to unmask the sum.</summary>
    private bool HasWork(ClientId client) => Roster.IsBusy(client) || (Options.HidesUpdates && Round?.Asks(client) == true);

    private void OnSessionLost(Instant now, RunInput.SessionLost lost)
    {
        if (Options.ReconnectGrace == TimeSpan.Zero && !_recovery.IsHeld)
        {
            Lose(now, new LostMember(lost.Client, lost.Incarnation, "its session ended", Departure.Disconnected));
        }
        else if (Roster.IsMember(lost.Client, lost.Incarnation))
        {
            Members.LoseSession(now, lost, Effects);
        }
    }

    private void LoseAll(Instant now, List<LostMember> lost)
    {
        foreach (LostMember member in lost)
        {
            Lose(now, member);
        }
    }

    /// <summary>
    /// Removes a lost member. The member's slot is marked as a dropout, and its uploads are deleted unless they are still
    /// needed.
    /// </summary>
    private void Lose(Instant now, LostMember lost)
    {
        if (!Members.Remove(lost, Effects))
        {
            return;
        }

        _schedule.OnMemberLost(lost.Client);
        StepRound(now, new RoundInput.MemberLost(lost.Client, lost.Incarnation));
        if (!Holds(lost.Client))
        {
            Effects.Add(new RoundEffect.DropBodies(lost.Client));
        }
    }

    /// <summary>
    /// Whether an upload from the given client is still needed, either by the open round or by the next attempt. In the latter
    /// case, the client will not offer the update again.
    /// </summary>
    private bool Holds(ClientId client) => Round?.Holds(client) == true || _late.Holds(client);

    // Methods that pause, resume and end the run.

    private void OnDesiredState(RunWish desired)
    {
        if (desired == RunWish.Stop)
        {
            OnStop(RunEndReason.Stopped, "an operator stopped the run");
        }
        else if (IsPaused != (desired == RunWish.Pause))
        {
            (IsPaused, _hasReportedWaiting) = (!IsPaused, false);
            Effects.Add(new RoundEffect.Report(IsPaused ? new RunEvent.Paused() : new RunEvent.Resumed()));
        }
    }

    /// <summary>The server repeats an instruction until it hears of the next round, so an old one can still arrive.</summary>
    private void OnInstruct(RoundInstruction instruction)
    {
        if (Options.IsLedByApp && instruction.Round > Committed.Value)
        {
            _instruction = instruction;
        }
    }

    private void OnSteer(Instant now, Steering change, int? turnsMax)
    {
        Turns.TurnsMax = turnsMax;
        RoundOptions before = Options;
        (Setting, _hasReportedWaiting) = (Setting with { Options = change.ApplyTo(before).Validated() }, false);
        Setting.Rules.Steer(Options);
        Sites = Options.IsAutoPaced == before.IsAutoPaced ? Sites : new SiteTracker();
        if ((Options.TaskTimeMax, Options.AdaptiveDeadline) != (before.TaskTimeMax, before.AdaptiveDeadline))
        {
            Deadlines = new AdaptiveDeadline(Options);
            _schedule.OnDeadlineChanged(now);
        }
    }

    /// <summary>
    /// Steps down without notifying the clients. The next aggregator resends the same tasks, and the clients answer with the
    /// updates that they have already finished.
    /// </summary>
    private void OnStepDown(string reason)
    {
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.StepDownIgnored) return;
#endif
        Round = null;
        Stop(RunEndReason.SteppedDown, reason);
    }

    private void OnStop(RunEndReason reason, string detail)
    {
        if (_stopReason is null && Round is { Phase: RoundPhase.Committing }
            or { Phase: RoundPhase.Closing, Plan: { Query: not null, Ending: null } })
        {
            // A commit is in progress and may already have reached the journal. Wait for it, so that the run's result lists the
            // committed rounds correctly. A closing round may hold the work of many follow-up queries.
            // A second stop request does not wait.
            _stopReason = (reason, detail);
            return;
        }

        // A task that the stop interrupts has missed no deadline.
        StepRound(default, new RoundInput.Abandon(detail));
        Effects.RemoveAll(effect => effect is RoundEffect.Report(RunEvent.SlotEnded { Outcome: SlotOutcome.Straggler }));
        Round = null;
        Stop(reason, detail);
    }

    private void StopIfFinished(RoundRecord record)
    {
        _dueEnd = Setting.Rules.EndAfter(record);
        if (_dueEnd is (var reason, var detail) && !Turns.AreOwed)
        {
            Stop(reason, detail);
        }
    }

    internal void Stop(RunEndReason reason, string detail)
    {
        End = new RunEnd(reason, Committed.Value, Model, detail);

        // After a step-down, a newer aggregator continues the run. In every other case, the run ends for all clients.
        if (reason != RunEndReason.SteppedDown)
        {
            foreach (LateUpdate late in _late.TakeWaiting())
            {
                Answer(late, UpdateAnswer.RefusedLate, "the run has ended");
            }

            // A run that has failed or was cut short may be resumed, so the clients keep their finished work.
            if (reason != RunEndReason.Failed && !reason.IsCutShort())
            {
                Effects.Add(new RoundEffect.SendToAll(new ClientMessage.RunEnded(detail)));
            }
        }

        foreach (RunTimer timer in Enum.GetValues<RunTimer>())
        {
            Effects.Add(new RoundEffect.CancelTimer(timer));
        }

        Effects.Add(new RoundEffect.StopRun(End));
    }
}
