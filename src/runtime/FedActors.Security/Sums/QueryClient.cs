namespace FedActors.Security.Sums;

/// <summary>
/// The site-side protocol for summing query answers. With masking, if the task identifies no agreed keys, the site first sends
/// its public key and waits for the list of all sites' keys. It then masks each answer with <see cref="PairMasks"/>.
/// </summary>
/// <param name="isMasked">Whether the site approved masked answers. The aggregator cannot change this.</param>
/// <param name="admit">
/// Returns the reason why the site must not answer in the given cohort, or null. See <see cref="PairMasks.Mask"/>.
/// </param>
internal sealed class QueryClient(
    bool isMasked, ISecretRandomness? secrets, ISiteTrust? trust, Func<CertifiedSite[], string?> admit) : ISumClient
{
    // The maximum number of values that are masked on the calling thread. Up to this size, that is faster than dispatching to
    // another thread.
    private const long InTurnMax = 1 << 16;

    private volatile PairMasks? _masks;
    private byte[] _followUpBody = [];

    /// <summary>The sites that are in every sum, if the others may change; otherwise null.</summary>
    public SignedCore? Core { get; init; }

    // Each of two sites can derive the other's answer, to which all sites of a run with an empty core have consented.
    private int SitesMin => SecAggSetting.CountSitesMin(Core?.Sites.Count);

    public string? Validate(ClientMessage.TrainTask task) =>
        task is not { Query: { } query, Terms: { } terms, Masked: null, Deferred: null, IsKept: false }
            ? $"{QueryWork.Refused}the task is not a query, but this site has approved a computation"
        : query.IsMasked != isMasked
            ? $"{QueryWork.Refused}the site has approved {(isMasked ? "masked" : "unmasked")} answers, but the task requests "
                + "the opposite"
        : !isMasked ? null
        : secrets is null || trust is null ? $"{QueryWork.Refused}the site cannot sign its key because it has no signing identity"
        : terms.Cohort < SitesMin || terms.Cohort > SecAggSetting.CohortEnd || (uint)task.Key.Slot >= terms.Cohort
            ? $"{QueryWork.Refused}secure aggregation needs {SitesMin} to {SecAggSetting.CohortEnd} sites, "
                + "including this one"
        : query.Keys is null || (query.Keys == _masks?.Keys && terms.Cohort == _masks.Sites) ? null
        : "the site does not have the keys that the task requires";

    /// <summary>
    /// Whether the task begins a new attempt. A new aggregator restarts attempt numbers at 1 and cannot use its predecessor's
    /// list of keys.
    /// </summary>
    public bool IsNewAttempt(ClientMessage.TrainTask task, bool isFirstOfSession) =>
        task.Query is { IsMasked: true, Keys: null }
            && (_masks?.Task != task.Key || (isFirstOfSession && _masks.List is not null));

    public void Accept(ClientMachine client, ClientMessage.TrainTask task, bool isNewAttempt)
    {
        if (isNewAttempt)
        {
            _masks?.Dispose();
            _masks = new PairMasks(task.Terms!.RunId, task.Key, task.Terms.Cohort, secrets!, trust!, Core);
        }

        if (task.Query is { IsMasked: true, Keys: null })
        {
            client.Send(new AggregatorMessage.Secured(task.Key, _masks!.Offer));
        }
    }

    public void Send(ClientMachine client, ClientMessage.TrainTask task, LocalUpdate.Ready update)
    {
        int length = update.Values.Length / RegionBody.PerElement;
        if (length != task.Query!.SumLength)
        {
            client.Decline($"{QueryWork.Refused}its answer has {length} values, but the query requires {task.Query.SumLength}; "
                + "the site and the seed node need the same version of the computation");
        }
        else if (!isMasked)
        {
            client.Upload(update);
        }
        else if (_masks!.List is null)
        {
            client.Enter(ClientPhase.AwaitingShares);
        }
        else
        {
            Mask(client, new AnswerMasking(update, task, _masks, admit), isQuick: _masks.IsAgreed
                && (long)length * _masks.Sites <= InTurnMax);
        }
    }

    public void Step(ClientMachine client, ClientInput input)
    {
        switch (input)
        {
            case ClientInput.FromAggregator { Message: ClientMessage.Secure { Ask: SecAggAsk.Share list } asked }
                when _masks?.Task == asked.Key:
                _masks.Take(list);
                if (client.Phase == ClientPhase.AwaitingShares)
                {
                    client.SendUpdate();
                }

                break;
            case ClientInput.Masked masked when client.IsAt(masked.Key, ClientPhase.Masking): client.Upload(masked.Update); break;
            case ClientInput.MaskingFailed failed when client.IsAt(failed.Key, ClientPhase.Masking):
                client.Decline(failed.Reason);
                break;
        }
    }

    public void Forget(RoundNumber? committed)
    {
        if (committed is null)
        {
            _masks?.Dispose();
            _masks = null;
        }
    }

    /// <summary>
    /// Returns the bytes that answer a follow-up, or none if they cannot be masked. They are valid until the next call. Calls
    /// must not overlap, but need not come from the client's thread.
    /// </summary>
    public ReadOnlyMemory<byte> EncodeFollowUp(RoundNumber round, int number, ReadOnlySpan<byte> query, ReadOnlySpan<long> answer)
    {
        int length = (answer.Length + (isMasked ? 1 : 0)) * sizeof(long);
        _followUpBody = _followUpBody.Length < length ? new byte[Math.Max(length, 2 * _followUpBody.Length)] : _followUpBody;
        Span<long> body = MemoryMarshal.Cast<byte, long>(_followUpBody.AsSpan(0, length));
        bool isWritten = isMasked
            ? _masks?.TryMaskFollowUp(round, number, Sha256Digest.Of(query), answer, body) == true
            : answer.TryCopyTo(body);
        return _followUpBody.AsMemory(0, isWritten ? length : 0);
    }

    private static void Mask(ClientMachine client, AnswerMasking order, bool isQuick)
    {
        if (!isQuick)
        {
            client.Enter(ClientPhase.Masking);
            client.Emit(new ClientEffect.Mask(order.Task.Key, order));
        }
        else if (order.Run(out string? refusal) is { } body)
        {
            client.Upload(body);
        }
        else
        {
            client.Decline(refusal!);
        }
    }

    private sealed record AnswerMasking(
        LocalUpdate.Ready Update, ClientMessage.TrainTask Task, PairMasks Masks, Func<CertifiedSite[], string?> Admit)
            : MaskingOrder(Update, 1)
    {
        public override LocalUpdate.Ready? Run(out string? refusal) =>
            Masks.Mask(Task.Key.Round, Task.Model, Update, Admit, out refusal)
            is { } body ? new LocalUpdate.Ready(body, Update.Note with { Body = Sha256Digest.Of(body) }) { IsHidden = true }
                : null;
    }
}
