namespace FedActors.Core.Clients;

/// <summary>
/// A client's part in one masked attempt. It outlives the task: survivors sign and reveal after their updates were counted. What is asked again is
/// answered again with the same words, because nothing may be said twice in two ways.
/// </summary>
internal sealed class MaskedPart : IDisposable
{
    private readonly CohortClient _client;
    private readonly ISiteTrust _trust;
    private readonly ISiteBook _book;
    private readonly Dictionary<SecAggStage, SecAggReply> _said = [];

    /// <summary>A part before its first word.</summary>
    /// <param name="sumKey">Gives this site's Paillier key of so many bits; may take long.</param>
    public MaskedPart(ClientMessage.TrainTask task, ISecretRandomness secrets, ISiteTrust trust, Func<int, PaillierKey> sumKey)
    {
        (Key, Task, TrainedFor, TrainedFrom, Cost, _trust, _book) = (task.Key, task.Masked!, task.TrainedFor, task.TrainedFrom, SitePolicy.CostOf(task), trust, trust.OpenBook());
        SecAggSetting setting = Task.Setting;
        _client = setting.IsMasked
            ? new SecAggClient(setting, Key.Slot, secrets, trust, _book)
            : new PaillierClient(setting, Key.Slot, secrets, trust, _book, () => sumKey(setting.KeyBits));
    }

    public TaskKey Key { get; }

    public MaskedTask Task { get; }

    /// <summary>For which round the update was trained that is in the sum.</summary>
    public RoundNumber TrainedFor { get; }

    /// <summary>The model that this update starts from.</summary>
    public Sha256Digest TrainedFrom { get; }

    /// <summary>What the opened sum costs this site: 1 / z^2 of its noise, or 0.</summary>
    public double Cost { get; }

    /// <summary>What masks the update; it is there once the neighbours' shares have come.</summary>
    public ShareInbox? Inbox { get; private set; }

    /// <summary>Hides an update; on whatever thread, once.</summary>
    public CohortClient Client => _client;

    /// <summary>Whether that answer takes so long that it is thought over on the work pool: drawing a Paillier key, and opening a sum with it.</summary>
    public bool IsLong(SecAggStage stage) =>
        stage is SecAggStage.Advertising or SecAggStage.Revealing && Task.Setting.Holders.Contains(Key.Slot);

    /// <summary>What was said in that stage, to be said again in the same words; null where nothing was.</summary>
    public SecAggReply? Said(SecAggStage stage) => _said.GetValueOrDefault(stage);

    public void Say(SecAggReply reply) => _said[reply.Stage] = reply;

    /// <summary>Thinks of the answer to a stage.</summary>
    /// <param name="ask">What the aggregator asks; null for stage 0, which the task asks.</param>
    /// <param name="refusal">Why this client will not, as a sentence; null where it does or has nothing to say.</param>
    public SecAggReply? Answer(SecAggAsk? ask, out string? refusal)
    {
        refusal = null;
        try
        {
            switch (ask)
            {
                case null: return new SecAggReply.Keys(_client.Advertise(), _trust.Certificate);
                case SecAggAsk.Share share: return Share(share);
                case SecAggAsk.Sign sign: return new SecAggReply.Signature(_client.Sign(sign.Survivors));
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

    public void Dispose() => _client.Dispose();

    private SecAggReply.Shares Share(SecAggAsk.Share share)
    {
        IReadOnlyList<KeyAdvertisement> advertised = share.Cohort.Advertised;
        SecAggRule.WrongLength.Require(
            advertised.Count == share.Certificates.Count, $"There are {advertised.Count} keys and {share.Certificates.Count} certificates; one for each is wanted.");
        for (int i = 0; i < advertised.Count; i++)
        {
            _book.Note(advertised[i].Slot, share.Certificates[i], out string? refusal);
            SecAggRule.BadSignature.Require(refusal is null, $"Slot {advertised[i].Slot}: {refusal}.");
        }

        return new SecAggReply.Shares(_client.Share(share.Cohort));
    }
}

/// <summary>An answer in a stage of secure aggregation that takes a while to think of.</summary>
public sealed class StageOrder
{
    private readonly MaskedPart _part;
    private readonly SecAggAsk? _ask;

    internal StageOrder(MaskedPart part, SecAggAsk? ask) => (_part, _ask) = (part, ask);

    public SecAggStage Stage => _ask?.Stage ?? SecAggStage.Advertising;

    /// <summary>Thinks of it; on whatever thread, once.</summary>
    /// <param name="refusal">Why the client will not answer, as a sentence; null where it does.</param>
    public SecAggReply? Run(out string? refusal) => _part.Answer(_ask, out refusal);
}

/// <summary>An update that is to be hidden: encoded, made noisy where the sum owes it to privacy, and masked or encrypted. Takes as long as a pass over the update for each neighbour.</summary>
public sealed record MaskingOrder(LocalUpdate.Ready Update, long Weight, CohortClient Client, ShareInbox Inbox, MaskedTask Task, ISecretRandomness Secrets)
{
    /// <summary>Does it.</summary>
    /// <param name="refusal">Which rule forbids it, as a sentence; null where none.</param>
    /// <returns>
    /// What is sent: the ring's elements or cipher texts as they are, four bytes in the place of each float; without what was measured, which would leave the centre
    /// unmasked. Null where refused.
    /// </returns>
    public LocalUpdate.Ready? Run(out string? refusal)
    {
        SecAggSetting setting = Task.Setting;
        float[] ring = LargeVectors.AllocateUninitialized(setting.RingValues), body = setting.IsMasked ? ring : new float[setting.BodyValues];
        IReadOnlyList<NamedMetric>? metrics = setting.MetricSlots > 0 ? Update.Note.Metrics : null;
        Span<byte> digits = setting.Encoding.BytesOf(ring, setting.CountsClip ? 1 : 0, setting.MetricElements);
        setting.Encoding.Write(MetricDigits.Write(metrics, setting.MetricSlots), digits);
        Encode(setting, ring);
        if (Task.CountDeviation is { } ofCount)
        {
            Span<long> bit = [Update.Note.WithinClip == true ? NoiseShare.CountUnits / 2 : -NoiseShare.CountUnits / 2];
            NoiseShare.Draw(Task.Noise, ofCount, Secrets)(bit);
            setting.Encoding.Write(bit, setting.Encoding.BytesOf(ring, 0, 1));
        }

        refusal = null;
        try
        {
            if (Client is SecAggClient masking)
            {
                masking.Hide(Inbox, ring);
            }
            else
            {
                Client.Hide(Inbox, MemoryMarshal.AsBytes(ring.AsSpan()), MemoryMarshal.AsBytes(body.AsSpan()));
            }
        }
        catch (SecAggException refused)
        {
            refusal = refused.Message;
            return null;
        }

        var note = new UpdateNote(Sha256Digest.Of(body), Update.Note.Examples, Update.Note.Steps, null, null, null)
        {
            Region = Update.Note.Region, Metrics = MetricDigits.NamesOf(metrics), HasMetricProblem = Update.Note.HasMetricProblem,
        };
        return new LocalUpdate.Ready(body, note) { IsHidden = true, HiddenMetrics = metrics };
    }

    /// <summary>Writes the update and its weight to the end of the vector, in pieces.</summary>
    private void Encode(SecAggSetting setting, float[] ring)
    {
        RingEncoding encoding = setting.Encoding;
        long length = Update.Note.Region is null ? setting.Dimension : RegionBody.LengthFor(setting.Dimension);
        if (Update.Values.Length != length)
        {
            throw new ArgumentException($"The update has {Update.Values.Length} values; the ring has room for {length}.");
        }

        RingNoise? noise = Task.NoiseDeviation is { } deviation ? NoiseShare.Draw(Task.Noise, deviation, Secrets) : null;
        for (int at = 0, first = setting.Elements - setting.Dimension - 1; at < setting.Dimension; at += LargeVectors.PieceValues)
        {
            // Each piece ends with the weight, which the next piece overwrites.
            int count = Math.Min(LargeVectors.PieceValues, setting.Dimension - at);
            Span<byte> piece = encoding.BytesOf(ring, first + at, count + 1);
            if (Update.Note.Region is { } share)
            {
                // The sum of a region is in the ring's own units already.
                encoding.Write(RegionBody.RingOf(Update.Values).Slice(at, count), piece);
                encoding.Write([share.Weight], piece[^encoding.ElementLength..]);
            }
            else
            {
                encoding.Encode(Update.Values.AsSpan(at, count), Math.Clamp(Weight, 1, encoding.WeightMax), piece, rounding: null, noise);
            }
        }
    }
}
