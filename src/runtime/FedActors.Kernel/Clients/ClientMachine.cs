namespace FedActors.Core.Clients;

/// <summary>
/// The state machine for one site's part in a run: join, accept a task, fetch the model, train, upload, and offer the update
/// until the aggregator answers. A newer task replaces an older one. A finished update is kept until its round is committed, so
/// no round is trained twice, even after the node or the aggregator crashes. The machine has no side effects: it returns
/// effects for its host to perform.
/// </summary>
internal sealed class ClientMachine(ClientId client, long examples, ClientOptions options, Capabilities? capabilities = null)
{
    private readonly SelfDescription _self = new(capabilities);
    private readonly LateOffers _late = new();
    private List<ClientEffect> _effects = [];
    private long _examples = examples;
    private RegionSize? _region;

    // Session state.
    private TimeSpan _heartbeat = options.HeartbeatInterval;
    private string? _run;
    private bool _hasSeenTask;

    // The current task, its upload and its failure counts.
    private ClientMessage.TrainTask? _task;
    private LocalUpdate.Ready? _body;
    private ReceiptSeal? _seal;
    private bool _isTrainingTimeOver;
    private int _retries;
    private int _bodiesMissing;

    // The most recently trained update, and an older update that is being offered to the aggregator again.
    private FinishedUpdate? _finished;
    private FinishedUpdate? _reoffered;

    // The last declined task, kept so that the refusal can be resent.
    private (ClientMessage.TrainTask Task, string Reason, bool IsOfTraining)? _declined;

    // The round in which to train again after no training has fitted the node's memory; null if training fits. Earlier tasks are
    // declined at once, so that their rounds do not wait.
    private int? _memoryRetry;

    // What a repeated refusal of the declined task says beside its reason.
    private (bool LacksExamples, int Excess) _declinedFor;

    /// <summary>
    /// Whether this client represents a region. A region joins the run only after <see cref="ClientInput.Resized"/>.
    /// </summary>
    public bool IsRegion { get; init; }

    /// <summary>The source of randomness for receipts; null if this client signs none.</summary>
    internal ISecretRandomness? Secrets { get; init; }

    /// <summary>The identity that signs masking keys and receipts; null if this client signs neither.</summary>
    internal ISiteTrust? Trust { get; init; }

    internal ISumClient Sum { get; init; } = PlainSumClient.Instance;

    internal ISiteRules Rules { get; init; } = NoSiteRules.Instance;

    public ClientId Client => client;

    public ClientPhase Phase { get; private set; }

    public TaskKey? Task => _task?.Key;

    /// <summary>
    /// The key of the task that started the current download, training or upload. This is either the current task or an earlier
    /// task that requested the same training.
    /// </summary>
    public TaskKey Work { get; private set; }

    /// <summary>
    /// The number of late updates that were discarded to make room for newer ones before their outcome was known.
    /// </summary>
    public int LentGivenUp => _late.Dropped;

    /// <summary>
    /// Whether this client is working on the given task, or is keeping the task's update until the outcome is known.
    /// </summary>
    public bool Keeps(TaskKey key) => Task == key || _late.Contains(key);

    /// <summary>Processes one input and appends the resulting effects to <paramref name="effects"/>.</summary>
    public void Step(ClientInput input, List<ClientEffect> effects)
    {
        if (Phase == ClientPhase.Stopped)
        {
            return;
        }

        _effects = effects;
        switch (input)
        {
            case ClientInput.Start start: OnStart(start.Finished); break;
            case ClientInput.Connected connected: OnConnected(connected); break;
            case ClientInput.Resized resized: OnResized(resized); break;
            case ClientInput.FromAggregator received: OnMessage(received); break;
            case ClientInput.Fetched fetched when IsAt(fetched.Key, ClientPhase.Fetching): OnFetched(fetched); break;
            case ClientInput.FetchFailed { IsGone: true } gone when IsAt(gone.Key, ClientPhase.Fetching):
                Decline(gone.Reason);
                break;
            case ClientInput.FetchFailed failed when IsAt(failed.Key, ClientPhase.Fetching): RetryLater(failed.Reason); break;
            case ClientInput.Trained trained when IsAt(trained.Key, ClientPhase.Training): OnTrained(trained.Update); break;
            case ClientInput.TrainingFailed failed when IsAt(failed.Key, ClientPhase.Training): OnTrainingFailed(failed); break;
            case ClientInput.Uploaded uploaded when IsAt(uploaded.Key, ClientPhase.Uploading): OnUploaded(uploaded); break;
            case ClientInput.UploadFailed failed when IsAt(failed.Key, ClientPhase.Uploading): RetryLater(failed.Reason); break;
            case ClientInput.TimerDue { Timer: ClientTimer.Heartbeat }: Greet(isFirst: false); break;
            case ClientInput.TimerDue { Timer: ClientTimer.TrainingEnd }: EndTraining(); break;
            case ClientInput.TimerDue { Timer: ClientTimer.Retry }: Retry(); break;
            case ClientInput.Stored { Trouble: { } error }: Report($"the finished update could not be saved: {error}"); break;
            case ClientInput.ReceiptKept { Trouble: { } error }: Report($"a receipt could not be saved: {error}"); break;
            case ClientInput.Leave: Leave(); break;
            default: Sum.Step(this, input); break;
        }

        if (TakeUpLateOffer())
        {
            // Send a heartbeat first. The heartbeat identifies the current task, so the aggregator knows to expect the task's
            // update.
            Greet(isFirst: false);
            Upload(_body!);
        }
    }

    private void OnMessage(ClientInput.FromAggregator received)
    {
        switch (received.Message)
        {
            case ClientMessage.TrainTask task: OnTask(task); break;
            case ClientMessage.Answer answer: OnAnswer(answer); break;
            case ClientMessage.Cancel cancel when Task == cancel.Key:
                EndTask(null, "the round closed without this update");
                break;
            case ClientMessage.RoundCommitted committed: OnCommitted(committed); break;
            case ClientMessage.Receipted receipted: OnReceipt(receipted.Receipt); break;
            case ClientMessage.RunEnded ended: OnRunEnded(ended.Reason); break;
            case ClientMessage.Superseded:
                Stop("a newer process of this site has joined with the same kit");
                break;
            default: Sum.Step(this, received); break;
        }
    }

    // 1. Join the run.

    private void OnStart(FinishedUpdate? finished)
    {
        _finished ??= finished;
        Greet(isFirst: true);
    }

    /// <summary>
    /// Sends a heartbeat and repeats the current step immediately, because the step's messages may have been lost with the old
    /// session.
    /// </summary>
    private void OnConnected(ClientInput.Connected connected)
    {
        if (connected.Run is not null && _run is not null && connected.Run != _run)
        {
            // Round numbers repeat across runs, so an update for the old run could be mistaken for one of the new run.
            OnRunEnded($"the aggregator has switched to run {connected.Run}");
        }

        (_run, _heartbeat) = (connected.Run ?? _run, connected.Heartbeat ?? _heartbeat);
        (_retries, _bodiesMissing, _hasSeenTask) = (0, 0, false);

        // A task that was declined because a transfer failed may succeed in the new session.
        _declined = _declined is { IsOfTraining: true } ? _declined : null;
        Rules.Reset();
        _late.OnConnected();
        TakeUpLateOffer();
        Greet(isFirst: true);
        if (Phase is ClientPhase.Fetching or ClientPhase.Uploading)
        {
            Emit(new ClientEffect.CancelTimer(ClientTimer.Retry));
            Emit(new ClientEffect.CancelWork(Work));
        }

        RepeatStep();
    }

    private void OnResized(ClientInput.Resized resized)
    {
        bool isFirst = _region is null;
        (_examples, _region) = (resized.Examples, resized.Size);
        Greet(isFirst);
    }

    private void Greet(bool isFirst)
    {
        if (IsRegion && _region is null)
        {
            return;
        }

        Send(new AggregatorMessage.Hello(Rules.Announce(_examples), Task, _self.Tell(isFirst))
        {
            Region = _region,
            IsTransferring = Phase is ClientPhase.Fetching or ClientPhase.Uploading,
        });
        if (_heartbeat > TimeSpan.Zero)
        {
            Emit(new ClientEffect.SetTimer(ClientTimer.Heartbeat, _heartbeat));
        }
    }

    // 2. Accept a task.

    /// <summary>
    /// Handles an incoming task. A duplicate is acknowledged again, an older task is ignored, and a newer task replaces the
    /// current one. A new aggregator restarts attempt numbers at 1, so the first task of a session is never treated as old.
    /// </summary>
    private void OnTask(ClientMessage.TrainTask task)
    {
        bool isFirstOfSession = !_hasSeenTask;
        _hasSeenTask = true;
        if (!isFirstOfSession && Task is { } current
            && (task.Key.Round, task.Key.Attempt).CompareTo((current.Round, current.Attempt)) < 0)
        {
            return;
        }

        if (_declined is var (declined, reason, _) && declined.Key == task.Key && declined.Terms == task.Terms
            && declined.AsksTheSameAs(task))
        {
            SendRefusal(task, reason);
        }
        else if ((Sum.Validate(task) ?? Rules.Admit(task, _effects) ?? ValidateMemory(task)) is { } refusal)
        {
            EndTask(null, $"replaced by {task.Key}");
            _task = task;
            Decline(refusal);
        }
        else if (Phase == ClientPhase.Training && Task == task.Key && !_task!.AsksTheSameAs(task))
        {
            // A new aggregator has requested different work under the same key. The output of the current training could be
            // mistaken for the result of the new task.
            Decline("the site is still training on a different task with the same round, attempt and slot");
        }
        else
        {
            Accept(task, Sum.IsNewAttempt(task, isFirstOfSession));
        }
    }

    private string? ValidateMemory(ClientMessage.TrainTask task) =>
        task.Key.Round.Value < _memoryRetry && task.Local.Trains ? NodeFailure.TrainingMemory.Describe() : null;

    private void SendRefusal(ClientMessage.TrainTask task, string reason) =>
        Send(Sum.Decline(task, reason) with
        {
            LacksMemory = _memoryRetry is not null, LacksExamples = _declinedFor.LacksExamples, Excess = _declinedFor.Excess,
        });

    private void Accept(ClientMessage.TrainTask task, bool isNewAttempt)
    {
        // An equivalent task can reuse a download or training that is in progress. An uploaded body is valid only for the
        // attempt that requested it.
        bool continues = _task?.AsksTheSameAs(task) == true
            && (Phase is ClientPhase.Fetching or ClientPhase.Training || (Task == task.Key && !isNewAttempt));
        if (!continues && _task is { } replaced)
        {
            if (Phase is ClientPhase.Uploading or ClientPhase.Offering && (_reoffered ?? _finished) is { } sent
                && !sent.Answers(task))
            {
                // The replaced task's update is in transit and may still be counted.
                _late.Keep(replaced, sent, isCounted: false, _effects);
            }

            bool isHandedIn = replaced.IsKept && replaced.AsksTheSameAs(task);
            EndTask(null, isHandedIn ? $"the update is carried over to {task.Key}" : $"replaced by {task.Key}");
        }

        _task = task;
        Send(new AggregatorMessage.TaskAccepted(task.Key));
        Sum.Accept(this, task, isNewAttempt);
        if (task.TrainFor is { } trainFor)
        {
            Emit(new ClientEffect.SetTimer(ClientTimer.TrainingEnd, trainFor));
        }

        if (continues)
        {
            return;
        }

        (_retries, _bodiesMissing, _isTrainingTimeOver) = (0, 0, false);
        if (_finished?.Answers(task) == true)
        {
            SendUpdate();
        }
        else
        {
            DropFinished();
            Fetch();
        }
    }

    // 3. Fetch the model and train.

    private void Fetch()
    {
        Enter(ClientPhase.Fetching);
        Emit(new ClientEffect.Fetch(Work, _task!.TrainedFrom));
    }

    private void OnFetched(ClientInput.Fetched fetched)
    {
        if (fetched.Digest != _task!.TrainedFrom)
        {
            // This download was started for an earlier aggregator's task with the same key. The correct model is still being
            // fetched.
            return;
        }

        _self.Downloaded(fetched.BytesPerSecond);
        _retries = 0;
        Enter(ClientPhase.Training);
        RegionTask? forRegion = IsRegion ? RegionTask.Of(_task) : null;
        var training = new TrainingTask(_task.RunSeed, _task.TrainedFor, client, _task.Local)
        {
            Region = forRegion,
            StepsExpected = _task.StepsExpected,
            AllowsLaterLayers = _task.AllowsLaterLayers,
        };
        Emit(new ClientEffect.Train(Work, fetched.Model, training, _task.LastCounted) { Asked = _task });
        if (_isTrainingTimeOver)
        {
            EndTraining();
        }
    }

    /// <summary>
    /// Stops training when its time limit expires, because a partial result delivered on time is more useful than a complete
    /// result delivered late.
    /// </summary>
    private void EndTraining()
    {
        _isTrainingTimeOver = true;
        if (Phase == ClientPhase.Training)
        {
            Emit(new ClientEffect.FinishTraining(Work));
        }
    }

    private void OnTrainingFailed(ClientInput.TrainingFailed failed)
    {
        if (failed.Failure == NodeFailure.TrainingMemory)
        {
            _memoryRetry = MemoryRetry.FindRound(_task!.Key.Round);
        }

        Decline(failed.Reason, isOfTraining: true, lacksExamples: failed.Failure == NodeFailure.NoExamples);
    }

    private void OnTrained(LocalUpdate.Ready update)
    {
        _memoryRetry = _task!.Local.Trains ? null : _memoryRetry;
        _finished = FinishedUpdate.For(_task!, update with { Note = Rules.Disclose(_task!, update.Note) });
        Emit(new ClientEffect.KeepFinished(_finished));
        SendUpdate();
    }

    // 4. Upload the update, and resend the offer until the aggregator answers.

    /// <summary>
    /// Passes the update to the protocol that sums the updates. If the task defers the upload, this method only reports that
    /// the update is ready.
    /// </summary>
    internal void SendUpdate()
    {
        if (_task!.IsKept)
        {
            Offer();
        }
        else
        {
            Sum.Send(this, _task, _finished!.Update);
        }
    }

    /// <summary>Uploads the body that the sum protocol has prepared. For a plain sum, the body is the update itself.</summary>
    internal void Upload(LocalUpdate.Ready body, bool offersEarly = false)
    {
        if (Rules.Release(_task!) is { } refusal)
        {
            Decline(refusal);
            return;
        }

        _body = body;
        _seal = offersEarly ? Seal() : null;
        Enter(ClientPhase.Uploading);
        Emit(new ClientEffect.Upload(Work, body) { Offer = offersEarly ? new(Work, body.Note with { Seal = _seal }) : null });
    }

    private void OnUploaded(ClientInput.Uploaded uploaded)
    {
        _self.Uploaded(uploaded.BytesPerSecond);
        Offer();
    }

    private void Offer()
    {
        (Phase, _retries, _seal) = (ClientPhase.Offering, 0, _seal ?? Seal());
        SendOffer();
    }

    private ReceiptSeal? Seal() =>
        _task is { IsKept: false, Terms.Receipts: not ReceiptDemand.Off } && Trust is not null && Secrets is not null
            ? ReceiptSeal.Sign(_task.Terms.RunId, _task.Key, client, _task.Model, _body!.Note, Secrets, Trust) : null;

    private void SendOffer()
    {
        // The digest of a deferred update is withheld, because it could be used to confirm guesses about the update's contents.
        UpdateNote note = _task!.IsKept || _body is null
            ? new UpdateNote(default, _finished!.Update.Note.Examples, _finished.Update.Note.Steps, null, null, null)
            : _body.Note with { Seal = _seal };
        Send(new AggregatorMessage.UpdateReady(_task.Key, note));
        Emit(new ClientEffect.SetTimer(ClientTimer.Retry, RetryDelay()));
    }

    private void OnAnswer(ClientMessage.Answer answer)
    {
        _late.OnAnswer(answer);
        if (Task != answer.Key)
        {
            return;
        }

        switch (answer.Outcome)
        {
            case UpdateAnswer.BodyMissing: OnBodyMissing(); return;
            case UpdateAnswer.CountedLate when (_reoffered ?? _finished) is { } sent:
                _late.Keep(_task!, sent, isCounted: true, _effects);
                break;
            // The same update would be refused again, so discard it and retrain for the next task of this round.
            case UpdateAnswer.RefusedInvalid when _reoffered is null: DropFinished(); break;
        }

        EndTask(answer.Outcome, answer.Detail ?? answer.Outcome switch
        {
            UpdateAnswer.RefusedLate => "its round had closed",
            UpdateAnswer.RefusedSecond => "another update for the same task was already counted",
            UpdateAnswer.RefusedUnknownTask => "the aggregator no longer expects this update",
            UpdateAnswer.RefusedInvalid => "no reason was given",
            _ => "",
        });
    }

    private void OnBodyMissing()
    {
        if (Phase != ClientPhase.Offering || _body is null)
        {
            return;
        }

        if (++_bodiesMissing > options.RetriesMax)
        {
            Decline($"gave up: the aggregator reported the update body missing {_bodiesMissing} times");
            return;
        }

        // Do not offer the update again until the new upload has finished.
        Emit(new ClientEffect.CancelTimer(ClientTimer.Retry));
        Upload(_body);
    }

    /// <summary>
    /// If the client is idle, offers a late update to the aggregator again. Returns true if an offer was started.
    /// </summary>
    private bool TakeUpLateOffer()
    {
        if (Phase != ClientPhase.Idle || _task is not null || _late.TakeUncounted() is not { } offer)
        {
            return false;
        }

        (_task, _reoffered, _body) = (offer.Task, offer.Finished, offer.Finished.Update);
        (_retries, _bodiesMissing) = (0, 0);
        Enter(ClientPhase.Uploading);
        return true;
    }

    // 5. End the task, and handle round commits and the end of the run.

    internal void Decline(string reason, bool isOfTraining = false, bool lacksExamples = false, int excess = 0)
    {
        (_declined, _declinedFor) = ((_task!, reason, isOfTraining), (lacksExamples, excess));
        SendRefusal(_task!, reason);
        EndTask(null, reason);
    }

    /// <summary>
    /// Ends the current task, with or without an answer. A finished update is kept until its round is committed.
    /// </summary>
    private void EndTask(UpdateAnswer? answer, string detail)
    {
        if (_task is not { } task)
        {
            return;
        }

        if (Phase.HasWork())
        {
            Emit(new ClientEffect.CancelWork(Work));
        }

        Emit(new ClientEffect.CancelTimer(ClientTimer.Retry));
        if (task.TrainFor is not null)
        {
            Emit(new ClientEffect.CancelTimer(ClientTimer.TrainingEnd));
        }

        // A round may still fail after an update is counted. If tasks include the last round in which the site was counted, the
        // next task confirms the site's provisional state, so it is not confirmed here. A region confirms its state
        // immediately, because it can undo the confirmation and receives no task after its last round.
        bool settles = answer is UpdateAnswer.Counted or UpdateAnswer.CountedLate && (IsRegion || task.LastCounted is null);
        Emit(new ClientEffect.TaskEnded(task.Key, answer, detail, settles));
        (_task, _body, _reoffered, Phase) = (null, null, null, ClientPhase.Idle);
    }

    private void OnCommitted(ClientMessage.RoundCommitted committed)
    {
        Rules.Remember(null, committed, _effects);
        _late.OnCommitted(committed.Round);
        if (_task is null)
        {
            Sum.Forget(committed.Round);
            if (_finished?.Round.Value <= committed.Round.Value)
            {
                DropFinished();
            }
        }
    }

    /// <summary>Saves a receipt. A receipt also proves that its round is committed, and identifies the round's record.</summary>
    private void OnReceipt(CountersignedReceipt receipt)
    {
        UpdateReceipt signed = receipt.Signed.Receipt;
        if (signed.Client != client || !receipt.IsIncluded)
        {
            Report($"discarded a receipt for {signed.Client} in round {receipt.Round}: the receipt belongs to another site or "
                + "its inclusion proof is invalid");
            return;
        }

        Emit(new ClientEffect.KeepReceipt(receipt));
        Rules.Remember(signed.RunId, new ClientMessage.RoundCommitted(receipt.Round, null, receipt.Record), _effects);
    }

    internal void DropFinished()
    {
        if (_finished is not null)
        {
            _finished = null;
            Emit(new ClientEffect.DropFinished());
        }
    }

    private void OnRunEnded(string reason)
    {
        Rules.Reset();
        _late.Clear();
        _memoryRetry = null;
        EndTask(null, $"the run has ended: {reason}");
        DropFinished();
        Sum.Forget(null);
    }

    private void Leave()
    {
        Send(new AggregatorMessage.Goodbye());
        Stop("left");
    }

    /// <summary>Stops the client. A finished update stays on disk, and the node offers it after a restart.</summary>
    private void Stop(string reason)
    {
        EndTask(null, reason);
        Phase = ClientPhase.Stopped;
        Emit(new ClientEffect.CancelTimer(ClientTimer.Heartbeat));
        Emit(new ClientEffect.Stop(reason));
    }

    // Retry handling.

    private void RetryLater(string reason)
    {
        if (_retries >= options.RetriesMax)
        {
            Decline($"gave up after {options.RetriesMax + 1} tries: {reason}");
            return;
        }

        Emit(new ClientEffect.SetTimer(ClientTimer.Retry, RetryDelay()));
        _retries++;
    }

    private void Retry()
    {
        // There is no retry limit for a deferred update, because the aggregator answers only when enough other sites have
        // finished.
        if (Phase == ClientPhase.Offering && ++_retries > options.RetriesMax && !_task!.IsKept)
        {
            EndTask(null, "the aggregator did not answer");
        }

        RepeatStep();
    }

    private void RepeatStep()
    {
        switch (Phase)
        {
            case ClientPhase.Fetching: Fetch(); break;
            case ClientPhase.Uploading: Upload(_body!); break;
            case ClientPhase.Offering: SendOffer(); break;
        }
    }

    private TimeSpan RetryDelay()
    {
        TimeSpan delay = options.RetryDelay * (1L << Math.Min(_retries, 20));
        return delay < options.RetryDelayMax ? delay : options.RetryDelayMax;
    }

    // Helpers for changing phase and emitting effects.

    /// <summary>Enters the given phase of the current task.</summary>
    internal void Enter(ClientPhase phase) => (Phase, Work) = (phase, _task!.Key);

    /// <summary>Whether a result belongs to the current step. The result of a cancelled step may still arrive.</summary>
    internal bool IsAt(TaskKey key, ClientPhase phase) => Phase == phase && Work == key;

    internal void Emit(ClientEffect effect) => _effects.Add(effect);

    internal void Send(AggregatorMessage message) => Emit(new ClientEffect.Send(message));

    private void Report(string message) => Emit(new ClientEffect.Report(message));
}
