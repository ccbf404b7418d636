namespace FedActors.Core.Execution;

/// <summary>
/// Passes inputs to one site's <see cref="ClientMachine"/> and performs the resulting effects in order. The executor is hosted
/// by an actor or the simulator.
/// </summary>
/// <param name="machine">The state machine that makes all decisions.</param>
/// <param name="port">The connection to the aggregator.</param>
/// <param name="observe">
/// An optional callback, invoked when training starts, a task ends, a message is logged or the client stops.
/// </param>
/// <param name="keepReceipt">
/// Called synchronously with each receipt. Returns an action that writes the receipt, which is then run on the work pool. Null
/// if receipts are not saved.
/// </param>
/// <param name="finished">Persists the finished update across restarts; null to keep it only in memory.</param>
internal sealed class ClientExecutor(
    ClientMachine machine,
    IClientPort port,
    ITrainingService training,
    Action<ClientEffect>? observe = null,
    IFinishedUpdates? finished = null,
    Func<CountersignedReceipt, Action>? keepReceipt = null)
{
    private static readonly ClientInput HeartbeatDue = new ClientInput.TimerDue(ClientTimer.Heartbeat);
    private static readonly ClientInput RetryDue = new ClientInput.TimerDue(ClientTimer.Retry);
    private static readonly ClientInput TrainingEndDue = new ClientInput.TimerDue(ClientTimer.TrainingEnd);

    private readonly List<ClientEffect> _effects = [];
    private ClientEffect? _toStore;
    private bool _isStoring;

    /// <summary>Sees each input before the state machine does.</summary>
    internal Action<ClientInput>? Watch { get; init; }

    /// <summary>Sees each input, and the effects that are about to be performed.</summary>
    internal Action<ClientInput, IReadOnlyList<ClientEffect>>? Stepped { get; init; }

    private IStreamingPort? Streaming => port is IStreamingPort { Streams: true } streaming ? streaming : null;

    /// <summary>Processes one input.</summary>
    public void Take(ClientInput message, IExecutorHost<ClientInput> host)
    {
        Watch?.Invoke(message);
        _isStoring &= message is not ClientInput.Stored;
        _effects.Clear();
        machine.Step(message, _effects);
        Stepped?.Invoke(message, _effects);
        foreach (ClientEffect effect in _effects)
        {
            Perform(effect, host);
        }

        // Deleting a large file stalls the disk, on which the site records the task that follows a commit.
        if (message is not ClientInput.FromAggregator { Message: ClientMessage.RoundCommitted or ClientMessage.Receipted })
        {
            StartStoring(host);
        }
    }

    /// <summary>
    /// Recovers from an exception during input processing. The state machine survives the failure but its timers do not, so the
    /// client sends a heartbeat and repeats its current step.
    /// </summary>
    public void GoOnAfter(Exception cause, IExecutorHost<ClientInput> host)
    {
        if (machine is { Phase: ClientPhase.Training })
        {
            // Report the training as failed, because it may never have started.
            Take(new ClientInput.TrainingFailed(machine.Work, $"the node failed: {cause.Message}"), host);
        }

        Take(new ClientInput.Connected(), host);
    }

    private void Perform(ClientEffect effect, IExecutorHost<ClientInput> host)
    {
        switch (effect)
        {
            case ClientEffect.Send send: port.Send(send.Message); break;
            case ClientEffect.Fetch fetch: port.Fetch(fetch.Key, fetch.Model, host.Self); break;
            case ClientEffect.Train train:
                if (train.LastCounted is { Value: > 0 } counted)
                {
                    training.Settle(machine.Client, counted);
                }

                observe?.Invoke(effect);
                training.Start(train.Key, train.Task, train.Model, host.Self);
                break;
            case ClientEffect.FinishTraining finish: training.Finish(finish.Key); break;
            case ClientEffect.Mask mask:
                if (mask.Order.Growing is { } growing)
                {
                    Streaming?.BeginUpload(mask.Key, growing, host.Self);
                }

                Mask(mask, host);
                break;
            case ClientEffect.AnswerStage answer: Answer(answer.Order, host); break;
            case ClientEffect.Upload upload:
                port.Upload(upload.Key, upload.Update, host.Self);
                if (upload.Offer is { } offer)
                {
                    Streaming?.OfferEarly(offer);
                }

                break;
            case ClientEffect.KeepFinished or ClientEffect.DropFinished:
                // A save or delete request supersedes any earlier one that is still pending, so only the last is performed.
                _toStore = effect;
                break;
            case ClientEffect.KeepReceipt keep: KeepReceipt(keep.Receipt, host); break;
            case ClientEffect.CancelWork cancel:
                training.Cancel(cancel.Key);
                port.Cancel(cancel.Key);
                break;
            case ClientEffect.SetTimer timer:
                host.StartTimer((int)timer.Timer, timer.Due, Due(timer.Timer));
                break;
            case ClientEffect.CancelTimer timer: host.CancelTimer((int)timer.Timer); break;
            case ClientEffect.TaskEnded ended:
                if (ended.Settles)
                {
                    training.Settle(machine.Client, ended.Key.Round);
                }

                observe?.Invoke(effect);
                break;
            case ClientEffect.Report: observe?.Invoke(effect); break;
            case ClientEffect.Stop:
                observe?.Invoke(effect);
                host.Stop();
                break;
            default: throw new Core.InvariantBrokenException($"A client cannot perform {effect.GetType().Name}.");
        }
    }

    private static void Mask(ClientEffect.Mask mask, IExecutorHost<ClientInput> host) => host.RunWork(
        () => (Update: mask.Order.Run(out string? refusal), Refusal: refusal),
        outcome => outcome is { Status: WorkStatus.Completed, Result.Update: { } update }
            ? new ClientInput.Masked(mask.Key, update) { Order = mask.Order }
            : new ClientInput.MaskingFailed(
                mask.Key,
                outcome.Status == WorkStatus.Completed ? outcome.Result.Refusal ?? "refused"
                    : outcome.Error?.Message ?? "cancelled",
                IsSpoilt: outcome.Error is ArgumentException)
            {
                Order = mask.Order, Failure = NodeFailures.FindShortage(outcome.Error),
                Excess = outcome.Error?.Data[typeof(ValueLimit)] as int? ?? 0,
            });

    private static void Answer(StageOrder order, IExecutorHost<ClientInput> host) => host.RunWork(
        () => (Reply: order.Run(out string? refusal), Refusal: refusal),
        outcome => outcome.Status == WorkStatus.Completed
            ? new ClientInput.Answered(order, outcome.Result.Reply, outcome.Result.Refusal)
            : new ClientInput.Answered(order, null, outcome.Error?.Message ?? "cancelled"));

    private void KeepReceipt(CountersignedReceipt receipt, IExecutorHost<ClientInput> host)
    {
        if (keepReceipt is { } keep)
        {
            Action write = keep(receipt);
            host.RunWork(
                () =>
                {
                    write();
                    return true;
                },
                outcome => new ClientInput.ReceiptKept(ErrorOf(outcome)));
        }
    }

    private static ClientInput Due(ClientTimer timer) =>
        timer switch { ClientTimer.Heartbeat => HeartbeatDue, ClientTimer.Retry => RetryDue, _ => TrainingEndDue };

    /// <summary>
    /// Starts the pending write on the work pool, unless another write is in progress. A large update is slow to write and must
    /// not delay heartbeats.
    /// </summary>
    private void StartStoring(IExecutorHost<ClientInput> host)
    {
        if (finished is { } store && !_isStoring && _toStore is { } effect)
        {
            _isStoring = true;
            _toStore = null;
            host.RunWork(() => Store(store, effect), outcome => new ClientInput.Stored(ErrorOf(outcome)));
        }
    }

    private static string? ErrorOf(WorkOutcome<bool> outcome) =>
        outcome.Status == WorkStatus.Completed ? null : outcome.Error?.Message ?? "the work pool did not run the write";

    private static bool Store(IFinishedUpdates store, ClientEffect effect)
    {
        if (effect is ClientEffect.KeepFinished keep)
        {
            store.Save(keep.Finished);
        }
        else
        {
            store.Drop();
        }

        return true;
    }
}
