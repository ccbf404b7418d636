namespace FedActors.Security.Masks;

/// <summary>
/// One site's pairwise masks in a fixed cohort. The site agrees on a secret with every other site once, and derives a mask from
/// it for each round and query. In each pair, the site in the lower slot adds the mask and the other site subtracts it. No
/// secret is shared or revealed, so only the sum of all answers can be recovered. Thread-safe.
/// </summary>
internal sealed class PairMasks : IDisposable
{
    private readonly Lock _gate = new();
    private readonly AgreementKey _key;
    private readonly ISiteTrust _trust;
    private readonly int _sites;
    private readonly byte[] _signedCore;
    private readonly ArrayCache<float> _bodies = new();
    private long[] _chunk = [];
    private byte[][]? _secrets;
    private MaskScratch? _scratch;
    private bool _isDisposed;

    // The last masked answer. Round numbers only increase and only one answer is masked per round, so a mask is never reused.
    private (RoundNumber Round, float[] Body)? _last;

    // The number of that round's last follow-up, which also only increases.
    private int _lastFollowUp;

    /// <summary>Generates a key for the task's attempt.</summary>
    public PairMasks(string runId, TaskKey task, int sites, ISecretRandomness randomness, ISiteTrust trust, SignedCore? core)
    {
        _signedCore = core?.Encode() ?? [];
        (Task, _sites, _trust, _key) = (task, sites, trust, AgreementKey.Generate(randomness));
        var unsigned =
            new KeyAdvertisement(ContextOf(runId, task.Round, task.Attempt, sites), task.Slot, _key.Point, _key.Point, []);
        Offer = new SecAggReply.Keys(unsigned with { Signature = trust.Sign(WriteSignedText(unsigned)) }, trust.Certificate);
    }

    /// <summary>The task for which the key was generated.</summary>
    public TaskKey Task { get; }

    /// <summary>This site's signed public key.</summary>
    public SecAggReply.Keys Offer { get; }

    /// <summary>The list of all sites' keys from the aggregator; null until it arrives.</summary>
    public SecAggAsk.Share? List { get; private set; }

    /// <summary>Digest of <see cref="List"/>.</summary>
    public Sha256Digest? Keys { get; private set; }

    /// <summary>Whether the list of keys has been verified. Verification is the slow step.</summary>
    public bool IsAgreed => Volatile.Read(ref _secrets) is not null;

    public int Sites => _sites;

    /// <summary>
    /// Returns the context that signed keys are bound to, which prevents their reuse in another run, attempt or cohort size.
    /// </summary>
    public static Sha256Digest ContextOf(string runId, RoundNumber round, int attempt, int sites) => Sha256Digest.Of(
        [.. "fedactors/cohort-masks/1/context"u8, .. CohortContext.Bytes(round.Value), .. CohortContext.Bytes(attempt),
            .. CohortContext.Bytes(sites), .. Encoding.UTF8.GetBytes(runId)]);

    /// <summary>
    /// Stores the cohort's list of public keys. Later lists are ignored, because this site's key is valid for only one cohort.
    /// </summary>
    public void Take(SecAggAsk.Share list)
    {
        if (List is null)
        {
            (List, Keys) = (list, CohortContext.CohortOf(Offer.Advertisement.Context, list.Cohort.Advertised));
        }
    }

    /// <summary>
    /// Returns the masked answer followed by a tag that identifies the keys, or null if the site must not answer.
    /// </summary>
    /// <param name="admit">
    /// Called once with the verified sites. Returns the reason why this site must not answer in that cohort, or null.
    /// </param>
    public float[]? Mask(
        RoundNumber round, Sha256Digest query, LocalUpdate.Ready answer, Func<CertifiedSite[], string?> admit,
        out string? refusal)
    {
        lock (_gate)
        {
            refusal = _isDisposed ? "the site's keys were replaced" : _secrets is null ? Agree(admit) : null;
            if (refusal is not null)
            {
                return null;
            }

            int length = answer.Values.Length + RegionBody.PerElement;
            bool isNew = _last is null || round.Value > _last.Value.Round.Value;
            float[] body = isNew ? _bodies.Take(length) : new float[length];
            WriteMasked(
                MemoryMarshal.Cast<float, long>(answer.Values), [.. CohortContext.Bytes(round.Value), .. query.ToArray()],
                MemoryMarshal.Cast<float, long>(body.AsSpan()));
            if (isNew)
            {
                (_last, _lastFollowUp) = ((round, body), 0);
            }
            else if (!MemoryMarshal.AsBytes(body.AsSpan()).SequenceEqual(MemoryMarshal.AsBytes(_last!.Value.Body.AsSpan())))
            {
                refusal = $"the site's keys were already used to mask another answer in round {_last.Value.Round}";
                return null;
            }

            return body;
        }
    }

    /// <summary>Masks the answer to a follow-up of the last masked round. Returns false if the mask may have been used.</summary>
    /// <param name="body">Receives the masked answer and the tag.</param>
    public bool TryMaskFollowUp(RoundNumber round, int number, Sha256Digest query, ReadOnlySpan<long> answer, Span<long> body)
    {
        lock (_gate)
        {
#if FEDACTORS_PLANTED_BUG
            if (PlantedBugs.Selected == PlantedBug.FollowUpMaskedTwice) _lastFollowUp = 0;
#endif
            if (_isDisposed || _last?.Round != round || number <= _lastFollowUp)
            {
                return false;
            }

            _lastFollowUp = number;
            WriteMasked(answer, [.. CohortContext.Bytes(round.Value), .. query.ToArray(), .. CohortContext.Bytes(number)], body);
            return true;
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _key.Dispose();
            _scratch?.Dispose();
            Array.ForEach(_secrets ?? [], secret => CryptographicOperations.ZeroMemory(secret));
        }
    }

    /// <summary>
    /// The output buffer must never hold an unmasked value, because an upload of an earlier round may still be reading it.
    /// </summary>
    private void WriteMasked(ReadOnlySpan<long> answer, byte[] label, Span<long> body)
    {
        body[^1] = QueryTask.TagOf(Keys!.Value);
        if (_trust.SkipsPairMasks)
        {
            answer.CopyTo(body);
            return;
        }

        const int ChunkValues = MaskStream.ChunkLength / sizeof(long);
        int chunkValues = Math.Min(answer.Length, ChunkValues);
        if (_scratch is null || _chunk.Length < chunkValues)
        {
            _scratch?.Dispose();
            (_scratch, _chunk) = (new MaskScratch(chunkValues * sizeof(long)), new long[chunkValues]);
        }

        MaskStream[] masks = Array.ConvertAll(_secrets!, secret => StreamOf(secret, label));
        for (int at = 0; at < answer.Length; at += ChunkValues)
        {
            int count = Math.Min(chunkValues, answer.Length - at);
            ReadOnlySpan<long> values = answer.Slice(at, count);
            for (int other = 0; other < masks.Length; other++)
            {
                Span<long> masked = other == masks.Length - 1 ? body.Slice(at, count) : _chunk.AsSpan(0, count);
                masks[other].Apply(values, at / ChunkValues, other < Task.Slot, masked);
                values = masked;
            }
        }

        Array.ForEach(masks, mask => mask.Dispose());
    }

    private MaskStream StreamOf(byte[] secret, byte[] label)
    {
        Span<byte> key = stackalloc byte[MaskStream.KeyLength];
        HMACSHA256.HashData(secret, label, key);
        var mask = new MaskStream(key, _scratch!);
        CryptographicOperations.ZeroMemory(key);
        return mask;
    }

    private byte[] WriteSignedText(KeyAdvertisement keys) => [.. CohortContext.AdvertisementText(keys), .. _signedCore];

    private bool IsSigned(ISiteBook book, KeyAdvertisement keys) =>
        book.Verify(keys.Slot, WriteSignedText(keys with { Context = Offer.Advertisement.Context }), keys.Signature);

    private string? Agree(Func<CertifiedSite[], string?> admit)
    {
        var cohort = new CertifiedSite[_sites];
        if ((Verify(cohort) ?? admit(cohort)) is { } refusal)
        {
            return refusal;
        }

        KeyAdvertisement[] others =
            _trust.SkipsPairMasks ? [] : [.. List!.Cohort.Advertised.Where(keys => keys.Slot != Task.Slot)];
        var context = new CohortContext(Offer.Advertisement.Context, Keys!.Value);
        byte[][] agreed = _key.Agree([.. others.Select(keys => keys.MaskKey)]);
        Volatile.Write(ref _secrets, [.. others.Select((keys, at) => context.PairKey(agreed[at], Task.Slot, keys.Slot))]);
        Array.ForEach(agreed, secret => CryptographicOperations.ZeroMemory(secret));
        return null;
    }

    /// <summary>
    /// Verifies that the list contains this site's key and, in every other slot, a key signed by a distinct certified site.
    /// </summary>
    private string? Verify(CertifiedSite[] cohort)
    {
        IReadOnlyList<KeyAdvertisement> listed = List!.Cohort.Advertised;
        if (listed.Count != _sites || List.Certificates.Count != _sites)
        {
            return $"the list of keys has {listed.Count} sites, but the task specifies {_sites}";
        }

        ISiteBook book = _trust.OpenBook();
        for (int slot = 0; slot < _sites; slot++)
        {
            ClientId client = book.Note(slot, List.Certificates[slot], out string? untrusted);
            cohort[slot] = new CertifiedSite(client, book.FindName(slot) ?? $"{client}");
            if (untrusted is not null || listed[slot].Slot != slot || !(_trust.SkipsPairMasks || IsSigned(book, listed[slot])))
            {
                return $"the key in slot {slot} is not valid: {untrusted ?? "its site has not signed it for this attempt"}";
            }
        }

        return listed[Task.Slot].MaskKey.Bytes.SequenceEqual(_key.Point.Bytes) ? null : "this site's key is missing from the "
            + "list of keys";
    }
}
