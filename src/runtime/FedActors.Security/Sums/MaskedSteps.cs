namespace FedActors.Security.Sums;

/// <summary>
/// The aggregator's stages of secure aggregation in one attempt: keys and shares are exchanged before the masked updates, and
/// signatures and revealed shares after them. A client that misses a stage has dropped out. If too few clients are left, the
/// attempt fails and nothing is revealed.
/// </summary>
/// <param name="budget">Charges the privacy budget; null if the sites add no noise.</param>
internal sealed class MaskedSteps(RoundMachine round, TimeSpan stageTimeout, BudgetSteps? budget) : ISumSteps
{
    private readonly MaskedStages _stages = new();
    private (SecAggStage Stage, IReadOnlyList<(int Slot, SecAggAsk Ask)> Asks) _opening;
    private bool _isLeadConfirmed;

    public bool HidesUpdates => true;

    /// <summary>A restarted client cannot rejoin the attempt, because it has lost its secrets.</summary>
    public bool AllowsRejoin => false;

    public string? Pending => _stages.Stage == SecAggStage.Masking ? null
        : $"secure aggregation was still at stage {_stages.Stage} when the round was closed; no masked update had been "
            + "sent.";

    private RoundPlan Plan => round.Plan;

    private RoundSlots Slots => round.Slots;

    /// <summary>Whether the stage collects protocol replies instead of masked updates.</summary>
    private bool AwaitsReplies => _stages.Stage is not (SecAggStage.Masking or SecAggStage.Done);

    public bool WaitsForOthers(int slot) => AwaitsReplies && !_stages.Expected.Contains(slot);

    public RunTerms Promise(RunTerms plain) => plain with { Privacy = budget?.Terms };

    public void Begin()
    {
        _stages.Begin(SecAggStage.Advertising, Enumerable.Range(0, Plan.Slots.Count), Slots.Now);
        StartStageTimer();
    }

    public void Step(RoundInput input)
    {
        switch (input)
        {
            case RoundInput.Replied replied: OnReply(replied); break;
            case RoundInput.ReplyTaken taken when IsCurrent(taken.Round, taken.Attempt, taken.Stage): OnReplyTaken(taken); break;
            case RoundInput.StageDue: OnStageDue(); break;
            case RoundInput.StageEnded ended when IsCurrent(ended.Round, ended.Attempt, ended.Stage): OnStageEnded(ended); break;
            case RoundInput.Charged charged when budget?.OnCharged(charged) == true: BeginOpening(); break;
            case RoundInput.LeadConfirmed confirmed when round.Phase == RoundPhase.Charging:
                OnLeadConfirmed(confirmed.Outcome);
                break;
        }
    }

    /// <summary>
    /// Resends the stage's request to clients that have not replied. In the masking stage, it is resent to every client whose
    /// slot is still open.
    /// </summary>
    public void Resend()
    {
        foreach (int slot in (_stages.Stage == SecAggStage.Masking ? Slots.Open() : _stages.Expected).ToArray())
        {
            SendAsk(slot);
        }
    }

    public void Leave(int slot)
    {
        _stages.Forget(slot);
        EndStageIfSettled();
    }

    public void Return(int slot)
    {
        Slots.SetLost(slot, false);
        if (_stages.ComeBack(slot))
        {
            SendAsk(slot);
        }
    }

    public void Close()
    {
        switch (round.Phase)
        {
            case RoundPhase.Charging: BeginOpening(); break;
            // The sum is unmasked only once. If the model could not be stored, it is rebuilt from the same sum.
            case RoundPhase.Closing: round.MakeModel(); break;
            case RoundPhase.Draining when ExposesEarlierLayers():
                round.Fail("the sum stays masked, because some sites have trained only the later layers for lack of memory, and "
                    + $"fewer than {Plan.Masked!.Setting.SurvivorsMin} have trained the earlier ones. Add a site with enough "
                    + "memory, or let those that train all layers permit own-sums");
                break;
            default:
                (round.Phase, _stages.IsBusy) = (RoundPhase.Unmasking, true);
                round.Emit(new RoundEffect.EndStage(Plan, SecAggStage.Masking));
                break;
        }
    }

    public PrivacyCharge? ChargeOf(CloseResult result) => budget?.ChargeOf(result);

    public void Abandon() => round.Emit(new RoundEffect.CancelTimer(RunTimer.Masking));

    /// <summary>A repetition needs all of its sites, and forms a sum that has passed this test before.</summary>
    private bool ExposesEarlierLayers()
    {
        SecAggSetting setting = Plan.Masked!.Setting;
        if (Plan.IsRepetition || setting.Repeats is not null)
        {
            return false;
        }

        (ClientId, int)[] counted = [.. Slots.Where(outcome => outcome == SlotOutcome.Counted)
            .Select(slot => (Plan.Slots[slot].Client, Slots.NoteOf(slot)!.Limit?.Layers ?? LayerSums.All))];
        return LayerSums.ExposeSite(counted, setting.SurvivorsMin, round.Setting.Rules.CapabilitiesOf);
    }

    // The following methods collect the replies of a stage.

    private void OnReply(RoundInput.Replied input)
    {
        int slot = input.Key.Slot;
        if (!Plan.Has(input.Key, input.Client, input.Incarnation) || !_stages.StartTaking(slot, input.Reply.Stage))
        {
            return;
        }

        if (Slots.OutcomeOf(slot) == SlotOutcome.Asked)
        {
            // A client that sends keys must have received its task.
            Slots.SetTraining(slot);
        }

        round.Emit(new RoundEffect.TakeReply(Plan, slot, input.Reply));
    }

    private void OnReplyTaken(RoundInput.ReplyTaken input)
    {
        _stages.EndTaking(input.Slot);
        if (input.Refusal is { } refusal)
        {
            MissStage(input.Slot, SlotOutcome.Refused, refusal);
        }

        _stages.HasEnough |= input.IsEnough;
        if (_stages is { HasEnough: true, IsBusy: false } && (_stages.IsOverdue || _stages.Stage == SecAggStage.Revealing))
        {
            // Enough shares have arrived, so do not wait for the rest.
            EndStage();
            return;
        }

        EndStageIfSettled();
    }

    private void OnStageDue()
    {
        if (WaitsForMore())
        {
            _stages.IsOverdue = true;
            StartStageTimer();
        }
        else if (WaitsForSlowLinks())
        {
            StartStageTimer();
        }
        else if (_stages is { IsBusy: false, Taking: 0 } && AwaitsReplies)
        {
            EndStage();
        }
        else if (_stages is { IsBusy: false, Taking: > 0 })
        {
            // Replies that arrived in time still count. The stage ends once they have been validated.
            _stages.ForgetAll();
        }
    }

    /// <summary>
    /// Whether to extend the stage past its timeout, up to the round's deadline. Sites help to unmask a round's sum at most
    /// twice, and a failure at this stage would waste one of those two chances.
    /// </summary>
    private bool WaitsForMore() =>
        _stages is { IsBusy: false, HasEnough: false, Stage: SecAggStage.Signing or SecAggStage.Revealing, Expected.Count: > 0 }
        && Slots.Now - _stages.BeganAt < round.Setting.Options.Deadline;

    /// <summary>
    /// Whether to extend the exchange of keys or shares. These messages queue behind the model's download, and a site that misses
    /// them trains in vain. Most of the round's time is left to the other sites.
    /// </summary>
    private bool WaitsForSlowLinks() => round.Setting.Options.AdaptiveTimeouts.HasFlag(AdaptiveTimeouts.Stage)
        && _stages is { IsBusy: false, Stage: SecAggStage.Advertising or SecAggStage.Sharing, Expected.Count: > 0 }
        && Slots.Now - _stages.BeganAt < SilentMembers.PatienceMin
        && Slots.Now + stageTimeout - Plan.StartedAt <= (Plan.Deadline - Plan.StartedAt) / 2;

    // The following methods handle the transitions between stages.

    private void EndStageIfSettled()
    {
        if (_stages.IsSettled && AwaitsReplies)
        {
            EndStage();
        }
    }

    private void EndStage()
    {
        _stages.IsBusy = true;
        round.Emit(new RoundEffect.CancelTimer(RunTimer.Masking));
        if (_stages.Stage == SecAggStage.Revealing)
        {
            round.MakeModel();
        }
        else
        {
            round.Emit(new RoundEffect.EndStage(Plan, _stages.Stage));
        }
    }

    private void OnStageEnded(RoundInput.StageEnded input)
    {
        if (round.Phase is RoundPhase.Failed or RoundPhase.Fenced)
        {
            return;
        }

        if (input.Refusal is { } refusal)
        {
            round.Fail(refusal);
        }
        else if (input.Stage is SecAggStage.Advertising or SecAggStage.Sharing)
        {
            BeginStage(input.Stage + 1, input.Asks);
        }
        else
        {
            _opening = (input.Stage + 1, AddTags(input.Asks));
            BeginOpening();
        }
    }

    /// <summary>Passes the survivors' tags on with the list of survivors.</summary>
    private IReadOnlyList<(int Slot, SecAggAsk Ask)> AddTags(IReadOnlyList<(int Slot, SecAggAsk Ask)> asks)
    {
        if (asks is not [(_, SecAggAsk.Sign { Survivors: var list }), ..] || asks.Count > OpenedSum.SitesMax)
        {
            return asks;
        }

        byte[][] tags = [.. asks.Select(ask => Slots.NoteOf(ask.Slot)?.InputTag).OfType<byte[]>()];
        if (tags.Length < asks.Count)
        {
            return asks;
        }

        SecAggAsk tagged = new SecAggAsk.Sign(list with { Tags = tags });
        return [.. asks.Select(ask => (ask.Slot, tagged))];
    }

    /// <summary>
    /// Begins the signing or revealing stage. The privacy budget for distributed noise is charged just before shares are
    /// requested. Sites help to unmask a round's sum at most twice, so the store must first confirm that this aggregator is
    /// still the leader.
    /// </summary>
    private void BeginOpening()
    {
        bool isCharged = budget is { IsCharged: true };
        if (_opening.Stage == SecAggStage.Revealing && budget is not null && !isCharged)
        {
            budget.Charge();
        }
        else if (_opening.Stage == Plan.Masked!.Setting.ReleasingStage && !isCharged && !_isLeadConfirmed)
        {
            round.Phase = RoundPhase.Charging;
            round.Emit(new RoundEffect.ConfirmLead(Plan.Round, round.Setting.Epoch));
        }
        else
        {
            round.Phase = RoundPhase.Unmasking;
            BeginStage(_opening.Stage, _opening.Asks);
        }
    }

    private void OnLeadConfirmed(CommitOutcome outcome)
    {
        if (outcome != CommitOutcome.Committed)
        {
            round.OnNotStored(outcome);
            return;
        }

        _isLeadConfirmed = true;
        BeginOpening();
    }

    private void BeginStage(SecAggStage stage, IReadOnlyList<(int Slot, SecAggAsk Ask)> asks)
    {
        HashSet<int> asked = [.. asks.Select(ask => ask.Slot)];
        foreach (int slot in Slots.Open().Where(slot => !asked.Contains(slot)).ToArray())
        {
            MissStage(slot, SlotOutcome.DroppedOut, "it missed a stage of secure aggregation");
        }

        _stages.Begin(stage, stage == SecAggStage.Masking ? [] : asked, Slots.Now);
        foreach ((int slot, SecAggAsk ask) in asks)
        {
            _stages.Ask(slot, ask);
            if (Slots.IsLost(slot))
            {
                _stages.Forget(slot);
            }
            else
            {
                SendAsk(slot);
            }
        }

        if (stage == SecAggStage.Masking)
        {
            round.CloseIfSettled();
            return;
        }

        StartStageTimer();
        round.Emit(new RoundEffect.SetTimer(RunTimer.Resend, round.Setting.Options.ResendInterval));
    }

    /// <summary>
    /// Drops a client that missed a stage. Without the client's secrets, its update cannot be included in the sum.
    /// </summary>
    private void MissStage(int slot, SlotOutcome outcome, string reason)
    {
        _stages.Forget(slot);
        if (Slots.IsOpen(slot))
        {
            round.End(slot, outcome, reason);
            round.Send(slot, new ClientMessage.Cancel(Plan.KeyOf(slot)));
        }
    }

    private void SendAsk(int slot)
    {
        if (_stages.AskOf(slot) is { } ask)
        {
            round.Send(slot, new ClientMessage.Secure(Plan.KeyOf(slot), ask));
        }
    }

    private void StartStageTimer() => round.Emit(new RoundEffect.SetTimer(RunTimer.Masking, stageTimeout));

    private bool IsCurrent(RoundNumber number, int attempt, SecAggStage stage) =>
        number == Plan.Round && attempt == Plan.Attempt && stage == _stages.Stage;
}
