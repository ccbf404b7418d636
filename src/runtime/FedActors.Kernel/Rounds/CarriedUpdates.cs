namespace FedActors.Core.Rounds;

/// <summary>
/// The late updates from earlier rounds that are added to this round. Their total weight is limited to what the sum can hold
/// after room has been reserved for this round's cohort.
/// </summary>
internal sealed class CarriedUpdates
{
    private readonly RoundMachine _round;
    private readonly RoundSetting _setting;
    private readonly List<AcceptedUpdate> _updates = [];
    private readonly Dictionary<TaskKey, RoundInput.CarriedUpdate> _offers = [];
    private readonly HashSet<TaskKey> _folding = [];
    private long _room;

    public CarriedUpdates(RoundMachine round, RoundSetting setting)
    {
        (_round, _setting) = (round, setting);

        // Reserve capacity for the cohort's maximum total weight, so that late updates never displace the selected clients'
        // updates.
        _room = round.Plan.Scale.WeightTotalMax - round.Plan.Slots.Sum(slot => setting.WeightOf(slot.ExamplesMax));
    }

    /// <summary>
    /// The late updates in the sum, ordered by their original rounds. The list is incomplete while any update is still being
    /// added.
    /// </summary>
    public IReadOnlyList<AcceptedUpdate> Counted => [.. _updates
        .Where(update => !_folding.Contains(update.Key))
        .OrderBy(update => update.Key.Round).ThenBy(update => update.Key.Attempt).ThenBy(update => update.Key.Slot)];

    /// <summary>The number of late updates that have been added to the sum so far.</summary>
    public int CountedUpdates => _updates.Count - _folding.Count;

    /// <summary>Returns the client's late update from the given round, or null if there is none.</summary>
    public AcceptedUpdate? Find(RoundNumber round, ClientId client) =>
        _updates.Find(update => update.Key.Round == round && update.Client == client);

    /// <summary>Returns the metadata of the given task's update, which must already have been admitted.</summary>
    public UpdateNote NoteOf(TaskKey key) => _offers[key].Note;

    /// <summary>
    /// Whether the given update body is still waiting to be added to the sum. A null digest matches any of the client's bodies.
    /// </summary>
    public bool IsFolding(ClientId client, Sha256Digest? body) =>
        _updates.Exists(
            update => update.Client == client && (body is null || update.Body == body) && _folding.Contains(update.Key));

    /// <summary>
    /// Whether the given update body is still needed, in this attempt or in a retry. A null digest matches any of the client's
    /// bodies.
    /// </summary>
    public bool Holds(ClientId client, Sha256Digest? body) =>
        _updates.Exists(update => update.Client == client && (body is null || update.Body == body));

    /// <summary>
    /// The updates that are passed on to the next attempt if this attempt fails: the updates already counted and the updates
    /// still being added.
    /// </summary>
    public IEnumerable<LateUpdate> Left => _updates.Select(update => _offers[update.Key]).Select(
        offer => new LateUpdate(
            offer.Key, offer.Client, offer.Incarnation, offer.Note, offer.WasCounted || !_folding.Contains(offer.Key)));

    /// <summary>Requests that a late update be added at a discounted weight, or refuses it.</summary>
    /// <param name="isVersion">Whether the run is asynchronous, in which case the update is not reported as late.</param>
    public void Admit(RoundInput.CarriedUpdate input, bool isVersion)
    {
        Invariant.Require(_round.Phase == RoundPhase.Collecting);
        long weight = _setting.WeightOf(input.Note.Examples, staleness: _round.Plan.Round.Value - input.Key.Round.Value);
        string? invalid = _round.Receipts.Validate(input.Note, model: null);
        if (invalid is not null || weight > Math.Min(_room, _round.Plan.Scale.WeightMax))
        {
            string reason = invalid ?? "the round's sum has no capacity left for a late update";
            UpdateAnswer outcome = invalid is null ? UpdateAnswer.RefusedLate : UpdateAnswer.RefusedInvalid;
            _round.Emit(new RoundEffect.DropBody(input.Client, input.Note.Body));
            _round.Emit(
                new RoundEffect.Send(input.Client, input.Incarnation, new ClientMessage.Answer(input.Key, outcome, reason)));
            Report(input.Key, input.Client, isCounted: false, reason, isVersion);
            return;
        }

        _room -= weight;
        _folding.Add(input.Key);
        _offers[input.Key] = input;
        _updates.Add(
            new AcceptedUpdate(input.Key, input.Client, input.Incarnation, input.Note.Examples, weight, input.Note.Body));
        _round.Fold(input.Key, input.Client, input.Note, weight);
    }

    public void OnFolded(FoldOrder order, AdmissionResult result, bool isVersion)
    {
        int index = _updates.FindIndex(update => update.Key == order.Key && update.Client == order.Client);
        Invariant.Require(index >= 0);
        Incarnation incarnation = _updates[index].Incarnation;
        bool isCounted = result.Kind == AdmissionOutcome.Added, isMissing = result.Kind == AdmissionOutcome.BodyMissing;
        _folding.Remove(order.Key);
        if (!isCounted)
        {
            _room += order.Weight;
            _updates.RemoveAt(index);
        }

        UpdateAnswer outcome = isCounted
            ? UpdateAnswer.CountedLate
            : isMissing ? UpdateAnswer.BodyMissing : UpdateAnswer.RefusedLate;
        var answer = new ClientMessage.Answer(order.Key, outcome, isMissing ? null : result.Detail);
        _round.Emit(new RoundEffect.Send(order.Client, incarnation, answer));

        // Do not report a missing body, because that is not a final outcome. Also skip an update that was already reported
        // during an earlier, failed attempt.
        if (!isMissing && !(isCounted && _offers[order.Key].WasCounted))
        {
            Report(order.Key, order.Client, isCounted, result.Detail, isVersion);
        }
    }

    /// <summary>
    /// Deletes the bodies of the late updates. Call this method once the round is committed, when no further attempt needs
    /// them.
    /// </summary>
    public void DropBodies()
    {
        foreach (AcceptedUpdate update in Counted)
        {
            _round.Emit(new RoundEffect.DropBody(update.Client, update.Body));
        }
    }

    private void Report(TaskKey key, ClientId client, bool isCounted, string? detail, bool isVersion)
    {
        if (isVersion)
        {
            _round.Report(new RunEvent.SlotEnded(key, client, isCounted ? SlotOutcome.Counted : SlotOutcome.Refused, detail));
            return;
        }

        UpdateNote? counted = isCounted ? NoteOf(key) : null;
        _round.Report(new RunEvent.UpdateLate(key, client, isCounted) { Steps = counted?.Steps ?? 0, Limit = counted?.Limit });
    }
}
