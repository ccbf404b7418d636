namespace FedActors.Core.Rounds;

/// <summary>
/// The state machine for one attempt at a round: send tasks to the cohort, accept updates until enough have arrived or the
/// deadline passes, close, and commit. The entry point is <see cref="Begin"/>. The machine is pure, with no clock, socket or
/// randomness; the host performs the effects that it emits.
/// </summary>
internal sealed class RoundMachine
{
    private readonly RoundSetting _setting;
    private readonly ISumSteps _sum;
    private readonly RoundTasks _tasks;

    // The update buffer of an asynchronous run; null in a synchronous run.
    private readonly UpdateBuffer? _buffer;

    // How far each update that was too large has exceeded the limit on values.
    private readonly List<int> _excesses = [];
    private List<RoundEffect> _effects = [];
    private bool _deadlineCame;

    /// <summary>Creates a state machine for the plan. The machine is idle until <see cref="Begin"/> is called.</summary>
    public RoundMachine(RoundPlan plan, RoundSetting setting)
    {
        (Plan, _setting) = (plan, setting);
        Slots.Extend(plan);
        Carried = new CarriedUpdates(this, setting);
        Receipts = new ReceiptCollector(setting.Options.RunId, setting.Options.Receipts);
        _sum = setting.Options.Sum.CreateSteps(this);
        _buffer = setting.Options.Versions is null || _sum.HidesUpdates ? null : new UpdateBuffer(this, setting.Options.Deadline);
        int cohort = _buffer is null ? plan.Slots.Count : plan.UploadsWanted;
        var terms = new RunTerms(setting.Options.RunId, cohort, plan.UploadsMin, null, setting.Options.Receipts);
        _tasks = new RoundTasks(setting, _sum.Promise(terms));
    }

    /// <summary>The plan of this attempt.</summary>
    public RoundPlan Plan { get; internal set; }

    public RoundPhase Phase { get; internal set; } = RoundPhase.Collecting;

    /// <summary>The reason why the attempt failed; null unless it has failed.</summary>
    public string? FailureReason { get; private set; }

    /// <inheritdoc cref="RoundInput.CloseFailed.IsFinal"/>
    internal bool IsFailureFinal { get; private set; }

    /// <summary>The limit on values with which the failed attempt is to be repeated; otherwise null.</summary>
    internal ValueLimit? RaisedLimit { get; private set; }

    /// <summary>The round's record; null until the record is sent to the journal.</summary>
    public RoundRecord? Record { get; private set; }

    internal RoundSetting Setting => _setting;

    internal RoundSlots Slots { get; } = new();

    /// <summary>The late updates from earlier rounds that are counted in this round.</summary>
    internal CarriedUpdates Carried { get; }

    internal ReceiptCollector Receipts { get; }

    /// <summary>The number of updates that are being added to the sum.</summary>
    internal int Folding { get; private set; }

    private Instant Now => Slots.Now;

    /// <summary>Null if the limit is fixed. Noise is calibrated for one scale, and a buffered run repeats no attempt.</summary>
    private ValueLimit? GrowingLimit => _setting.Options is { GrowsValueLimit: true, Versions: null } run && Plan.Privacy is null
        ? new ValueLimit(run.UsualValueMax ?? run.UpdateValueMax, run.UpdateValueMax) : null;

    /// <summary>Starts the attempt: opens the sum and sends a task to each selected client.</summary>
    public void Begin(Instant now, List<RoundEffect> effects) => BeginWithout([], now, effects);

    /// <param name="absent">The clients that get their task only when they return.</param>
    internal void BeginWithout(ClientId[] absent, Instant now, List<RoundEffect> effects)
    {
        (Slots.Now, _effects) = (now, effects);
        Emit(RoundEffect.OpenSum.For(Plan));
        Report(new RunEvent.RoundStarted(Plan));
        for (int slot = 0; slot < Plan.Slots.Count; slot++)
        {
            if (absent.Contains(Plan.Slots[slot].Client))
            {
                DropOut(slot);
                continue;
            }

            Ask(slot);
        }

        Emit(new RoundEffect.SetTimer(RunTimer.Deadline, Plan.Deadline - now));
        Emit(new RoundEffect.SetTimer(RunTimer.Resend, _setting.Options.ResendInterval));
        _sum.Begin();
        if (Plan.Slots.Count == 0 && _buffer is null)
        {
            // A round with no sampled clients is still closed, because skipping the round would disclose that the sample was
            // empty.
            StopTaking();
        }
    }

    /// <summary>Processes one input and appends the resulting effects to <paramref name="effects"/>.</summary>
    public void Step(Instant now, RoundInput input, List<RoundEffect> effects)
    {
        (Slots.Now, _effects) = (now, effects);
        switch (input)
        {
            case RoundInput.Accepted accepted: OnAccepted(accepted); break;
            case RoundInput.Declined declined: OnDeclined(declined); break;
            case RoundInput.Greeted greeted: OnGreeted(greeted); break;
            case RoundInput.MemberLost lost: OnMemberLost(lost); break;
            case RoundInput.ResendDue: OnResendDue(); break;
            case RoundInput.UpdateReady ready: OnUpdateReady(ready); break;
            case RoundInput.Folded folded: OnFolded(folded.Order, folded.Answer); break;
            case RoundInput.DeadlineDue: OnDeadline(); break;
            case RoundInput.Closed closed: OnClosed(closed.Result); break;
            case RoundInput.CloseFailed failed: OnCloseFailed(failed); break;
            case RoundInput.Committed committed: OnCommitted(committed); break;
            case RoundInput.AskAgain: OnAskAgain(); break;
            case RoundInput.Abandon abandon: Abandon(abandon.Reason); break;

            // The remaining inputs are used only by optional features.
            case RoundInput.ForSum: _sum.Step(input); break;
            case RoundInput.TrainingDue due: OnTrainingDue(due.Slots); break;
            case RoundInput.CarriedUpdate late: Carried.Admit(late, isVersion: _buffer is not null); break;
            case RoundInput.Invited invited: _buffer!.Invite(invited.Slots); break;
            case RoundInput.NobodyLeft: _buffer!.OnNobodyLeft(); break;
            case RoundInput.ForEnding ending: Plan.Ending?.Step(this, ending); break;
            default: throw new InvariantBrokenException($"A round cannot handle {input.GetType().Name}.");
        }
    }

    /// <summary>Moves the attempt's times after a standstill of the seed node, which is then no part of its duration.</summary>
    internal void Postpone(Instant now, TimeSpan delay)
    {
        delay = delay < now - Plan.StartedAt ? delay : now - Plan.StartedAt;
        PlannedSlot Move(PlannedSlot slot) =>
            slot.Budget is { } budget ? slot with { Budget = budget with { TrainUntil = budget.TrainUntil + delay } } : slot;
        Plan = Plan with
        {
            StartedAt = Plan.StartedAt + delay, Deadline = Plan.Deadline + delay, Slots = [.. Plan.Slots.Select(Move)],
        };
        Slots.ForgetTimes();
    }

    // 1. Send the tasks, and track clients as they answer, leave and return.

    internal void Ask(int slot)
    {
        Slots.SetAsked(slot);
        Send(slot, _tasks.For(Plan, slot, Now));
    }

    private void OnResendDue()
    {
        if (!Phase.AwaitsClients())
        {
            return;
        }

        _sum.Resend();
        foreach (int slot in Slots.Asked())
        {
            Send(slot, _tasks.For(Plan, slot, Now));
        }

        Emit(new RoundEffect.SetTimer(RunTimer.Resend, _setting.Options.ResendInterval));
    }

    /// <summary>Repeats the tasks with no training time left, which nodes of every release understand.</summary>
    private void OnTrainingDue(IReadOnlyList<int> due)
    {
        PlannedSlot[] slots = [.. Plan.Slots];
        Plan = Plan with { Slots = slots };
        foreach (int slot in due)
        {
            slots[slot] = slots[slot] with { Budget = new SlotBudget(Now, 0) };
            Send(slot, _tasks.For(Plan, slot, Now));
        }
    }

    private void OnAccepted(RoundInput.Accepted input)
    {
        if (Plan.Has(input.Key, input.Client, input.Incarnation) && Slots.OutcomeOf(input.Key.Slot) == SlotOutcome.Asked)
        {
            Slots.SetTraining(input.Key.Slot);
        }
    }

    private void OnDeclined(RoundInput.Declined input)
    {
        if (!Plan.Has(input.Key, input.Client, input.Incarnation))
        {
            return;
        }

        bool wasOpen = Slots.IsOpen(input.Key.Slot);
        if (wasOpen)
        {
            NoteExcess(input.Excess);
            End(input.Key.Slot, SlotOutcome.Declined, input.Reason, declined: input);
        }

        _sum.Leave(input.Key.Slot);
        if (wasOpen)
        {
            CloseIfSettled();
        }
    }

    private void NoteExcess(int excess)
    {
        if (excess > 0)
        {
            _excesses.Add(excess);
        }
    }

    private void OnMemberLost(RoundInput.MemberLost input)
    {
        if (Slots.Find(input.Client) is { } slot && Plan.Slots[slot].Incarnation == input.Incarnation)
        {
            Slots.SetLost(slot, true);
            Lose(slot);
        }
    }

    private void Lose(int slot)
    {
        _sum.Leave(slot);
        if (Slots.IsOpen(slot))
        {
            DropOut(slot);
            CloseIfSettled();
        }
    }

    private void DropOut(int slot) => End(slot, SlotOutcome.DroppedOut, "the site left or became unreachable");

    /// <summary>
    /// Lets a returning client resume its slot, even after a restart, and resends the task if the client has lost it.
    /// </summary>
    private void OnGreeted(RoundInput.Greeted input)
    {
        if (Slots.Find(input.Client) is not { } slot)
        {
            return;
        }

        SlotOutcome outcome = Slots.OutcomeOf(slot);
        bool isRestarted = Plan.Slots[slot].Incarnation != input.Incarnation;
        bool isOpen = Phase == RoundPhase.Collecting && Slots.IsOpen(slot);

        // The sum's scale was chosen for the example count that the client originally reported, so a larger count is not
        // allowed.
        bool fits = input.Examples >= 1 && input.Examples <= Plan.Slots[slot].ExamplesMax;
        bool allowsRejoin = _sum.AllowsRejoin && _setting.Options.RepeatsLostTasks;
        if (isRestarted && (!allowsRejoin || (isOpen && !fits)))
        {
            Lose(slot);
        }
        else if (outcome == SlotOutcome.Counted && input.IsBack)
        {
            _sum.Return(slot);
        }
        else if (isOpen || outcome == SlotOutcome.Folding)
        {
            Rebind(slot, input);
            Slots.CountHeartbeat(slot, input.IsTransferring);
            bool isAtWork = !isRestarted && input.Working == Plan.KeyOf(slot);
            switch (outcome)
            {
                case SlotOutcome.Asked when isAtWork: Slots.SetTraining(slot); break;
                case SlotOutcome.Asked when isRestarted || input.IsBack: Ask(slot); break;
                // The client acknowledged the task but is no longer working on it. It has declined or lost the task without
                // this round being notified, so resend the task.
                case SlotOutcome.Training when !isAtWork: Ask(slot); break;
            }
        }
        else if (outcome == SlotOutcome.DroppedOut && Phase == RoundPhase.Collecting && fits && allowsRejoin)
        {
            Rebind(slot, input);
            Report(new RunEvent.SlotReopened(Plan.KeyOf(slot), input.Client));
            Ask(slot);
        }
    }

    private void Rebind(int slot, RoundInput.Greeted input)
    {
        Slots.SetLost(slot, false);
        if (Plan.Slots[slot].Incarnation != input.Incarnation)
        {
            Plan = Plan.With(slot, Plan.Slots[slot].Restarted(input.Incarnation, input.Examples));
        }
    }

    // 2. Validate updates and add them to the sum.

    /// <summary>
    /// Checks that the update comes from the expected sender, is not a duplicate and has a valid weight. The body is validated
    /// later, when it is added to the sum.
    /// </summary>
    private void OnUpdateReady(RoundInput.UpdateReady input)
    {
        if (!Plan.Has(input.Key, input.Client, input.Incarnation))
        {
            AnswerWithoutFold(input, UpdateAnswer.RefusedUnknownTask, null);
        }
        else if (Phase == RoundPhase.Collecting && Slots.OutcomeOf(input.Key.Slot) == SlotOutcome.Asked
            && _sum.Pending is not null)
        {
            // The update was masked for an earlier leader's attempt with the same key. The site has yet to read its new task.
            Emit(new RoundEffect.DropBody(input.Client, input.Note.Body));
        }
        else if (Phase == RoundPhase.Collecting && Slots.IsOpen(input.Key.Slot))
        {
            Admit(input.Key.Slot, input.Note);
        }
        else if (Slots.AnswerOf(input.Key.Slot, input.Note.Body) is { } answer)
        {
            AnswerWithoutFold(input, answer.Outcome, answer.Detail);
        }
    }

    private void AnswerWithoutFold(RoundInput.UpdateReady input, UpdateAnswer outcome, string? detail)
    {
        if (!Holds(input.Client, input.Note.Body))
        {
            Emit(new RoundEffect.DropBody(input.Client, input.Note.Body));
        }

        Emit(new RoundEffect.Send(input.Client, input.Incarnation, new ClientMessage.Answer(input.Key, outcome, detail)));
    }

    private void Admit(int slot, UpdateNote note)
    {
        PlannedSlot planned = Plan.Slots[slot];
        if ((planned.Validate(note) ?? Plan.ValidateKind(note) ?? Receipts.Validate(note, Plan.Model)) is { } reason)
        {
            Refuse(slot, note, reason);
            CloseIfSettled();
            return;
        }

        Slots.SetFolding(slot, note, planned.Incarnation);
        long weight = planned.Deferred?.Weight ?? note.Region?.Weight ?? _setting.WeightOf(note.Examples);
        long weightMax = note.Region is null && Plan.Masked is { } masked ? masked.Setting.Encoding.WeightMax : weight;
        Fold(Plan.KeyOf(slot), planned.Client, note, Math.Min(weight, weightMax));
    }

    internal void Fold(TaskKey key, ClientId client, UpdateNote note, long weight)
    {
        Folding++;
        Emit(new RoundEffect.Fold(new FoldOrder(Plan.Round, Plan.Attempt, key, client, note.Body, weight)
        {
            Receipt = Receipts.ReceiptOf(key, client, note),
            Examples = note.Examples,
            IsRegion = note.Region is not null,
            Keys = Plan.Keys,
            GrowingLimit = Plan.Masked is null && note.Region is null ? GrowingLimit?.Max : null,
        }));
    }

    private void OnFolded(FoldOrder order, AdmissionResult result)
    {
        if (order.Into != Plan.Round || order.Attempt != Plan.Attempt
            || Phase is not (RoundPhase.Collecting or RoundPhase.Draining))
        {
            return;
        }

        if (result.Kind == AdmissionOutcome.SumLost)
        {
            // The sum is corrupt, so fail the attempt. The next attempt starts with an empty sum, and clients resend their
            // updates without retraining.
            Fail($"the sum was lost while adding the update from {order.Client}: {result.Detail}");
            return;
        }

        Folding--;
        if (Plan.Has(order.Key))
        {
            OnSlotFolded(order.Key.Slot, order.Weight, result);
        }
        else
        {
            Carried.OnFolded(order, result, isVersion: _buffer is not null);
        }

        if (Phase == RoundPhase.Draining)
        {
            CloseIfDrained();
        }
        else
        {
            CloseIfSettled();
        }
    }

    private void OnSlotFolded(int slot, long weight, AdmissionResult result)
    {
        Invariant.Require(Slots.OutcomeOf(slot) == SlotOutcome.Folding);
        switch (result.Kind)
        {
            case AdmissionOutcome.Added:
                Slots.SetWeight(slot, weight);
                End(slot, SlotOutcome.Counted, null);
                Answer(slot, UpdateAnswer.Counted);
                break;
            case AdmissionOutcome.Refused:
                NoteExcess(result.Excess);
                Refuse(slot, Slots.NoteOf(slot)!, result.Detail!);
                break;
            case AdmissionOutcome.BodyMissing: OnBodyMissing(slot); break;
        }
    }

    /// <summary>
    /// Reopens the slot and requests the body again, if the client is still a member and the round accepts updates.
    /// </summary>
    private void OnBodyMissing(int slot)
    {
        Slots.SetTraining(slot);
        if (Slots.IsLost(slot))
        {
            DropOut(slot);
        }
        else if (Phase == RoundPhase.Draining)
        {
            Answer(slot, UpdateAnswer.BodyMissing);
            Straggle(slot, isCalledOff: false);
        }
        else if (Slots.DeliveredBy(slot) != Plan.Slots[slot].Incarnation)
        {
            // The client has restarted since it sent the update, and no longer has the task.
            Ask(slot);
        }
        else
        {
            Answer(slot, UpdateAnswer.BodyMissing);
        }
    }

    private void Refuse(int slot, UpdateNote note, string reason)
    {
        Slots.SetNote(slot, note);
        End(slot, SlotOutcome.Refused, reason);
        Emit(new RoundEffect.DropBody(Plan.Slots[slot].Client, note.Body));
        Answer(slot, UpdateAnswer.RefusedInvalid, reason);
    }

    // 3. Stop collecting when enough updates have arrived or no more can arrive.

    private void OnDeadline()
    {
        if (Phase == RoundPhase.Collecting && _buffer?.ExtendDeadline() != true)
        {
            _deadlineCame = true;
            StopTaking();
        }
    }

    internal void CloseIfSettled()
    {
        bool isSettled = _buffer?.IsFull ?? (Slots.CountedSlots >= Plan.UploadsWanted || (Slots.OpenSlots == 0 && Folding == 0));
        if (Phase == RoundPhase.Collecting && isSettled && (Slots.OpenSlots == 0 || _sum.Pending is null) && !StaysOpen)
        {
            StopTaking();
        }
    }

    /// <summary>Whether the sites that have dropped out can still complete the sum.</summary>
    private bool StaysOpen => Plan.AwaitsDropouts && Slots.CountedSlots < Plan.UploadsWanted
        && !Slots.Where(outcome => outcome is SlotOutcome.Declined or SlotOutcome.Refused).Any();

    internal void StopTaking()
    {
        Phase = RoundPhase.Draining;
        CancelTimers();
        if (_sum.Pending is { } pending)
        {
            Fail($"{pending} {Slots.Describe(Plan)}");
            return;
        }

        StraggleAll(isCalledOff: Plan.AwaitsDropouts && Slots.Where(outcome => outcome == SlotOutcome.DroppedOut).Any());
        CloseIfDrained();
    }

    /// <param name="isCalledOff">Whether the attempt ends early, through no fault of the sites that are still working.</param>
    private void StraggleAll(bool isCalledOff)
    {
        foreach (int slot in Slots.Open())
        {
            Straggle(slot, isCalledOff || WaitsForOthers(slot));
        }
    }

    private void Straggle(int slot, bool isCalledOff)
    {
        if (_buffer is not null)
        {
            Slots.End(slot, SlotOutcome.GoesOn, null);
            return;
        }

        End(slot, SlotOutcome.Straggler, null, isCalledOff);
        if (_setting.Options.Late == LateUpdatePolicy.Refuse)
        {
            Send(slot, new ClientMessage.Cancel(Plan.KeyOf(slot)));
        }
    }

    private void CloseIfDrained()
    {
        if (Folding > 0)
        {
            return;
        }

        if ((RaisedLimit = GrowingLimit?.Raise(Slots.CountedSlots, _excesses)) is { } raised)
        {
            Fail($"the updates of {_excesses.Count} of {Plan.Slots.Count} sites need a higher limit on values, so the round is "
                + $"repeated with a limit of {raised.Max:0}. No action is needed");
            return;
        }

        if (_buffer?.HasQuorum ?? Slots.Reach(Plan.UploadsMin))
        {
            _sum.Close();
            return;
        }

        int counted = _buffer?.Counted ?? Slots.CountedSlots;
        Fail($"{counted} of {Plan.Slots.Count} selected sites delivered an update; the quorum is {Plan.UploadsMin}. "
            + $"{Slots.Describe(Plan)}");
    }

    // 4. Compute the next model from the sum, and commit the round.

    /// <summary>
    /// Starts computing the next model. Called by the sum protocol when the sum is ready to use, which is immediately for a
    /// plain sum.
    /// </summary>
    internal void MakeModel()
    {
        IEnumerable<UpdateNote> notes = Carried.Counted.Select(update => Carried.NoteOf(update.Key))
            .Concat(Slots.Where(outcome => outcome == SlotOutcome.Counted).Select(slot => Slots.NoteOf(slot)!));
        IEnumerable<ClientId> sites =
            Slots.Where(outcome => outcome == SlotOutcome.Counted).Select(slot => Plan.Slots[slot].Client);
        (Phase, Plan) = (RoundPhase.Closing, _setting.Rules.BeforeClose(Plan, notes, sites));
        Emit(Plan.Ending?.Close(this) ?? new RoundEffect.Close(Plan));
    }

    private void OnCloseFailed(RoundInput.CloseFailed failed)
    {
        if (Phase == RoundPhase.Closing && failed.MayPass)
        {
            // A temporary store failure only delays the round: keep the sum and retry.
            Report(new RunEvent.JournalTrouble(Plan.Round, failed.Reason));
            Emit(new RoundEffect.SetTimer(RunTimer.Retry, _setting.Options.RetryDelay));
        }
        else if (Phase == RoundPhase.Closing)
        {
            IsFailureFinal = failed.IsFinal;
            Fail(failed.Reason, failed.HasWrapped);
        }
    }

    private void OnClosed(CloseResult result)
    {
        if (Phase == RoundPhase.Closing)
        {
            (Record, Phase) = (RecordOf(result), RoundPhase.Committing);
            Emit(new RoundEffect.Commit(Record, Receipts.Collected));
        }
    }

    internal RoundRecord RecordOf(CloseResult result)
    {
        if (Plan.Ending?.Closed is { } byEarlierLeader)
        {
            Receipts.Collected = byEarlierLeader.Receipts;
            return byEarlierLeader.Finish(_setting, result, Now);
        }

        RoundRecord record = RoundRecordFactory.Make(Plan, _setting, Slots, Carried, result, _sum.ChargeOf(result), Now);
        return Receipts.AddTo(record, key => Plan.Has(key) ? Slots.NoteOf(key.Slot)! : Carried.NoteOf(key));
    }

    private void OnCommitted(RoundInput.Committed committed)
    {
        if (Phase != RoundPhase.Committing)
        {
            return;
        }

        if (committed.Outcome != CommitOutcome.Committed)
        {
            OnNotStored(committed.Outcome);
            return;
        }

        Phase = RoundPhase.Committed;
        Carried.DropBodies();
        Report(new RunEvent.RoundCommitted(Record!));
        var message = new ClientMessage.RoundCommitted(Plan.Round, Record!.NextModel, Record.Hash, Record.Previous);
        Emit(new RoundEffect.SendToAll(message));
        ReceiptCollector.Send(Record, committed.Receipts, _effects);
    }

    /// <summary>
    /// Handles a write that the store did not confirm, either because this aggregator is fenced or because the outcome is
    /// unknown. An unknown outcome is retried indefinitely: starting a new attempt would discard the updates and would still
    /// depend on the same store.
    /// </summary>
    internal void OnNotStored(CommitOutcome outcome)
    {
        if (outcome == CommitOutcome.Fenced)
        {
            Phase = RoundPhase.Fenced;
        }
        else
        {
            Emit(new RoundEffect.SetTimer(RunTimer.Retry, _setting.Options.RetryDelay));
        }
    }

    private void OnAskAgain()
    {
        switch (Phase)
        {
            // Appending the same record twice is safe, because the append is idempotent.
            case RoundPhase.Committing: Emit(new RoundEffect.Commit(Record!, Receipts.Collected)); break;
            case RoundPhase.Closing or RoundPhase.Charging: _sum.Close(); break;
        }
    }

    // Methods that end an attempt without a result.

    internal void Fail(string reason, bool hasWrapped = false)
    {
        if (Abandon(reason))
        {
            string[] declines =
                [.. Slots.Where(outcome => outcome == SlotOutcome.Declined).Select(slot => Slots.DetailOf(slot) ?? "")];
            Report(new RunEvent.RoundFailed(Plan.Round, Plan.Attempt, reason)
            {
                Refusal = declines.Select(TaskRefusal.Decode).FirstOrDefault(refusal => refusal is not null),
                HasWrapped = hasWrapped,
            });
        }
    }

    /// <summary>Ends the attempt without reporting a failure. Returns false if the attempt has already ended.</summary>
    private bool Abandon(string reason)
    {
        if (Phase is RoundPhase.Committed or RoundPhase.Failed or RoundPhase.Fenced)
        {
            return false;
        }

        StraggleAll(isCalledOff: !_deadlineCame);
        (Phase, FailureReason) = (RoundPhase.Failed, reason);
        _sum.Abandon();
        CancelTimers();
        return true;
    }

    // Helpers for emitting effects.

    internal void Emit(RoundEffect effect) => _effects.Add(effect);

    internal void Report(RunEvent happened) => Emit(new RoundEffect.Report(happened));

    internal void Send(int slot, ClientMessage message) =>
        Emit(new RoundEffect.Send(Plan.Slots[slot].Client, Plan.Slots[slot].Incarnation, message));

    private void Answer(int slot, UpdateAnswer outcome, string? detail = null) =>
        Send(slot, new ClientMessage.Answer(Plan.KeyOf(slot), outcome, detail));

    internal void End(
        int slot, SlotOutcome outcome, string? detail, bool isCalledOff = false, RoundInput.Declined? declined = null)
    {
        Slots.End(slot, outcome, detail);
        SiteScore? score = outcome == SlotOutcome.Counted && !_sum.HidesUpdates ? Slots.NoteOf(slot)?.Score : null;
        var task = new TaskFacts(
            Slots.NoteOf(slot)?.Steps ?? 0, Plan.Slots[slot].Budget?.TrainUntil, Slots.WasTransferring(slot),
            outcome == SlotOutcome.Straggler && _setting.Options.Late == LateUpdatePolicy.Carry)
        {
            IsCalledOff = isCalledOff,
            Limit = Slots.NoteOf(slot)?.Limit,
            LacksMemory = declined?.LacksMemory == true,
            LacksExamples = declined?.LacksExamples == true,
            SeemsAlive = Slots.HasHeartbeat(slot) || _setting.Options.HeartbeatInterval == TimeSpan.Zero
                || Slots.CountedSlots >= Plan.UploadsWanted,
        };
        Report(new RunEvent.SlotEnded(Plan.KeyOf(slot), Plan.Slots[slot].Client, outcome, detail) { Score = score, Task = task });
    }

    private void CancelTimers()
    {
        Emit(new RoundEffect.CancelTimer(RunTimer.Deadline));
        Emit(new RoundEffect.CancelTimer(RunTimer.Resend));
    }

    // Methods that the run's state machine uses to inspect the open round.

    public SlotOutcome OutcomeOf(int slot) => Slots.OutcomeOf(slot);

    /// <summary>Returns the metadata of the update received from the given slot, or null if there is none.</summary>
    public UpdateNote? NoteOf(int slot) => Slots.NoteOf(slot);

    /// <summary>Whether an update for this slot would still be accepted, or has already been received.</summary>
    public bool Takes(TaskKey key) => Plan.Has(key)
        && (Slots.OutcomeOf(key.Slot) is SlotOutcome.Folding or SlotOutcome.Counted or SlotOutcome.Refused
            || (Phase == RoundPhase.Collecting && Slots.IsOpen(key.Slot) && HasRoom));

    /// <summary>Whether the given client is in the cohort.</summary>
    public bool Asks(ClientId client) => Slots.Find(client) is not null;

    /// <summary>Whether the given client has a task and may still deliver an update.</summary>
    public bool Awaits(ClientId client) => Slots.Find(client) is { } slot
        && (Slots.IsOpen(slot) || Slots.OutcomeOf(slot) is SlotOutcome.Folding or SlotOutcome.GoesOn);

    /// <inheritdoc cref="ISumSteps.WaitsForOthers"/>
    internal bool WaitsForOthers(int slot) => _sum.WaitsForOthers(slot);

    internal bool HasRoom => _buffer?.HasRoom ?? true;

    /// <summary>
    /// Whether the given client may be invited: it has no task in this round and did not deliver an update in an earlier
    /// attempt at the round.
    /// </summary>
    internal bool MayInvite(ClientId client) => !Asks(client) && Carried.Find(Plan.Round, client) is null;

    /// <summary>The task duration of each slot, once the attempt has ended.</summary>
    internal IEnumerable<SlotTime> Times => Slots.Times(_deadlineCame);

    /// <summary>
    /// Whether the given update body is still waiting to be added to the sum. A null digest matches any of the client's bodies.
    /// </summary>
    internal bool IsFolding(ClientId client, Sha256Digest? body = null) => Carried.IsFolding(client, body)
        || (Slots.Find(client) is { } slot && Slots.OutcomeOf(slot) == SlotOutcome.Folding
            && (body is null || Slots.NoteOf(slot)!.Body == body));

    /// <summary>
    /// Whether the given update body may be needed again before the attempt ends. A null digest matches any of the client's
    /// bodies.
    /// </summary>
    internal bool Holds(ClientId client, Sha256Digest? body = null) => IsFolding(client, body) || Carried.Holds(client, body);
}
