namespace FedActors.Security.Sums;

/// <summary>
/// Who trains for versions whose updates are masked, and who is done. Masks are those of one cohort, and whose updates will meet in a buffer is not known
/// before they are trained: so a centre keeps what it has trained and says that it is done, and the first K that are make the cohort of a masked round. What
/// a centre has trained counts once; after it was counted, or declined, the centre is asked for that of a later version only.
/// </summary>
internal sealed class Trainees(RoundOptions options, VersionOptions versions)
{
    /// <summary>The attempt that a task names which belongs to no cohort yet; those of cohorts are counted from 1.</summary>
    private const int Attempt = 0;

    private readonly Dictionary<ClientId, Trainee> _trainees = [];
    private readonly Dictionary<ClientId, RoundNumber> _countedLast = [];
    private readonly HashSet<ClientId> _declined = [];
    private readonly Dictionary<RoundNumber, Sha256Digest> _models = [];
    private RoundNumber _open;
    private RecordLink? _link;
    private Instant _until;
    private int _asked;
    private long _places;

    /// <summary>How many are done.</summary>
    public int Done { get; private set; }

    /// <summary>Whether nobody is at work any more.</summary>
    public bool AreAllDone => Done == _trainees.Count;

    /// <summary>Whether some would not train from the open version.</summary>
    public bool AnyDeclined => _declined.Count > 0;

    /// <summary>How many draws were made for the open version, its cohorts not counted.</summary>
    public int Draws => 1 + _asked;

    /// <summary>Remembers a round that another aggregator has committed.</summary>
    public void Recall(RoundRecord record)
    {
        _models[record.Round] = record.Model;
        SetCounted(record);
    }

    /// <summary>There is a new version to train from; what was trained for one that is too old by now is refused.</summary>
    public void Open(Instant now, RoundNumber round, Sha256Digest model, RecordLink? link, List<RoundEffect> effects)
    {
        (_open, _link, _until, _asked) = (round, link, now + options.Deadline, 0);
        _models[round] = model;
        _models.Remove(new RoundNumber(round.Value - versions.StalenessMax - 1));
        _declined.Clear();
        foreach (Trainee stale in _trainees.Values.Where(trainee => trainee.Place is not null && IsStale(trainee.Key)).ToArray())
        {
            Remove(stale.Client);
            Refuse(stale.Client, stale.Incarnation, stale.Key, effects);
        }
    }

    // Centres are asked to train, and say how far they are.

    /// <summary>Who could train now, and how many of them should: no more than mask now and could mask next.</summary>
    public int[] Idle(Roster roster, out int wanted)
    {
        wanted = Math.Min(options.CohortSize - (_trainees.Count - Done), options.CohortSize + (2 * versions.BufferSize) - _trainees.Count);
        return wanted <= 0 || _trainees.Count + _declined.Count >= roster.Count ? [] : Array.FindAll(roster.Available().ToArray(), client => MayAsk(new ClientId(client)));
    }

    private bool MayAsk(ClientId client) => !_trainees.ContainsKey(client) && !_declined.Contains(client) && !HasCounted(client, _open);

    /// <summary>A centre is asked to train from the open version, now or once more.</summary>
    public void Ask(ClientId client, Incarnation incarnation, List<RoundEffect> effects)
    {
        Remove(client);
        _asked++;
        var key = new TaskKey(_open, Attempt, client.Value);
        _trainees[client] = new Trainee(client, incarnation, key);
        effects.Add(new RoundEffect.Report(new RunEvent.ClientAsked(key, client)));
        effects.Add(new RoundEffect.Send(client, incarnation, new ClientMessage.TrainTask(
            key, _models[_open], options.Seed, options.Local, options.Deadline,
            Terms: new RunTerms(options.RunId, versions.BufferSize, options.UploadsMin, Privacy: null, options.Receipts), IsKept: true) { After = _link }));
    }

    /// <summary>Tasks that are not known to have arrived are sent again, from what is the newest version now.</summary>
    public void AskUnheard(List<RoundEffect> effects)
    {
        foreach (Trainee trainee in _trainees.Values.Where(trainee => !trainee.IsAtWork).ToArray())
        {
            Ask(trainee.Client, trainee.Incarnation, effects);
        }

        effects.Add(new RoundEffect.SetTimer(RunTimer.Training, options.ResendInterval));
    }

    /// <summary>Takes what a member says of a training whose result it keeps; false for any other message.</summary>
    public bool Hear(ClientId client, Incarnation incarnation, AggregatorMessage message, List<RoundEffect> effects)
    {
        switch (message)
        {
            case AggregatorMessage.TaskAccepted { Key: { Attempt: Attempt } key }:
                Accept(client, key);
                return true;
            case AggregatorMessage.TaskDeclined { Key: { Attempt: Attempt } key, Reason: var reason }:
                if (Decline(client, key))
                {
                    effects.Add(new RoundEffect.Report(new RunEvent.SlotEnded(key, client, SlotOutcome.Declined, reason)));
                }

                return true;
            case AggregatorMessage.UpdateReady { Key: { Attempt: Attempt } key }:
                if (!Finish(client, key))
                {
                    Refuse(client, incarnation, key, effects);
                }

                return true;
            default: return false;
        }
    }

    /// <summary>A centre goes on with what it is at, whoever asked for it; what nobody waits for any more it is told to leave.</summary>
    /// <param name="working">What it says it is at.</param>
    /// <param name="cohort">The open round, whose cohort hands in what it has trained.</param>
    public void Greet(ClientId client, Incarnation incarnation, TaskKey? working, RoundPlan? cohort, List<RoundEffect> effects)
    {
        if (Find(client) is { } known && (known.Incarnation != incarnation || (working is null && known is { IsAtWork: true, Place: null })))
        {
            // It has forgotten its task, or has declined it and was not heard: it is asked anew.
            Remove(client);
        }

        if (working is not { } key)
        {
            return;
        }

        if (Find(client)?.Key == key)
        {
            Accept(client, key);
        }
        else if (key.Attempt == Attempt ? !Adopt(client, incarnation, key) : cohort?.Has(key, client, incarnation) != true)
        {
            effects.Add(new RoundEffect.Send(client, incarnation, new ClientMessage.Cancel(key)));
        }
    }

    private void Accept(ClientId client, TaskKey key)
    {
        if (Find(client) is { } trainee && trainee.Key == key)
        {
            _trainees[client] = trainee with { IsAtWork = true };
        }
    }

    /// <summary>It is at work for a version, asked by an aggregator before this one or before it was taken for lost; false where the result would not count.</summary>
    private bool Adopt(ClientId client, Incarnation incarnation, TaskKey key)
    {
        if (_trainees.ContainsKey(client) || key.Slot != client.Value || HasCounted(client, key.Round) || !_models.ContainsKey(key.Round) || IsStale(key))
        {
            return false;
        }

        _trainees[client] = new Trainee(client, incarnation, key) { IsAtWork = true };
        return true;
    }

    /// <summary>It will not train from the open version; false where it was not asked for that.</summary>
    private bool Decline(ClientId client, TaskKey key)
    {
        if (Find(client)?.Key != key)
        {
            return false;
        }

        Remove(client);
        return key.Round != _open || _declined.Add(client);
    }

    /// <summary>It has trained; false where it was not asked for that, or where so many versions were made since that it does not count.</summary>
    private bool Finish(ClientId client, TaskKey key)
    {
        if (Find(client) is not { } trainee || trainee.Key != key)
        {
            return false;
        }

        if (IsStale(key))
        {
            Remove(client);
            return false;
        }

        if (trainee.Place is null)
        {
            _trainees[client] = trainee with { IsAtWork = true, Place = _places++ };
            Done++;
        }

        return true;
    }

    /// <summary>It is no member any more.</summary>
    public void Lose(ClientId client)
    {
        Remove(client);
        _declined.Remove(client);
    }

    // Those who are done make a version.

    /// <summary>Whether a masked round can begin: with K, or with fewer where nobody else is at work or the deadline has passed.</summary>
    public bool IsEnough(Instant now, Func<int, bool> canHide) =>
        Done >= versions.BufferSize || (Done >= options.UploadsMin && (AreAllDone || now >= _until) && canHide(Done));

    /// <summary>The first who were done, and what each is to hand in.</summary>
    public PlannedSlot[] Cohort(Roster roster) =>
        [.. _trainees.Values.Where(trainee => trainee.Place is not null).OrderBy(trainee => trainee.Place).Take(versions.BufferSize).Select(trainee => RoundPlanner.SlotOf(roster, trainee.Client) with
        {
            Deferred = new DeferredUpdate(trainee.Key.Round, _models[trainee.Key.Round], versions.WeightOf(StalenessOf(trainee.Key), options.FullWeight)),
        })];

    /// <summary>Those who declined may be asked for the same version again.</summary>
    public void ForgetDeclined() => _declined.Clear();

    /// <summary>What a cohort has handed in made a version: it counts no more, and whoever had nothing in it begins anew.</summary>
    public void Settle(RoundPlan plan, RoundRecord record)
    {
        SetCounted(record);
        foreach (PlannedSlot slot in plan.Slots)
        {
            if (Find(slot.Client) is { } trainee && trainee.Key.Round.CompareTo(slot.Deferred!.Round) <= 0)
            {
                Remove(slot.Client);
            }
        }
    }

    /// <summary>What a cohort had is kept for the next attempt, but by those who would not hand it in. Others who are done go before those who did not answer.</summary>
    public void TakeBack(RoundMachine failed, Instant now)
    {
        _until = now + options.Deadline;
        for (int slot = 0; slot < failed.Plan.Slots.Count; slot++)
        {
            if (Find(failed.Plan.Slots[slot].Client) is not { } trainee)
            {
                continue;
            }

            if (failed.OutcomeOf(slot) is SlotOutcome.Declined or SlotOutcome.Refused)
            {
                Decline(trainee.Client, trainee.Key);
            }
            else if (failed.OutcomeOf(slot) != SlotOutcome.Counted && trainee.Place is not null)
            {
                _trainees[trainee.Client] = trainee with { Place = _places++ };
            }
        }
    }

    private Trainee? Find(ClientId client) => _trainees.GetValueOrDefault(client);

    private void Remove(ClientId client)
    {
        if (_trainees.Remove(client, out Trainee? trainee) && trainee.Place is not null)
        {
            Done--;
        }
    }

    private void SetCounted(RoundRecord record)
    {
        foreach (AcceptedUpdate update in record.Accepted)
        {
            _countedLast[update.Client] = update.TrainedFor;
        }
    }

    private bool HasCounted(ClientId client, RoundNumber round) => _countedLast.TryGetValue(client, out RoundNumber last) && round.CompareTo(last) <= 0;

    private int StalenessOf(TaskKey key) => _open.Value - key.Round.Value;

    private bool IsStale(TaskKey key) => StalenessOf(key) > versions.StalenessMax || key.Round.CompareTo(_open) > 0;

    private static void Refuse(ClientId client, Incarnation incarnation, TaskKey key, List<RoundEffect> effects) =>
        effects.Add(new RoundEffect.Send(client, incarnation, new ClientMessage.Answer(key, UpdateAnswer.RefusedLate)));
}
