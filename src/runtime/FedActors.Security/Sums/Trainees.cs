namespace FedActors.Security.Sums;

/// <summary>
/// Tracks which sites are training and which have finished, under asynchronous secure aggregation. Masks need a fixed cohort,
/// but it is not known in advance which sites will fill the buffer. Each site therefore keeps its update and reports
/// completion, and the first sites to fill the buffer form the cohort of a masked round. Each update counts once: a site that
/// was counted or has declined is asked again only for a later model version.
/// </summary>
internal sealed class Trainees(RoundOptions options, VersionOptions versions)
{
    /// <summary>The attempt number of a task that is not yet in a cohort. Cohort attempts are numbered from 1.</summary>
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

    /// <summary>The number of sites that have finished training.</summary>
    public int Done { get; private set; }

    /// <summary>Whether no site is still training.</summary>
    public bool AreAllDone => Done == _trainees.Count;

    /// <summary>Whether any site has declined to train from the current version.</summary>
    public bool AnyDeclined => _declined.Count > 0;

    /// <summary>
    /// The number of site selections made for the current model version, excluding the formation of masked cohorts.
    /// </summary>
    public int Draws => 1 + _asked;

    /// <summary>Records a round that a previous aggregator committed.</summary>
    public void Recall(RoundRecord record)
    {
        _models[record.Round] = record.Model;
        SetCounted(record);
    }

    /// <summary>Starts a new model version and rejects finished updates that are now too stale.</summary>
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

    // The following methods assign tasks and track their progress.

    /// <summary>
    /// Returns the idle sites, and how many of them should get a task. That number is limited so that no more updates are
    /// trained than the current and the next masked round can use.
    /// </summary>
    public int[] Idle(Roster roster, out int wanted)
    {
        wanted = Math.Min(options.CohortSize - (_trainees.Count - Done), options.CohortSize + (2 * versions.BufferSize) - _trainees.Count);
        return wanted <= 0 || _trainees.Count + _declined.Count >= roster.Count ? [] : Array.FindAll(roster.Available().ToArray(), client => MayAsk(new ClientId(client)));
    }

    private bool MayAsk(ClientId client) => !_trainees.ContainsKey(client) && !_declined.Contains(client) && !HasCounted(client, _open);

    /// <summary>Asks a site to train from the current version, replacing any earlier task.</summary>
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

    /// <summary>Resends each unacknowledged task, updated to the latest model version.</summary>
    public void AskUnheard(List<RoundEffect> effects)
    {
        foreach (Trainee trainee in _trainees.Values.Where(trainee => !trainee.IsAtWork).ToArray())
        {
            Ask(trainee.Client, trainee.Incarnation, effects);
        }

        effects.Add(new RoundEffect.SetTimer(RunTimer.Training, options.ResendInterval));
    }

    /// <summary>
    /// Handles a site's message about a task for which the site holds its update until the aggregator requests it. Returns
    /// false for any other message.
    /// </summary>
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

    /// <summary>
    /// Handles a heartbeat. The site keeps its current task even if a previous aggregator assigned it. A task that is no longer
    /// needed is cancelled.
    /// </summary>
    /// <param name="working">The task that the site reports it is working on.</param>
    /// <param name="cohort">The plan of the open masked round, if any.</param>
    public void Greet(ClientId client, Incarnation incarnation, TaskKey? working, RoundPlan? cohort, List<RoundEffect> effects)
    {
        if (Find(client) is { } known && (known.Incarnation != incarnation || (working is null && known is { IsAtWork: true, Place: null })))
        {
            // The site has lost its task, or its message declining the task never arrived. Remove the site so that it gets a
            // new task.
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

    /// <summary>
    /// Adopts a task that a previous aggregator assigned, or that was assigned before the site was considered lost. Returns
    /// false if the task's update would not be counted.
    /// </summary>
    private bool Adopt(ClientId client, Incarnation incarnation, TaskKey key)
    {
        if (_trainees.ContainsKey(client) || key.Slot != client.Value || HasCounted(client, key.Round) || !_models.ContainsKey(key.Round) || IsStale(key))
        {
            return false;
        }

        _trainees[client] = new Trainee(client, incarnation, key) { IsAtWork = true };
        return true;
    }

    /// <summary>Records that the site declined its task. Returns false if it was not assigned that task.</summary>
    private bool Decline(ClientId client, TaskKey key)
    {
        if (Find(client)?.Key != key)
        {
            return false;
        }

        Remove(client);
        return key.Round != _open || _declined.Add(client);
    }

    /// <summary>
    /// Records that the site finished training. Returns false if it was not assigned that task or the update is too stale.
    /// </summary>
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

    /// <summary>Removes a site that has left the run.</summary>
    public void Lose(ClientId client)
    {
        Remove(client);
        _declined.Remove(client);
    }

    // The following methods form a cohort from the sites that have finished.

    /// <summary>
    /// Whether a masked round can begin. It needs enough finished sites to fill the buffer, or only a quorum if no site is
    /// still training or the deadline has passed.
    /// </summary>
    public bool IsEnough(Instant now, Func<int, bool> canHide) =>
        Done >= versions.BufferSize || (Done >= options.UploadsMin && (AreAllDone || now >= _until) && canHide(Done));

    /// <summary>
    /// Returns a slot for each site that fits in the buffer, in the order in which they finished training. A slot identifies the
    /// update that its site must submit.
    /// </summary>
    public PlannedSlot[] Cohort(Roster roster) =>
        [.. _trainees.Values.Where(trainee => trainee.Place is not null).OrderBy(trainee => trainee.Place).Take(versions.BufferSize).Select(trainee => RoundPlanner.SlotOf(roster, trainee.Client) with
        {
            Deferred = new DeferredUpdate(trainee.Key.Round, _models[trainee.Key.Round], versions.WeightOf(StalenessOf(trainee.Key), options.FullWeight)),
        })];

    /// <summary>
    /// Clears the set of sites that declined, so that they can be asked again to train from the same model version.
    /// </summary>
    public void ForgetDeclined() => _declined.Clear();

    /// <summary>
    /// Handles a committed version: marks the accepted updates as counted and frees all sites of the cohort for new tasks.
    /// </summary>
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

    /// <summary>
    /// Handles a failed attempt. Updates are kept for the next attempt unless they were declined or refused. Sites that did not
    /// reply move to the end of the queue.
    /// </summary>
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
