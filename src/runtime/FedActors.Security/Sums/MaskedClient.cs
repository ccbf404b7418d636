namespace FedActors.Security.Sums;

/// <summary>
/// The client side of secure aggregation. It exchanges keys and shares while training, then sends a masked or encrypted update.
/// Once the update is counted, the client sends its signature and reveals shares. Updates for unmasked tasks are sent
/// unchanged.
/// </summary>
internal sealed class MaskedClient(ISecretRandomness secrets, ISiteTrust trust, IRevealLimit limit) : ISumClient
{
    private MaskedPart? _part;

    // The protocol reply that is currently being computed on the work pool.
    private StageOrder? _pending;
    private PaillierKey? _sumKey;
    private MaskingOrder? _masking;

    public string? Validate(ClientMessage.TrainTask task)
    {
        if (task is not { Query: null, Masked: { Setting: var setting } masked })
        {
            return PlainSumClient.Instance.Validate(task);
        }

        return setting.Validate() is { } error ? error.Message
            : setting.Round != task.Key.Round || setting.Attempt != task.Key.Attempt || setting.Model != task.Model
                || task.Key.Slot >= setting.CohortMax ? "secure aggregation: the settings belong to another task"
            : setting.Layout is not null && (masked.NoiseDeviation is not null || task.Region is not null)
                ? "secure aggregation: a ring with parts supports neither privacy noise nor regions"
            : setting.Layout is null && !(task.Local.ClipNorm <= setting.Encoding.ValueMax)
                ? "secure aggregation: updates are not clipped to the range of values that a masked sum can represent"
            : limit.Validate(task) is { } spent ? spent
            : masked.CountDeviation is not null != setting.CountsClip || (setting.CountsClip && !task.Local.TellWithinClip)
                ? "secure aggregation: the task's settings disagree on whether to count the updates that are within the clip "
                    + "bound"
            : ValidateNoise(masked.NoiseDeviation) ?? ValidateNoise(masked.CountDeviation);
    }

    /// <summary>
    /// Whether the task begins a new attempt. A new aggregator restarts attempt numbers at 1 and may resend an identical task,
    /// but it cannot use the earlier shares.
    /// </summary>
    public bool IsNewAttempt(ClientMessage.TrainTask task, bool isFirstOfSession) => task.Masked is { } masked
        && (_part?.Key != task.Key || _part.Task.Masked != masked || (isFirstOfSession && _part.SentIn(SecAggStage.Sharing) is not null));

    /// <summary>A site that is at its limit offers the sums that it would unmask again.</summary>
    public AggregatorMessage.TaskDeclined Decline(ClientMessage.TrainTask task, string reason)
    {
        if (task is not { Query: null, Masked.Setting: var setting } || limit.Validate(task) is null)
        {
            return new(task.Key, reason);
        }

        byte[] sums = [.. limit.FindOpened(setting).TakeLast(RevealLimit.Max).SelectMany(sum => sum.ToBytes())];
        return new(task.Key, reason) { IsSpent = true, OpenedSums = sums.Length == 0 ? null : sums };
    }

    /// <summary>Keys are generated when the task first arrives, and resent whenever the task is repeated.</summary>
    public void Accept(ClientMachine client, ClientMessage.TrainTask task, bool isNewAttempt)
    {
        if (task.Masked is null || isNewAttempt)
        {
            Forget(null);
        }

        if (task.Masked is not null)
        {
            Answer(client, _part ??= new MaskedPart(task, secrets, trust, SumKey), ask: null);
        }
    }

    /// <summary>Masks the update as soon as the neighbours' shares have arrived.</summary>
    public void Send(ClientMachine client, ClientMessage.TrainTask task, LocalUpdate.Ready update)
    {
        if (task.Masked is null)
        {
            client.Upload(update);
        }
        else if (_part?.Inbox is not { } inbox)
        {
            client.Enter(ClientPhase.AwaitingShares);
        }
        else
        {
            long weight = task.Deferred?.Weight ?? update.Note.Examples;
            client.Enter(ClientPhase.Masking);
            var order = new UpdateMasking(update, weight, _part.Client, inbox, _part.Task.Masked!, secrets);
            byte[]? tag = _part.Tags.IsRepeatable && limit.GetTagKey() is { } key ? _part.Tags.Sign(key, order) : null;
            _masking = order with { Growing = _part.Grow(order.Metrics), Tag = tag };
            client.Emit(new ClientEffect.Mask(task.Key, _masking));
        }
    }

    public void Step(ClientMachine client, ClientInput input)
    {
        switch (input)
        {
            case ClientInput.FromAggregator { Message: ClientMessage.Secure asked } when _part?.Key == asked.Key:
                OnAsk(client, _part, asked.Ask);
                break;
            case ClientInput.Answered answered when answered.Order == _pending:
                _pending = null;
                Reply(client, _part!, answered.Reply, answered.Refusal);
                break;
            case ClientInput.Masked masked when client.IsAt(masked.Key, ClientPhase.Masking) && IsLatest(masked.Order):
                client.Upload(masked.Update, offersEarly: _part?.Growing is not null);
                break;
            case ClientInput.MaskingFailed failed when client.IsAt(failed.Key, ClientPhase.Masking) && IsLatest(failed.Order):
                if (failed.IsSpoilt)
                {
                    // Masking this update would also fail in every later attempt, so discard it and train again.
                    client.DropFinished();
                }

                client.Decline(failed.Reason, excess: failed.Excess);
                break;
        }
    }

    public void Forget(RoundNumber? committed)
    {
        if (_part is not null && (committed is not { } round || _part.Key.Round.Value <= round.Value))
        {
            // A thread may still be masking with these secrets. That thread's result is ignored, so it is safe to erase them.
            _part.Dispose();
            (_part, _pending, _masking) = (null, null, null);
        }
    }

    /// <summary>
    /// A key can be reused, and an earlier masking may have run with erased secrets. A program's own host names no order.
    /// </summary>
    private bool IsLatest(MaskingOrder? order) => order is null || ReferenceEquals(order, _masking);

    private void OnAsk(ClientMachine client, MaskedPart part, SecAggAsk ask)
    {
        if (ask.Stage > SecAggStage.Masking && client.IsAt(part.Key, ClientPhase.Masking))
        {
            // The update is still being masked on another thread, so this client cannot be among the survivors.
            return;
        }

        if (part.SentIn(ask.Stage) is null && Authorise(part, ask) is { } refusal)
        {
            Withdraw(client, part, refusal);
            return;
        }

        Answer(client, part, ask);
        if (ask is SecAggAsk.Mask && client.Phase == ClientPhase.AwaitingShares)
        {
            client.SendUpdate();
        }
    }

    /// <summary>Applies the limit on unmasking to a request that is not answered yet. Returns a refusal, or null.</summary>
    private string? Authorise(MaskedPart part, SecAggAsk ask)
    {
        if (ask is SecAggAsk.Sign sign)
        {
            part.Sum = part.Tags.Identify(sign.Survivors);

            // Sites at their limit have sent their updates for the announced sum only, so every site enforces it.
            if (part.Setting.Repeats is { } announced && announced.Id != part.Sum?.Id)
            {
                return "secure aggregation: the task was to repeat an earlier sum, but the sites or their updates differ";
            }
        }

        return ask.Stage == part.Setting.ReleasingStage ? limit.Reveal(part.Task, part.Sum) : null;
    }

    /// <summary>
    /// Sends this client's reply for a protocol stage, resending the earlier reply if there is one. Expensive replies are
    /// computed on the work pool.
    /// </summary>
    private void Answer(ClientMachine client, MaskedPart part, SecAggAsk? ask)
    {
        SecAggStage stage = ask?.Stage ?? SecAggStage.Advertising;
        if (part.SentIn(stage) is { } sent)
        {
            client.Send(new AggregatorMessage.Secured(part.Key, sent));
        }
        else if (_pending is not null)
        {
            // Another reply is still being computed. Ignore this request; the aggregator will repeat it.
        }
        else if (part.IsSlow(stage))
        {
            client.Emit(new ClientEffect.AnswerStage(part.Key, _pending = new SlowAnswer(part, ask)));
        }
        else
        {
            Reply(client, part, part.Answer(ask, out string? refusal), refusal);
        }
    }

    private void Reply(ClientMachine client, MaskedPart part, SecAggReply? reply, string? refusal)
    {
        if (reply is not null)
        {
            part.Remember(reply);
            client.Send(new AggregatorMessage.Secured(part.Key, reply));
        }
        else if (refusal is not null)
        {
            Withdraw(client, part, refusal);
        }
    }

    /// <summary>
    /// Notifies the aggregator that it should not wait for this client. The client's update may already be in the sum.
    /// </summary>
    private void Withdraw(ClientMachine client, MaskedPart part, string reason)
    {
        client.Emit(new ClientEffect.Report(reason));
        if (client.Task == part.Key)
        {
            client.Decline(reason);
        }
        else
        {
            client.Send(Decline(part.Task, reason));
        }
    }

    private static string? ValidateNoise(long? deviation) => deviation is < 1 or > (long)DiscreteGaussian.StddevMax
        ? $"secure aggregation: noise with a standard deviation of {deviation} units is outside the supported range" : null;

    /// <summary>
    /// Returns the Paillier key. It is generated on first use and cached, because key generation takes longer than a training
    /// round for a small model.
    /// </summary>
    private PaillierKey SumKey(int bits) =>
        _sumKey?.Public.Bits == bits ? _sumKey : _sumKey = PaillierKey.Generate(bits, secrets);

    private sealed class SlowAnswer(MaskedPart part, SecAggAsk? ask) : StageOrder(ask?.Stage ?? SecAggStage.Advertising)
    {
        public override SecAggReply? Run(out string? refusal) => part.Answer(ask, out refusal);
    }
}
