namespace FedActors.Core.Rounds;

/// <summary>
/// Tracks the state of each slot in one attempt. Counts are maintained incrementally to avoid scanning the cohort.
/// </summary>
internal sealed class RoundSlots
{
    private readonly Dictionary<ClientId, int> _slotOfClient = [];
    private Slot[] _slots = [];

    /// <summary>Adds the plan's slots that are not tracked yet.</summary>
    public void Extend(RoundPlan plan)
    {
        int known = _slots.Length;
        Array.Resize(ref _slots, plan.Slots.Count);
        _slotOfClient.EnsureCapacity(_slots.Length);
        for (int slot = known; slot < _slots.Length; slot++)
        {
            _slotOfClient.Add(plan.Slots[slot].Client, slot);
        }

        OpenSlots += _slots.Length - known;
    }

    /// <summary>The number of slots whose client may still deliver an update.</summary>
    public int OpenSlots { get; private set; }

    /// <summary>The number of slots whose update is in the sum.</summary>
    public int CountedSlots { get; private set; }

    /// <summary>The number of updates in the sum that were reported to be within the clip bound.</summary>
    public int WithinClip => Where(outcome => outcome == SlotOutcome.Counted).Count(slot => _slots[slot].Note!.WithinClip == true);

    /// <summary>The current time, used to record when each slot's task starts and ends.</summary>
    public Instant Now { get; set; }

    /// <summary>
    /// Returns the durations of the tasks that were sent only once. A task that was resent is excluded, because the client may
    /// have finished its update long before.
    /// </summary>
    public IEnumerable<SlotTime> Times(bool isOverdue)
    {
        for (int slot = 0; slot < _slots.Length; slot++)
        {
            if (_slots[slot] is { TimesAsked: 1, IsUntimed: false, Outcome: SlotOutcome.Counted or SlotOutcome.Straggler } done)
            {
                bool isCounted = done.Outcome == SlotOutcome.Counted;
                yield return new SlotTime(slot, done.EndedAt - done.AskedAt, isCounted, !isCounted && isOverdue, isCounted ? done.Note!.Steps : 0);
            }
        }
    }

    /// <summary>Excludes the unfinished tasks from <see cref="Times"/>.</summary>
    public void ForgetTimes()
    {
        foreach (int slot in Where(outcome => outcome is SlotOutcome.Asked or SlotOutcome.Training or SlotOutcome.Folding))
        {
            _slots[slot].IsUntimed = true;
        }
    }

    /// <summary>Whether the sum contains at least <paramref name="quorum"/> updates.</summary>
    public bool Reach(int quorum)
    {
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.QuorumOnlyAtDeadline && !Where(outcome => outcome == SlotOutcome.Straggler).Any()) return true;
#endif
        return CountedSlots >= quorum;
    }

    public SlotOutcome OutcomeOf(int slot) => _slots[slot].Outcome;

    public UpdateNote? NoteOf(int slot) => _slots[slot].Note;

    public string? DetailOf(int slot) => _slots[slot].Detail;

    public long WeightOf(int slot) => _slots[slot].Weight;

    /// <summary>
    /// Returns the answer to an update that is offered for a slot that is no longer open. Returns null while the slot's update
    /// is still being added to the sum, because the answer is sent once it has been added.
    /// </summary>
    public (UpdateAnswer Outcome, string? Detail)? AnswerOf(int slot, Sha256Digest offered) => _slots[slot].Outcome switch
    {
        SlotOutcome.Folding or SlotOutcome.Counted when _slots[slot].Note!.Body != offered =>
            (UpdateAnswer.RefusedSecond, "another update was already accepted for this task"),
        SlotOutcome.Folding => null,
        SlotOutcome.Counted => (UpdateAnswer.Counted, null),
        SlotOutcome.Refused => (UpdateAnswer.RefusedInvalid, _slots[slot].Detail),
        _ => (UpdateAnswer.RefusedLate, null),
    };

    /// <summary>Whether the client was lost while its update was being added to the sum.</summary>
    public bool IsLost(int slot) => _slots[slot].IsLost;

    /// <summary>Returns the incarnation of the client that delivered the slot's update.</summary>
    public Incarnation DeliveredBy(int slot) => _slots[slot].DeliveredBy;

    public bool IsOpen(int slot) => _slots[slot].Outcome is SlotOutcome.Asked or SlotOutcome.Training;

    public int? Find(ClientId client) => _slotOfClient.TryGetValue(client, out int slot) ? slot : null;

    public IEnumerable<int> Asked() => Where(outcome => outcome == SlotOutcome.Asked);

    public IEnumerable<int> Open() => Where(outcome => outcome is SlotOutcome.Asked or SlotOutcome.Training);

    /// <summary>
    /// Returns the slots whose outcome satisfies the condition, in ascending order. Slots may be modified during enumeration.
    /// </summary>
    public IEnumerable<int> Where(Func<SlotOutcome, bool> condition)
    {
        for (int slot = 0; slot < _slots.Length; slot++)
        {
            if (condition(_slots[slot].Outcome))
            {
                yield return slot;
            }
        }
    }

    public void SetAsked(int slot)
    {
        Open(slot, SlotOutcome.Asked);
        _slots[slot].AskedAt = Now;
        _slots[slot].TimesAsked++;
    }

    public void SetTraining(int slot) => Open(slot, SlotOutcome.Training);

    public void SetFolding(int slot, UpdateNote note, Incarnation deliveredBy)
    {
        Invariant.Require(IsOpen(slot));
        OpenSlots--;
        _slots[slot].Outcome = SlotOutcome.Folding;
        _slots[slot].Note = note;
        _slots[slot].DeliveredBy = deliveredBy;
    }

    public void CountHeartbeat(int slot, bool isTransferring)
    {
        _slots[slot].TransferBalance += isTransferring ? 1 : -1;
        _slots[slot].Heartbeats++;
    }

    /// <summary>A single heartbeat does not count, because it can fall into the shortest task.</summary>
    public bool HasHeartbeat(int slot) => _slots[slot].Heartbeats > 1;

    public bool WasTransferring(int slot) => _slots[slot].TransferBalance > 0;

    public void SetLost(int slot, bool isLost) => _slots[slot].IsLost = isLost;

    public void SetNote(int slot, UpdateNote note) => _slots[slot].Note = note;

    public void SetWeight(int slot, long weight) => _slots[slot].Weight = weight;

    public void End(int slot, SlotOutcome outcome, string? detail)
    {
        OpenSlots -= IsOpen(slot) ? 1 : 0;
        CountedSlots += outcome == SlotOutcome.Counted ? 1 : 0;
        _slots[slot].Outcome = outcome;
        _slots[slot].Detail = detail;
        _slots[slot].EndedAt = Now;
    }

    private void Open(int slot, SlotOutcome outcome)
    {
        OpenSlots += IsOpen(slot) ? 0 : 1;
        _slots[slot].Outcome = outcome;
    }

    /// <summary>Summarises the slots' outcomes and the first refusal reason, for the message of a failed round.</summary>
    /// <param name="plan">The plan that maps slots to clients.</param>
    public string Describe(RoundPlan plan)
    {
        IEnumerable<string> counts = _slots.GroupBy(slot => slot.Outcome).OrderBy(group => group.Key)
            .Select(group => $"{group.Count()} {Word(group.Key)}");
        int declined = Array.FindIndex(_slots, slot => slot.Outcome is SlotOutcome.Declined or SlotOutcome.Refused && slot.Detail is not null);
        // If the privacy guarantee relies on the sample being secret, the message must not reveal which sites were sampled.
        bool isSecret = plan.Privacy?.Mechanism == PrivacyMechanism.Central;
        string first = declined < 0 ? "" : $" First reason given{(isSecret ? "" : $", by {plan.Slots[declined].Client}")}: {_slots[declined].Detail}";
        string names =
            string.Join(", ", Where(outcome => outcome == SlotOutcome.Straggler).Take(5).Select(slot => plan.Slots[slot].Client));
        string late = names.Length == 0 ? ""
            : $" {(isSecret ? "Some sites" : names)} missed the deadline; if training needs more time, raise run.deadline"
                + (plan.Pace is null ? " or set it to auto." : "-max.");
        string noise = declined >= 0 && plan.Privacy?.SumMultiplier / _slots.Length > ClientPrivacy.UsefulNoiseMax
            ? " If training diverged, the cause is the privacy noise, which so few sites cannot average out. No learning rate "
                + "helps; protect people with --epsilon instead."
            : "";
        return $"Tasks: {string.Join(", ", counts)}.{late}{noise}{first}";
    }

    private static string Word(SlotOutcome outcome) => outcome switch
    {
        SlotOutcome.DroppedOut => "dropped out",
        SlotOutcome.Straggler => "straggling",
        SlotOutcome.GoesOn => "still working",
        _ => outcome.ToString().ToLowerInvariant(),
    };

    private struct Slot
    {
        public SlotOutcome Outcome;
        public UpdateNote? Note;
        public long Weight;
        public string? Detail;
        public bool IsLost;
        public bool IsUntimed;
        public Incarnation DeliveredBy;
        public Instant AskedAt;
        public Instant EndedAt;
        public int TimesAsked;
        public int TransferBalance;
        public int Heartbeats;
    }
}
