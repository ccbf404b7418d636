namespace FedActors.Core.Clients;

/// <summary>
/// One centre's part in a run: greet, take a task, fetch the model, train, upload, offer, and repeat oneself until answered. A newer task
/// replaces an older one. A finished update is kept until its round is committed, so that the same round asked again costs no training, not
/// even after the node or the aggregator has died.
/// </summary>
public sealed class ClientMachine
{
    // More than one only where rounds are shorter than the way there. They are in memory, each as long as the model; the oldest gives way.
    private const int LentMax = 4;

    private readonly ClientId _client;
    private long _examples;
    private RegionSize? _region;
    private readonly ClientOptions _options;
    private readonly SelfDescription _self;
    private ClientMessage.TrainTask? _task;
    private FinishedUpdate? _finished;
    private Declined? _declined;
    private TimeSpan _heartbeat;
    private bool _heardTask;
    private bool _isTrainingTimeOver;
    private int _retries;
    private int _bodiesMissing;

    private string? _joined;

    private readonly List<Lent> _lent = [];

    // What is offered again, while it is; the finished update beside it may be asked for once more.
    private FinishedUpdate? _again;

    private MaskedPart? _part;
    private StageOrder? _thinking;
    private LocalUpdate.Ready? _maskedUpdate;
    private PaillierKey? _sumKey;

    private string? _run;
    private TaskKey? _paidFor;
    private ReceiptSeal? _seal;

    /// <summary>A client that has not started; <see cref="ClientInput.Start"/> starts it.</summary>
    public ClientMachine(ClientId client, long examples, ClientOptions options, Capabilities? capabilities = null)
    {
        _client = client;
        _examples = examples;
        _options = options;
        _heartbeat = options.HeartbeatInterval;
        _self = new SelfDescription(capabilities);
    }

    /// <summary>Whether this is a region, which joins when <see cref="ClientInput.Resized"/> has said what its centres are.</summary>
    public bool IsRegion { get; init; }

    public ClientId Client => _client;

    public ClientPhase Phase { get; private set; }

    public TaskKey? Task => _task?.Key;

    /// <summary>
    /// The name under which the present fetch, training or upload was started: that of the task at hand, or of one before it that asked for the
    /// same training.
    /// </summary>
    public TaskKey Work { get; private set; }

    /// <summary>One thing that happened; what is to be done is added to <paramref name="effects"/>.</summary>
    public void Step(ClientInput input, List<ClientEffect> effects)
    {
        if (Phase == ClientPhase.Stopped)
        {
            return;
        }

        switch (input)
        {
            case ClientInput.Start start: OnStart(start.Finished, effects); break;
            case ClientInput.Connected connected:
                Join(connected.Run, effects);
                OnConnected(connected.Heartbeat, effects);
                break;
            case ClientInput.TimerDue { Timer: ClientTimer.Heartbeat }: Greet(isFirst: false, effects); break;
            case ClientInput.FromAggregator message: OnMessage(message.Message, effects); break;
            case ClientInput.TimerDue { Timer: ClientTimer.TrainingEnd }: EndTraining(effects); break;
            // What an aggregator before asked for under the same name is another model: the fetch of this one is still under way.
            case ClientInput.Fetched fetched when IsAt(fetched.Key, ClientPhase.Fetching) && fetched.Digest == _task!.TrainedFrom: OnFetched(fetched, effects); break;
            case ClientInput.FetchFailed { IsGone: true } failed when IsAt(failed.Key, ClientPhase.Fetching): Decline(failed.Reason, isOfTraining: false, effects); break;
            case ClientInput.FetchFailed failed when IsAt(failed.Key, ClientPhase.Fetching): RetryLater(failed.Reason, effects); break;
            case ClientInput.Trained trained when IsAt(trained.Key, ClientPhase.Training): OnTrained(trained.Update, effects); break;
            case ClientInput.TrainingFailed failed when IsAt(failed.Key, ClientPhase.Training): Decline(failed.Reason, isOfTraining: true, effects); break;
            case ClientInput.Masked masked when IsAt(masked.Key, ClientPhase.Masking): OnMasked(masked, effects); break;
            case ClientInput.MaskingFailed failed when IsAt(failed.Key, ClientPhase.Masking): OnMaskingFailed(failed, effects); break;
            case ClientInput.Answered answered: OnAnswered(answered, effects); break;
            case ClientInput.Uploaded uploaded when IsAt(uploaded.Key, ClientPhase.Uploading): OnUploaded(uploaded, effects); break;
            case ClientInput.UploadFailed failed when IsAt(failed.Key, ClientPhase.Uploading): RetryLater(failed.Reason, effects); break;
            case ClientInput.TimerDue { Timer: ClientTimer.Retry }: Retry(effects); break;
            case ClientInput.Stored { Trouble: { } trouble }: effects.Add(new ClientEffect.Report($"the finished update is not kept: {trouble}")); break;
            case ClientInput.ReceiptKept { Trouble: { } trouble }: effects.Add(new ClientEffect.Report($"a receipt is not kept: {trouble}")); break;
            case ClientInput.Resized resized:
                bool isFirst = _region is null;
                (_examples, _region) = (resized.Examples, resized.Size);
                Greet(isFirst, effects);
                break;
            case ClientInput.Leave: Leave(effects); break;
        }

        if (TakeUpLent())
        {
            // The greeting says what it is at, so that the aggregator expects it.
            Greet(isFirst: false, effects);
            Upload(effects);
        }
    }

    private void OnStart(FinishedUpdate? finished, List<ClientEffect> effects)
    {
        _finished ??= finished;
        Greet(isFirst: true, effects);
    }

    /// <summary>Greets, and takes the present step again at once: what was under way may have been lost with the old session.</summary>
    private void OnConnected(TimeSpan? heartbeat, List<ClientEffect> effects)
    {
        _heartbeat = heartbeat ?? _heartbeat;
        (_retries, _bodiesMissing) = (0, 0);
        (_heardTask, _run, _paidFor) = (false, null, null);
        if (_declined is { IsOfTraining: false })
        {
            // What could not be fetched or handed over then may go through now.
            _declined = null;
        }

        RecallLent();
        TakeUpLent();
        Greet(isFirst: true, effects);
        switch (Phase)
        {
            case ClientPhase.Fetching: StopTransfer(effects); Fetch(effects); break;
            case ClientPhase.Uploading: StopTransfer(effects); Upload(effects); break;
            case ClientPhase.Offering: SendOffer(effects); break;
        }
    }

    private void StopTransfer(List<ClientEffect> effects)
    {
        effects.Add(new ClientEffect.CancelTimer(ClientTimer.Retry));
        effects.Add(new ClientEffect.CancelWork(Work));
    }

    private void Greet(bool isFirst, List<ClientEffect> effects)
    {
        if (IsRegion && _region is null)
        {
            // A region is no member before its own centres are.
            return;
        }

        effects.Add(new ClientEffect.Send(new AggregatorMessage.Hello(Announced, _task?.Key, _self.Tell(isFirst)) { Region = _region }));
        if (_heartbeat > TimeSpan.Zero)
        {
            effects.Add(new ClientEffect.SetTimer(ClientTimer.Heartbeat, _heartbeat));
        }
    }

    private void OnMessage(ClientMessage message, List<ClientEffect> effects)
    {
        switch (message)
        {
            case ClientMessage.TrainTask task: OnTask(task, effects); break;
            case ClientMessage.Secure asked: OnAsk(asked, effects); break;
            case ClientMessage.Answer answer:
                HearOfLent(answer, effects);
                OnAnswer(answer, effects);
                break;
            case ClientMessage.Cancel cancel when _task?.Key == cancel.Key: GiveUp(null, "the round closed without this update", effects); break;
            case ClientMessage.RoundCommitted committed:
                Remember(_run, committed, effects);
                // That of its own round, heard late, has none of it.
                _lent.RemoveAll(lent => lent.IsCounted && lent.Task.Key.Round.Value < committed.Round.Value);
                Forget(committed.Round, effects);
                break;
            case ClientMessage.Receipted receipted: Keep(receipted.Receipt, effects); break;
            case ClientMessage.RunEnded ended: OnRunEnded(ended.Reason, effects); break;
            case ClientMessage.Superseded superseded: Stop($"a newer process of this site has joined, with the same kit: life {superseded.Newer}", effects); break;
        }
    }

    /// <summary>
    /// A task: the same one again is acknowledged again, an older one is ignored, a newer one replaces the present one. Another aggregator
    /// counts its attempts anew, so the first task of a session is never too old.
    /// </summary>
    private void OnTask(ClientMessage.TrainTask task, List<ClientEffect> effects)
    {
        bool mayBeOlder = !_heardTask;
        _heardTask = true;
        if (_task is { } present && !mayBeOlder && (task.Key.Round, task.Key.Attempt).CompareTo((present.Key.Round, present.Key.Attempt)) < 0)
        {
            return;
        }

        if (_declined is { } declined && declined.Task.Key == task.Key && declined.Task.Terms == task.Terms && declined.Task.AsksTheSameAs(task))
        {
            effects.Add(new ClientEffect.Send(new AggregatorMessage.TaskDeclined(task.Key, declined.Reason)));
            return;
        }

        if ((MaskingFlaw(task) ?? PolicyFlaw(task, effects)) is { } flaw)
        {
            GiveUp(null, $"replaced by {task.Key}", effects);
            _task = task;
            Decline(flaw, isOfTraining: false, effects);
            return;
        }

        if (Phase == ClientPhase.Training && _task!.Key == task.Key && !_task.AsksTheSameAs(task))
        {
            // Another aggregator asks something else under the same name; what the present training ends with could be taken for its result.
            Decline("at work on another training of the same name", isOfTraining: false, effects);
            return;
        }

        // A masked body is good for one attempt only; what is trained is good for the next.
        bool isNewPart = NeedsNewPart(task, mayBeOlder);
        bool isMaskedForAnother = isNewPart && _task is not null
            && Phase is ClientPhase.AwaitingShares or ClientPhase.Masking or ClientPhase.Uploading or ClientPhase.Offering;
        bool goesOn = !isMaskedForAnother && _task is { } atHand && atHand.AsksTheSameAs(task)
            && (atHand.Key == task.Key || Phase is ClientPhase.Fetching or ClientPhase.Training);
        if (!goesOn)
        {
            LendUnanswered(task, effects);
            if (_task is { } replaced)
            {
                GiveUp(null, replaced.IsKept && replaced.AsksTheSameAs(task) ? $"it goes into {task.Key}" : $"replaced by {task.Key}", effects);
            }
        }

        _task = task;
        effects.Add(new ClientEffect.Send(new AggregatorMessage.TaskAccepted(task.Key)));
        Advertise(task, isNewPart, effects);
        if (task.TrainFor is { } trainFor)
        {
            effects.Add(new ClientEffect.SetTimer(ClientTimer.TrainingEnd, trainFor));
        }

        if (!goesOn)
        {
            Begin(effects);
        }
    }

    private void Begin(List<ClientEffect> effects)
    {
        (_retries, _bodiesMissing) = (0, 0);
        _isTrainingTimeOver = false;
        if (_finished?.Answers(_task!) == true)
        {
            MaskOrUpload(effects);
        }
        else
        {
            DropFinished(effects);
            Fetch(effects);
        }
    }

    private void Fetch(List<ClientEffect> effects)
    {
        Phase = ClientPhase.Fetching;
        Work = _task!.Key;
        effects.Add(new ClientEffect.Fetch(Work, _task.TrainedFrom));
    }

    private void OnFetched(ClientInput.Fetched fetched, List<ClientEffect> effects)
    {
        _self.Downloaded(fetched.BytesPerSecond);
        Train(fetched.Model, effects);
        if (_isTrainingTimeOver)
        {
            EndTraining(effects);
        }
    }

    /// <summary>The time that the aggregator gave this centre's training is over: what is done by now is worth more than all of it too late.</summary>
    private void EndTraining(List<ClientEffect> effects)
    {
        _isTrainingTimeOver = true;
        if (Phase == ClientPhase.Training)
        {
            effects.Add(new ClientEffect.FinishTraining(Work));
        }
    }

    private void Train(ModelVector model, List<ClientEffect> effects)
    {
        Phase = ClientPhase.Training;
        _retries = 0;
        Work = _task!.Key;
        effects.Add(new ClientEffect.Train(Work, model, new TrainingTask(_task.RunSeed, _task.TrainedFor, _client, _task.Local) { Region = IsRegion ? RegionTask.Of(_task) : null }, _task.LastCounted) { Asked = _task });
    }

    private void OnTrained(LocalUpdate.Ready update, List<ClientEffect> effects)
    {
        _finished = new FinishedUpdate(_task!.TrainedFor, _task.TrainedFrom, _task.RunSeed, _task.Local, Released(update)) { Run = _task.Terms?.RunId, Scale = _task.Region?.Scale, Ring = _task.SumRing };
        effects.Add(new ClientEffect.KeepFinished(_finished));
        MaskOrUpload(effects);
    }

    private void Upload(List<ClientEffect> effects)
    {
        if (!IsPaidFor())
        {
            Decline("policy: total-epsilon-max", isOfTraining: false, effects);
            return;
        }

        Phase = ClientPhase.Uploading;
        Work = _task!.Key;
        effects.Add(new ClientEffect.Upload(Work, Outgoing));
    }

    private void OnUploaded(ClientInput.Uploaded uploaded, List<ClientEffect> effects)
    {
        _self.Uploaded(uploaded.BytesPerSecond);
        Offer(effects);
    }

    private void Offer(List<ClientEffect> effects)
    {
        Phase = ClientPhase.Offering;
        _retries = 0;
        _seal = Seal();
        SendOffer(effects);
    }

    private void SendOffer(List<ClientEffect> effects)
    {
        effects.Add(new ClientEffect.Send(new AggregatorMessage.UpdateReady(_task!.Key, Offered)));
        effects.Add(new ClientEffect.SetTimer(ClientTimer.Retry, RetryDelay()));
    }

    private void OnAnswer(ClientMessage.Answer answer, List<ClientEffect> effects)
    {
        if (_task?.Key != answer.Key)
        {
            return;
        }

        if (answer.Outcome == UpdateAnswer.RefusedInvalid && _again is null)
        {
            // Offering the same update again would be refused again; the next task of this round trains afresh.
            DropFinished(effects);
        }

        if (answer.Outcome != UpdateAnswer.BodyMissing)
        {
            GiveUp(answer.Outcome, answer.Detail ?? ReasonOf(answer.Outcome), effects);
        }
        else if (Phase == ClientPhase.Offering)
        {
            UploadAgain(effects);
        }
    }

    private static string ReasonOf(UpdateAnswer answer) => answer switch
    {
        UpdateAnswer.RefusedLate => "its round had closed",
        UpdateAnswer.RefusedSecond => "another update for the same task is counted",
        UpdateAnswer.RefusedUnknownTask => "it is no longer waited for",
        UpdateAnswer.RefusedInvalid => "no reason was given",
        _ => "",
    };

    private void UploadAgain(List<ClientEffect> effects)
    {
        if (++_bodiesMissing > _options.RetriesMax)
        {
            Decline($"given up: the aggregator missed the body {_bodiesMissing} times", isOfTraining: false, effects);
            return;
        }

        // The next offer is due after this upload, not while it runs.
        effects.Add(new ClientEffect.CancelTimer(ClientTimer.Retry));
        Upload(effects);
    }

    /// <summary>What is said of the update; of one that stays here, not even its digest, by which a guess at it could be checked.</summary>
    private UpdateNote Offered => _task!.IsKept
        ? new UpdateNote(default, _finished!.Update.Note.Examples, _finished.Update.Note.Steps, null, null, null)
        : Outgoing.Note with { Seal = _seal };

    private LocalUpdate.Ready Outgoing => _task!.Masked is null ? AtHand!.Update : _maskedUpdate!;

    private bool IsAt(TaskKey key, ClientPhase phase) => Phase == phase && Work == key;

    /// <summary>A task that this client will not do, so that it can say so again.</summary>
    private sealed record Declined(ClientMessage.TrainTask Task, string Reason, bool IsOfTraining);

    // How tasks end, finished updates are forgotten, and the client stops.

    /// <summary>The task at hand is over, with an answer or without; a finished update stays until its round is committed.</summary>
    private void GiveUp(UpdateAnswer? answer, string detail, List<ClientEffect> effects)
    {
        if (_task is not { } task)
        {
            return;
        }

        if (Phase is ClientPhase.Fetching or ClientPhase.Training or ClientPhase.Masking or ClientPhase.Uploading)
        {
            effects.Add(new ClientEffect.CancelWork(Work));
        }

        effects.Add(new ClientEffect.CancelTimer(ClientTimer.Retry));
        if (task.TrainFor is not null)
        {
            effects.Add(new ClientEffect.CancelTimer(ClientTimer.TrainingEnd));
        }

        // A counted update's round may still fail, and another attempt may do without it: an aggregator that tells the last counted one tells this too.
        // A region can take it back, and hears of its last round nothing else.
        bool settles = answer is UpdateAnswer.Counted or UpdateAnswer.CountedLate && (IsRegion || task.LastCounted is null);
        effects.Add(new ClientEffect.TaskEnded(task.Key, answer, detail, settles));
        (_task, _again) = (null, null);
        Phase = ClientPhase.Idle;
    }

    private void Forget(RoundNumber committed, List<ClientEffect> effects)
    {
        if (_part is { } part && part.Key.Round.Value <= committed.Value && _task is null)
        {
            DropPart();
        }

        if (_finished is { } finished && finished.Round.Value <= committed.Value && _task is null)
        {
            DropFinished(effects);
        }
    }

    private void DropFinished(List<ClientEffect> effects)
    {
        if (_finished is not null)
        {
            _finished = null;
            effects.Add(new ClientEffect.DropFinished());
        }
    }

    /// <summary>Rounds of another run have the same numbers: an update for one would be taken for the other's.</summary>
    private void Join(string? run, List<ClientEffect> effects)
    {
        if (run is not null && _joined is not null && run != _joined)
        {
            OnRunEnded($"another one is led now, {run}", effects);
        }

        _joined = run ?? _joined;
    }

    private void OnRunEnded(string reason, List<ClientEffect> effects)
    {
        _run = null;
        _lent.Clear();
        GiveUp(null, $"the run has ended: {reason}", effects);
        DropFinished(effects);
        DropPart();
    }

    private void Leave(List<ClientEffect> effects)
    {
        effects.Add(new ClientEffect.Send(new AggregatorMessage.Goodbye()));
        Stop("left", effects);
    }

    /// <summary>What is finished stays where it is kept: the next life of this node offers it.</summary>
    private void Stop(string reason, List<ClientEffect> effects)
    {
        GiveUp(null, reason, effects);
        Phase = ClientPhase.Stopped;
        effects.Add(new ClientEffect.CancelTimer(ClientTimer.Heartbeat));
        effects.Add(new ClientEffect.Stop(reason));
    }

    // Late updates whose fate is open. One that counts is in the sum of a round that may never be committed, and no aggregator after this one asks
    // for it, because its own round is over. So it is kept until a round is committed, and offered to whoever leads next.

    /// <summary>Whether this client is at that task, or keeps its update until the fate of that is known.</summary>
    public bool Keeps(TaskKey key) => Task == key || _lent.Exists(lent => lent.Task.Key == key);

    /// <summary>How many have given way to newer ones before their fate was known.</summary>
    public int LentGivenUp { get; private set; }

    /// <summary>The update that answers the task at hand; null while there is none.</summary>
    private FinishedUpdate? AtHand => _again ?? _finished;

    /// <summary>What is masked, or costs privacy each time that it leaves, is good for its own round only.</summary>
    private static bool MayLend(ClientMessage.TrainTask task) => task is { Masked: null, IsKept: false, Terms: null or { Privacy: null } };

    /// <summary>Keeps the update at hand, which has been trained and not been answered for good.</summary>
    private void Lend(ClientMessage.TrainTask task, FinishedUpdate finished, bool isCounted, List<ClientEffect> effects)
    {
        _lent.RemoveAll(lent => lent.Task.Key == task.Key);
        if (_lent.Count == LentMax)
        {
            LentGivenUp++;
            effects.Add(new ClientEffect.Report($"the late update of {_lent[0].Task.Key} is not kept any longer: {LentMax} newer ones wait for their answer"));
            _lent.RemoveAt(0);
        }

        _lent.Add(new Lent(task, finished, isCounted));
    }

    /// <summary>What the aggregator says of an update, be it of the task at hand or of one before it.</summary>
    private void HearOfLent(ClientMessage.Answer answer, List<ClientEffect> effects)
    {
        if (_task is { } task && MayLend(task) && task.Key == answer.Key && answer.Outcome == UpdateAnswer.CountedLate)
        {
            Lend(task, AtHand!, isCounted: true, effects);
        }
        else if (_lent.FindIndex(lent => lent.Task.Key == answer.Key) is >= 0 and var place)
        {
            switch (answer.Outcome)
            {
                case UpdateAnswer.Counted or UpdateAnswer.CountedLate: _lent[place] = _lent[place] with { IsCounted = true }; break;
                case UpdateAnswer.BodyMissing: _lent[place] = _lent[place] with { IsCounted = false }; break;
                default: _lent.RemoveAt(place); break;
            }
        }
    }

    /// <summary>Another task takes the place of the present one, whose update is on its way: it may count all the same.</summary>
    private void LendUnanswered(ClientMessage.TrainTask next, List<ClientEffect> effects)
    {
        if (Phase is ClientPhase.Uploading or ClientPhase.Offering && _task is { } task && MayLend(task) && AtHand is { } finished && !finished.Answers(next))
        {
            Lend(task, finished, isCounted: false, effects);
        }
    }

    /// <summary>Another session may mean another aggregator, which has nothing of the sum before.</summary>
    private void RecallLent()
    {
#if FEDACTORS_PLANTED_BUG
        _lent.RemoveAll(_ => PlantedBugs.Selected == PlantedBug.LentIsForgotten);
#endif
        for (int i = 0; i < _lent.Count; i++)
        {
            _lent[i] = _lent[i] with { IsCounted = false };
        }
    }

    /// <summary>Takes up what has to be offered again, where nothing else is in hand; true where there is such an update.</summary>
    private bool TakeUpLent()
    {
        int place = _task is null && Phase == ClientPhase.Idle ? _lent.FindIndex(lent => !lent.IsCounted) : -1;
        if (place < 0)
        {
            return false;
        }

        (_task, _again) = (_lent[place].Task, _lent[place].Finished);
        _lent.RemoveAt(place);
        (Work, Phase) = (_task.Key, ClientPhase.Uploading);
        (_retries, _bodiesMissing) = (0, 0);
        return true;
    }

    private sealed record Lent(ClientMessage.TrainTask Task, FinishedUpdate Finished, bool IsCounted);

    // This client's part in secure aggregation: keys and shares while it trains, a masked body, and after it was counted its signature and shares.

    /// <summary>Where keys, masks and noise come from; null for a client that takes no masked task.</summary>
    public ISecretRandomness? Secrets { get; init; }

    /// <summary>This site's identity and how it knows others'; null for a client that takes no masked task.</summary>
    public ISiteTrust? Trust { get; init; }

    /// <summary>Why a masked task cannot be kept, as a sentence; null where it can.</summary>
    private string? MaskingFlaw(ClientMessage.TrainTask task)
    {
        if (task.Masked is not { Setting: var setting })
        {
            return task.Deferred is null ? null : "what was kept for a masked sum is not handed over without masks";
        }

        return Secrets is null || Trust is null ? "this centre takes no masked tasks: it has no identity to sign with"
            : setting.Validate() is { } flaw ? flaw.Message
            : setting.Round != task.Key.Round || setting.Attempt != task.Key.Attempt || setting.Model != task.Model || task.Key.Slot >= setting.CohortMax
                ? "secure aggregation: the setting is that of another task"
            : task.Local.ClipNorm is not { } clip || clip > setting.Encoding.ValueMax ? "secure aggregation: updates are not clipped to what the ring has room for"
            : Memory?.RevealFlaw(setting.RunId, task.TrainedFor, task.TrainedFrom) is { } spent ? spent
            : task.Masked.CountDeviation is not null != setting.CountsClip || (setting.CountsClip && !task.Local.TellWithinClip)
                ? "secure aggregation: it is not clear whether updates within the clip bound are counted"
            : Array.Find([task.Masked.NoiseDeviation, task.Masked.CountDeviation], deviation => deviation is < 1 or > (long)Privacy.Noise.DiscreteGaussian.StddevMax) is { } deviation
                ? $"secure aggregation: noise of {deviation} units cannot be drawn"
            : null;
    }

    /// <summary>Keys are drawn when the task is first heard of, and said again whenever it is heard again.</summary>
    private void Advertise(ClientMessage.TrainTask task, bool isNewPart, List<ClientEffect> effects)
    {
        if (task.Masked is null)
        {
            DropPart();
            return;
        }

        if (isNewPart)
        {
            DropPart();
            _part = new MaskedPart(task, Secrets!, Trust!, SumKey);
        }

        Say(_part!, ask: null, effects);
    }

    /// <summary>Made when it is first needed, on the work pool, and forgotten with this process: a key takes longer than a round of a small model.</summary>
    private PaillierKey SumKey(int bits) => _sumKey?.Public.Bits == bits ? _sumKey : _sumKey = PaillierKey.Generate(bits, Secrets!);

    /// <summary>
    /// Whether the task is another attempt than the one this client has a part in. Another aggregator counts its attempts anew, and may ask the very
    /// same: what was shared for the one before is of no use to it.
    /// </summary>
    private bool NeedsNewPart(ClientMessage.TrainTask task, bool isFirstOfSession) => task.Masked is { } masked
        && (_part?.Key != task.Key || _part.Task != masked || (isFirstOfSession && _part.Said(SecAggStage.Sharing) is not null));

    private void OnAsk(ClientMessage.Secure asked, List<ClientEffect> effects)
    {
        if (_part is not { } part || part.Key != asked.Key)
        {
            return;
        }

        if (asked.Ask.Stage > SecAggStage.Masking && IsMasking(part))
        {
            // The body is being masked on another thread, and it has not been sent: it cannot be among the survivors.
            return;
        }

        if (asked.Ask.Stage == part.Task.Setting.ReleasingStage && part.Said(asked.Ask.Stage) is null && Memory?.Reveal(part.Task.Setting.RunId, part.TrainedFor, part.TrainedFrom, part.Cost) == false)
        {
            Withdraw(part, Memory.RevealFlaw(part.Task.Setting.RunId, part.TrainedFor, part.TrainedFrom)
                ?? $"secure aggregation: this centre reveals no shares for round {part.TrainedFor}, because it could not write that down", effects);
            return;
        }

        Say(part, asked.Ask, effects);
        if (asked.Ask is SecAggAsk.Mask && Phase == ClientPhase.AwaitingShares)
        {
            MaskOrUpload(effects);
        }
    }

    /// <summary>Answers a stage: in the words that were said before, at once, or when they are thought of.</summary>
    private void Say(MaskedPart part, SecAggAsk? ask, List<ClientEffect> effects)
    {
        SecAggStage stage = ask?.Stage ?? SecAggStage.Advertising;
        if (part.Said(stage) is { } said)
        {
            effects.Add(new ClientEffect.Send(new AggregatorMessage.Secured(part.Key, said)));
        }
        else if (_thinking is null && part.IsLong(stage))
        {
            effects.Add(new ClientEffect.AnswerStage(part.Key, _thinking = new StageOrder(part, ask)));
        }
        else if (_thinking is null)
        {
            // Whoever is still thinking is asked again.
            Say(part, part.Answer(ask, out string? refusal), refusal, effects);
        }
    }

    private void Say(MaskedPart part, SecAggReply? reply, string? refusal, List<ClientEffect> effects)
    {
        if (reply is not null)
        {
            part.Say(reply);
            effects.Add(new ClientEffect.Send(new AggregatorMessage.Secured(part.Key, reply)));
        }
        else if (refusal is not null)
        {
            Withdraw(part, refusal, effects);
        }
    }

    /// <summary>Says that this client does not go on with its part, so that nobody waits for it; its update may be in the sum already.</summary>
    private void Withdraw(MaskedPart part, string reason, List<ClientEffect> effects)
    {
        effects.Add(new ClientEffect.Report(reason));
        if (_task?.Key == part.Key)
        {
            Decline(reason, isOfTraining: false, effects);
        }
        else
        {
            effects.Add(new ClientEffect.Send(new AggregatorMessage.TaskDeclined(part.Key, reason)));
        }
    }

    private void OnAnswered(ClientInput.Answered answered, List<ClientEffect> effects)
    {
        if (answered.Order == _thinking)
        {
            _thinking = null;
            Say(_part!, answered.Reply, answered.Refusal, effects);
        }
    }

    /// <summary>What is trained is sent: as it is, or masked as soon as the neighbours' shares are here; or it is only said that it is done.</summary>
    private void MaskOrUpload(List<ClientEffect> effects)
    {
        if (_task!.IsKept)
        {
            Offer(effects);
            return;
        }

        if (_task.Masked is null)
        {
            Upload(effects);
            return;
        }

        if (_part?.Inbox is not { } inbox)
        {
            Phase = ClientPhase.AwaitingShares;
            Work = _task.Key;
            return;
        }

        Phase = ClientPhase.Masking;
        Work = _task.Key;
        effects.Add(new ClientEffect.Mask(Work, new MaskingOrder(
            _finished!.Update, _task.Deferred?.Weight ?? _finished.Update.Note.Examples, _part.Client, inbox, _part.Task, Secrets!)));
    }

    private void OnMasked(ClientInput.Masked masked, List<ClientEffect> effects)
    {
        _maskedUpdate = masked.Update;
        Upload(effects);
    }

    private void OnMaskingFailed(ClientInput.MaskingFailed failed, List<ClientEffect> effects)
    {
        if (failed.IsSpoilt)
        {
            // Kept, it would spoil every further attempt; the next one trains afresh.
            DropFinished(effects);
        }

        Decline(failed.Reason, isOfTraining: false, effects);
    }

    private bool IsMasking(MaskedPart part) => Phase == ClientPhase.Masking && Work == part.Key;

    private void DropPart()
    {
        // A thread may be masking with it: what it makes is thrown away, and its secrets are wiped under it, which harms nobody.
        _part?.Dispose();
        (_part, _thinking, _maskedUpdate) = (null, null, null);
    }

    // What this site allows, remembers and signs.

    /// <summary>What this site takes part in; null for anything.</summary>
    public SitePolicy? Policy { get; init; }

    /// <summary>What it remembers of runs; needed where it has a policy, null for a client that is not led back by anybody.</summary>
    public ISiteMemory? Memory { get; init; }

    /// <summary>d of this site's model, for its policy; null where it is not known.</summary>
    public int? Dimension { get; init; }

    /// <summary>What may leave beside updates. A node narrows its policy's list by its disclosure threshold.</summary>
    internal MetricsPolicy Metrics { get => field ?? MetricsPolicy.Of(Policy); init; }

    private long Announced => Metrics.Release(_examples);

    /// <summary>Why the task is not taken, in the words for the aggregator: the rule and nothing else. Its sentence is for this site.</summary>
    private string? PolicyFlaw(ClientMessage.TrainTask task, List<ClientEffect> effects)
    {
        PolicyRefusal? refusal = Judge(task, effects);
        if (refusal is null)
        {
            _run = task.Terms?.RunId;
            return null;
        }

        effects.Add(new ClientEffect.Report($"policy, rule {refusal.Rule}: the task of round {task.Key.Round} is refused. {refusal.Detail}."));
        return $"policy: {refusal.Rule}";
    }

    private PolicyRefusal? Judge(ClientMessage.TrainTask task, List<ClientEffect> effects)
    {
        Invariant.Require(Policy is null || Memory is not null);
        if (Policy?.Judge(task, Dimension, Memory!) is { } refusal)
        {
            return refusal;
        }

        if (Memory is not { } memory || task.Terms is not { } terms)
        {
            return null;
        }

        // The record that the task goes on from must be the one that was told, and follow the one before it.
        ClientMessage.RoundCommitted? last = task.GoesOnFrom();
        Remember(terms.RunId, last, effects);
        if (memory.Find(terms.RunId)?.Judge(task) is { } broken)
        {
            return broken;
        }

        if (!memory.Begin(terms.RunId, task.TrainedFor, Policy?.RoundsPerDay, task.TrainedFrom, task.After is not null))
        {
            return new PolicyRefusal("rounds-per-day", $"run {terms.RunId}: today's {Policy?.RoundsPerDay} rounds are used up, or could not be counted");
        }

        // Of a run that this site has just joined, nothing was kept before.
        Remember(terms.RunId, last, effects);
        return null;
    }

    /// <summary>
    /// Notes what the release of this update costs the site, before it leaves; once for an attempt, and again where another session may mean another aggregator.
    /// What is hidden from the aggregator is noted when this site lets the sum be opened.
    /// </summary>
    private bool IsPaidFor()
    {
        if (_task!.Masked is null && _paidFor != _task.Key && Memory is { } memory && SitePolicy.CostOf(_task) is > 0 and var cost)
        {
            _paidFor = _task.Key;
            return memory.Spend(cost) || Policy?.TotalEpsilonMax is null;
        }

        return true;
    }

    private void Remember(string? run, ClientMessage.RoundCommitted? committed, List<ClientEffect> effects)
    {
        if (run is not null && committed is not null && Memory?.Commit(run, committed) is { } flaw)
        {
            effects.Add(new ClientEffect.Report($"policy, rule chain: the aggregator of run {run} has told two stories, and no further task of it is taken. {flaw}."));
        }
    }

    /// <summary>What leaves beside the update is what both this site's policy and the run's promises name.</summary>
    private LocalUpdate.Ready Released(LocalUpdate.Ready update)
    {
        UpdateNote note = Metrics.Within(_task!.MayBeTold).Release(update.Note, Secrets);
        if (_task.MayMaskMetrics)
        {
            note = note with
            {
                Metrics = Metrics.Release(update.Note.Metrics, Secrets),
                HasMetricProblem = update.Note.HasMetricProblem && Metrics.Allows(SiteMetrics.NamedMetrics),
            };
        }

        return update with { Note = note };
    }

    private ReceiptSeal? Seal() => !_task!.IsKept && _task.Terms is { Receipts: not ReceiptDemand.Off } terms && Trust is { } trust && Secrets is { } secrets
        ? ReceiptSeal.Sign(terms.RunId, _task.Key, _client, _task.Model, Outgoing.Note, secrets, trust)
        : null;

    /// <summary>A receipt says that its round is committed, and by which record, also where no other word of that came.</summary>
    private void Keep(CountersignedReceipt receipt, List<ClientEffect> effects)
    {
        if (receipt.Signed.Receipt.Client != _client || !receipt.IsIncluded)
        {
            effects.Add(new ClientEffect.Report(
                $"a receipt for {receipt.Signed.Receipt.Client} in round {receipt.Round} is not kept: it is another site's, or is not among those of its round"));
            return;
        }

        effects.Add(new ClientEffect.KeepReceipt(receipt));
        Remember(receipt.Signed.Receipt.RunId, new ClientMessage.RoundCommitted(receipt.Round, null, receipt.Record), effects);
    }

    // What is tried again, how often, and when it is given up.

    private void RetryLater(string reason, List<ClientEffect> effects)
    {
        if (_retries >= _options.RetriesMax)
        {
            Decline($"given up after {_options.RetriesMax + 1} tries: {reason}", isOfTraining: false, effects);
            return;
        }

        effects.Add(new ClientEffect.SetTimer(ClientTimer.Retry, RetryDelay()));
        _retries++;
    }

    private void Retry(List<ClientEffect> effects)
    {
        switch (Phase)
        {
            case ClientPhase.Fetching: Fetch(effects); break;
            case ClientPhase.Uploading: Upload(effects); break;
            // What is kept here is answered when enough others are done too, however long that takes.
            case ClientPhase.Offering when ++_retries > _options.RetriesMax && !_task!.IsKept: GiveUp(null, "the aggregator did not answer", effects); break;
            case ClientPhase.Offering: SendOffer(effects); break;
        }
    }

    private TimeSpan RetryDelay()
    {
        TimeSpan delay = _options.RetryDelay * (1L << Math.Min(_retries, 20));
        return delay < _options.RetryDelayMax ? delay : _options.RetryDelayMax;
    }

    private void Decline(string reason, bool isOfTraining, List<ClientEffect> effects)
    {
        _declined = new Declined(_task!, reason, isOfTraining);
        effects.Add(new ClientEffect.Send(new AggregatorMessage.TaskDeclined(_task!.Key, reason)));
        GiveUp(null, reason, effects);
    }
}

public enum ClientPhase
{
    Idle,

    /// <summary>The global model is on its way.</summary>
    Fetching,
    Training,

    /// <summary>The update is trained; the neighbours' shares, without which it cannot be masked, are awaited.</summary>
    AwaitingShares,
    Masking,
    Uploading,

    /// <summary>The body has been handed over; the aggregator's answer is awaited.</summary>
    Offering,

    /// <summary>A newer incarnation took over, or the host asked to stop.</summary>
    Stopped,
}

public sealed record ClientOptions
{
    /// <summary>Time between greetings; zero sends only the first one.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The first wait before a step is tried again; doubled with each try, at most <see cref="RetryDelayMax"/>.</summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(2);

    public TimeSpan RetryDelayMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How often one step is tried again before the task is given up.</summary>
    public int RetriesMax { get; init; } = 50;
}

internal static class LinkSpeed
{
    /// <summary>Shorter transfers tell how long a request takes, and nothing of the link.</summary>
    public const long BytesMin = 1 << 16;

    /// <summary>Bytes a second; null where the transfer was too short to tell.</summary>
    public static double? Of(long bytes, TimeSpan took) =>
        bytes >= BytesMin && took > TimeSpan.Zero ? bytes / took.TotalSeconds : null;
}
