namespace FedActors.Security.Sums;

/// <summary>
/// A client's state for one masked attempt. It outlives the task, because survivors sign and reveal after their updates are
/// counted. A repeated request gets the same reply, because two different replies could disclose a secret.
/// </summary>
internal sealed class MaskedPart : IDisposable
{
    private readonly CohortClient _client;
    private readonly ISiteTrust _trust;
    private readonly ISiteBook _book;
    private readonly Dictionary<SecAggStage, SecAggReply> _sent = [];

    /// <param name="sumKey">Returns this site's Paillier key of the given bit length. It may be slow.</param>
    public MaskedPart(ClientMessage.TrainTask task, ISecretRandomness secrets, ISiteTrust trust, Func<int, PaillierKey> sumKey)
    {
        (Task, _trust, _book) = (task, trust, trust.OpenBook());
        SecAggSetting setting = Setting;
        _client = setting.IsMasked
            ? new SecAggClient(setting, Key.Slot, secrets, trust, _book)
            : new PaillierClient(setting, Key.Slot, secrets, trust, _book, () => sumKey(setting.KeyBits));
        Tags = new InputTags(task, _client, trust, _book);
    }

    /// <summary>The task that began the attempt.</summary>
    public ClientMessage.TrainTask Task { get; }

    public InputTags Tags { get; }

    /// <summary>The sum whose survivors this client signs; null if it is not identified.</summary>
    public OpenedSum? Sum { get; set; }

    public TaskKey Key => Task.Key;

    public SecAggSetting Setting => Task.Masked!.Setting;

    /// <summary>The neighbours' shares, which are required to mask the update; null until they arrive.</summary>
    public ShareInbox? Inbox { get; private set; }

    /// <summary>
    /// The update while it is masked; null if it is short or encrypted. It is closed before the secrets are erased, because a
    /// thread that is still masking would go on with predictable keys.
    /// </summary>
    public GrowingUpdate? Growing { get; private set; }

    /// <summary>The protocol client that masks the update. Masking may run on any thread, but only once.</summary>
    public CohortClient Client => _client;

    /// <summary>
    /// Whether the reply for a stage must be computed on the work pool, because it generates a Paillier key or decrypts a sum.
    /// </summary>
    public bool IsSlow(SecAggStage stage) =>
        stage is SecAggStage.Advertising or SecAggStage.Revealing && Setting.Holders.Contains(Key.Slot);

    /// <summary>Returns the reply that was sent in the given stage, or null if none was sent.</summary>
    public SecAggReply? SentIn(SecAggStage stage) => _sent.GetValueOrDefault(stage);

    /// <summary>Each masking gets its own update, so that its progress cannot release the plain words of another.</summary>
    public GrowingUpdate? Grow(IReadOnlyList<NamedMetric>? metrics)
    {
        Growing?.Masked.Close();
        return Growing = Setting is { IsMasked: true, RingValues: >= GrowingUpdate.WordsMin }
            ? new GrowingUpdate { Bytes = sizeof(float) * (long)Setting.RingValues, Metrics = metrics } : null;
    }

    public void Remember(SecAggReply reply) => _sent[reply.Stage] = reply;

    /// <summary>Computes the reply for a stage.</summary>
    /// <param name="ask">The aggregator's request; null for stage 0, which is triggered by the task itself.</param>
    /// <param name="refusal">The reason why this client refuses to reply; null if it replies or has nothing to send.</param>
    public SecAggReply? Answer(SecAggAsk? ask, out string? refusal)
    {
        refusal = null;
        try
        {
            switch (ask)
            {
                case null: return new SecAggReply.Keys(_client.Advertise(), _trust.Certificate);
                case SecAggAsk.Share share: return Share(share);
                case SecAggAsk.Sign sign:
                    Growing?.Masked.Close();
                    return new SecAggReply.Signature(_client.Sign(sign.Survivors));
                case SecAggAsk.Reveal reveal: return new SecAggReply.Revealed(_client.Reveal(reveal.Request));
                case SecAggAsk.Mask mask: Inbox ??= mask.Inbox; break;
            }
        }
        catch (SecAggException refused)
        {
            refusal = refused.Message;
        }

        return null;
    }

    public void Dispose()
    {
        Growing?.Masked.Close();
        _client.Dispose();
    }

    private SecAggReply.Shares Share(SecAggAsk.Share share)
    {
        IReadOnlyList<KeyAdvertisement> advertised = share.Cohort.Advertised;
        SecAggRule.WrongLength.Require(
            advertised.Count == share.Certificates.Count,
            $"There are {advertised.Count} keys and {share.Certificates.Count} certificates; each key needs exactly one "
            + $"certificate.");
        for (int i = 0; i < advertised.Count; i++)
        {
            ClientId site = _book.Note(advertised[i].Slot, share.Certificates[i], out string? refusal);
            SecAggRule.BadSignature.Require(refusal is null, $"Slot {advertised[i].Slot}: {refusal}.");
            Tags.Sites[advertised[i].Slot] = site;
        }

        return new SecAggReply.Shares(_client.Share(share.Cohort));
    }
}
