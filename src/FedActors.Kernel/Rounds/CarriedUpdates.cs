namespace FedActors.Core.Rounds;

/// <summary>The late updates of earlier rounds that go into this one, as far as the cohort leaves room in the sum.</summary>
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

        // What the cohort may bring stays free for it, so that latecomers never crowd out those who were asked.
        _room = round.Plan.Scale.WeightTotalMax - round.Plan.Slots.Sum(slot => setting.WeightOf(slot.ExamplesMax));
    }

    /// <summary>Those in the sum, once all are settled, by the rounds they were made for.</summary>
    public IReadOnlyList<AcceptedUpdate> Counted => [.. _updates
        .Where(update => !_folding.Contains(update.Key))
        .OrderBy(update => update.Key.Round).ThenBy(update => update.Key.Attempt).ThenBy(update => update.Key.Slot)];

    /// <summary>How many are in the sum by now.</summary>
    public int CountedUpdates => _updates.Count - _folding.Count;

    /// <summary>The update that this client made for that round and that goes into this one, or null.</summary>
    public AcceptedUpdate? Find(RoundNumber round, ClientId client) =>
        _updates.Find(update => update.Key.Round == round && update.Client == client);

    /// <summary>What was said of the update made for that task; only for those that were taken in.</summary>
    public UpdateNote NoteOf(TaskKey key) => _offers[key].Note;

    /// <summary>Whether that body, or with null any body of the client, still has to be folded.</summary>
    public bool IsFolding(ClientId client, Sha256Digest? body) =>
        _updates.Exists(
            update => update.Client == client && (body is null || update.Body == body) && _folding.Contains(update.Key));

    /// <summary>
    /// Whether that body, or with null any body of the client, is needed: to be folded now, or again in the next attempt.
    /// </summary>
    public bool Holds(ClientId client, Sha256Digest? body) =>
        _updates.Exists(update => update.Client == client && (body is null || update.Body == body));

    /// <summary>
    /// What an attempt that has failed leaves for the next one: what was counted here, and what was on its way into the sum.
    /// </summary>
    public IEnumerable<LateUpdate> Left => _updates.Select(update => _offers[update.Key]).Select(
        offer => new LateUpdate(
            offer.Key, offer.Client, offer.Incarnation, offer.Note, offer.WasCounted || !_folding.Contains(offer.Key)));

    /// <summary>Has a late update folded at a discounted weight, or refuses it.</summary>
    /// <param name="isVersion">
    /// Whether the run has versions instead of rounds, so that the update is not reported as late.
    /// </param>
    public void Admit(RoundInput.CarriedUpdate input, bool isVersion)
    {
        Invariant.Require(_round.Phase == RoundPhase.Collecting);
        long weight = _setting.WeightOf(input.Note.Examples, staleness: _round.Plan.Round.Value - input.Key.Round.Value);
        string? invalid = _round.Receipts.Validate(input.Note, model: null);
        if (invalid is not null || weight > Math.Min(_room, _round.Plan.Scale.WeightMax))
        {
            string reason = invalid ?? "the round has no room for it beside its own cohort";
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

        // A missing body decides nothing, and an update that a failed attempt had counted was reported then.
        if (!isMissing && !(isCounted && _offers[order.Key].WasCounted))
        {
            Report(order.Key, order.Client, isCounted, result.Detail, isVersion);
        }
    }

    /// <summary>The round is committed, so no further attempt needs the bodies.</summary>
    public void DropBodies()
    {
        foreach (AcceptedUpdate update in Counted)
        {
            _round.Emit(new RoundEffect.DropBody(update.Client, update.Body));
        }
    }

    private void Report(TaskKey key, ClientId client, bool isCounted, string? detail, bool isVersion) => _round.Report(isVersion
        ? new RunEvent.SlotEnded(key, client, isCounted ? SlotOutcome.Counted : SlotOutcome.Refused, detail)
        : new RunEvent.UpdateLate(key, client, isCounted));
}
