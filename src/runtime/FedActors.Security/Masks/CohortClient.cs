namespace FedActors.Core.SecureAggregation;

/// <summary>
/// The client side of one secure aggregation attempt. The stages run once each, in this order: <see cref="Advertise"/>,
/// <see cref="Share"/>, <see cref="Hide"/>, <see cref="Sign"/>, <see cref="Reveal"/>. An invalid message causes a
/// <see cref="SecAggException"/> and leaves the state unchanged. By design, a restarted client has lost its secrets and cannot
/// rejoin until the next attempt.
/// </summary>
/// <remarks>
/// The stages follow K. Bonawitz et al., "Practical secure aggregation for privacy-preserving machine learning", CCS 2017,
/// figure 4, in the variant for an actively malicious server. In addition, the signatures cover the model's digest and all
/// sizes (D. Pasquini et al., "Eluding secure aggregation", CCS 2022).
/// </remarks>
internal abstract class CohortClient : IDisposable
{
    private readonly Sha256Digest _context;
    private readonly ISiteSigner _signer;
    private readonly ISiteVerifier _verifier;
    private int[] _advertised = [];
    private IReadOnlyList<int> _survivors = [];

    private protected CohortClient(
        SecAggSetting setting, int slot, ISecretRandomness randomness, ISiteSigner signer, ISiteVerifier verifier)
    {
        setting.ThrowIfInvalid();
        ArgumentOutOfRangeException.ThrowIfNegative(slot);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(slot, setting.CohortMax);
        (Setting, Slot, Randomness, _signer, _verifier) = (setting, slot, randomness, signer, verifier);
        _context = setting.Digest();
    }

    public int Slot { get; }

    public SecAggStage Stage { get; private protected set; }

    private protected SecAggSetting Setting { get; }

    private protected ISecretRandomness Randomness { get; }

    /// <summary>The context that derived keys and encrypted shares are bound to. Set in stage 1.</summary>
    private protected CohortContext Cohort { get; private set; }

    private protected AgreementKey? ShareKey { get; private set; }

    private protected AgreementKey? MaskKey { get; private set; }

    private protected IReadOnlyList<int> Survivors => _survivors;

    /// <summary>Stage 0: generates and signs the keys for this attempt.</summary>
    public KeyAdvertisement Advertise()
    {
        if (Stage != SecAggStage.Advertising || ShareKey is not null)
        {
            throw new InvalidOperationException(
                $"{Setting.RunId} round {Setting.Round}: keys can be advertised only once; the current stage is {Stage}.");
        }

        ShareKey = AgreementKey.Generate(Randomness);
        MaskKey = AgreementKey.Generate(Randomness);
        var keys = new KeyAdvertisement(_context, Slot, ShareKey.Point, MaskKey.Point, [], SumKey());
        Stage = SecAggStage.Sharing;
        return keys with { Signature = _signer.Sign(CohortContext.AdvertisementText(keys)) };
    }

    /// <summary>Stage 1: validates the cohort's keys and shares this client's secrets with its peers.</summary>
    public SealedShares Share(NeighbourKeys keys)
    {
        RequireMessage(SecAggStage.Sharing, keys.Context);
        RequireKeys(keys.Advertised);
        int[] slots = [.. keys.Advertised.Select(one => one.Slot)];
        var cohort = new CohortContext(_context, CohortContext.CohortOf(_context, keys.Advertised));
        HashSet<int> peers = [.. PeersAmong(slots, cohort)];
        KeyAdvertisement[] known = [.. keys.Advertised.Where(one => peers.Contains(one.Slot))];
        foreach (KeyAdvertisement one in known)
        {
            SecAggRule.BadSignature.Require(
                _verifier.Verify(one.Slot, CohortContext.AdvertisementText(one), one.Signature),
                $"The keys of slot {one.Slot} are not signed by that slot's site for this attempt.");
        }

        (Cohort, _advertised) = (cohort, slots);
        var shares =
            new SealedShares(_context, cohort.Cohort, Slot, MeetPeers(known, out SealedShare[] sealedShares), sealedShares);
        Stage = SecAggStage.Masking;
        return shares;
    }

    /// <summary>
    /// Stage 2: accepts the neighbours' shares and masks or encrypts this client's vector, so that only the sum can be
    /// recovered.
    /// </summary>
    /// <param name="ring">
    /// The encoded vector of <see cref="SecAggSetting.RingLength"/> bytes. Its content is undefined afterwards.
    /// </param>
    /// <param name="body">
    /// Receives the <see cref="SecAggSetting.BodyLength"/> bytes to send. With masking, it must be the same buffer as
    /// <paramref name="ring"/>.
    /// </param>
    public abstract void Hide(ShareInbox inbox, Span<byte> ring, Span<byte> body);

    /// <summary>Stage 3: signs the list of survivors. A client signs only one list per attempt.</summary>
    public SurvivorSignature Sign(SurvivorList list)
    {
        RequireMessage(SecAggStage.Signing, list.Context);
        RequireSurvivors(list.Survivors);
        _survivors = [.. list.Survivors];
        var signature = new SurvivorSignature(_context, Slot, _signer.Sign(Cohort.SurvivorText(_survivors)));
        Stage = SecAggStage.Revealing;
        return signature;
    }

    /// <summary>
    /// Stage 4: reveals the shares needed to unmask the sum, provided that enough clients signed the same list of survivors.
    /// All secrets are erased afterwards.
    /// </summary>
    public RevealedShares Reveal(UnmaskRequest request)
    {
        RequireMessage(SecAggStage.Revealing, request.Context);
        RequireAsked(request);
        RequireSignatures(request.Signatures);
        try
        {
            RevealedShares shares = Open(request);
            Stage = SecAggStage.Done;
            return shares;
        }
        finally
        {
            Dispose();
        }
    }

    public void Dispose()
    {
        Forget();
        ShareKey?.Dispose();
        MaskKey?.Dispose();
        Stage = Stage == SecAggStage.Done ? SecAggStage.Done : SecAggStage.Aborted;
        GC.SuppressFinalize(this);
    }

    /// <summary>Returns the text by which a slot signs the tag of its input, for this attempt's keys only.</summary>
    internal byte[] BindTag(int slot, ReadOnlySpan<byte> tag) =>
        [.. "fedactors/secagg/1/input"u8, .. CohortContext.Bytes(Cohort.Cohort), .. CohortContext.Bytes(slot), .. tag];

    /// <summary>Returns this client's Paillier public key, or null if it is not a key holder.</summary>
    private protected virtual PaillierPublicKey? SumKey() => null;

    /// <summary>Returns the slots of this client's peers. Only their signatures are verified.</summary>
    private protected abstract IEnumerable<int> PeersAmong(int[] slots, CohortContext cohort);

    /// <summary>Stores the peers' keys and encrypts a share for each peer.</summary>
    /// <returns>The digest that commits to this client's self-mask secret; all zeros if there is none.</returns>
    private protected abstract Sha256Digest MeetPeers(KeyAdvertisement[] peers, out SealedShare[] sealedShares);

    /// <summary>Whether the client in the given slot completed the sharing stage, as far as this client knows.</summary>
    private protected virtual bool HasSharedWith(int slot) => true;

    private protected abstract void RequireAsked(UnmaskRequest request);

    /// <summary>Answers a validated unmask request. A failure ends the attempt for this client.</summary>
    private protected abstract RevealedShares Open(UnmaskRequest request);

    private protected abstract void Forget();

    private protected void RequireMessage(SecAggStage stage, Sha256Digest context)
    {
        SecAggRule.WrongStage.Require(Stage == stage, $"The message belongs to stage {stage}, but slot {Slot} is at stage "
            + $"{Stage}.");
        SecAggRule.ForeignMessage.Require(
            context == _context, $"The message belongs to another round, attempt, model or configuration: its context digest is "
                + $"{context.Short}, but round {Setting.Round} attempt {Setting.Attempt} expects {_context.Short}.");
    }

    private protected RevealedShares Answer(RevealedShare[] alive, RevealedShare[] dropped, byte[]? sum = null) =>
        new(_context, Slot, alive, dropped, sum);

    private void RequireKeys(IReadOnlyList<KeyAdvertisement> advertised)
    {
        SlotList.Require([.. advertised.Select(one => one.Slot)], Setting.CohortMax, "The list of keys");
        SecAggRule.TooFew.Require(
            advertised.Count >= Setting.ParticipantsMin,
            $"Only {advertised.Count} sites advertised keys; at least {Setting.ParticipantsMin} are required.");
        var seen = new HashSet<Sha256Digest>(2 * advertised.Count);
        foreach (KeyAdvertisement one in advertised)
        {
            SecAggRule.ForeignMessage.Require(
                one.Context == _context, $"The keys of slot {one.Slot} were advertised for another round or for different "
                    + $"settings.");
            SecAggRule.Duplicate.Require(
                seen.Add(Sha256Digest.Of(one.ShareKey.Bytes)) && seen.Add(Sha256Digest.Of(one.MaskKey.Bytes)),
                $"A key of slot {one.Slot} appears in the list twice; all keys must be distinct.");
        }

        KeyAdvertisement? own = advertised.FirstOrDefault(one => one.Slot == Slot);
        SecAggRule.OwnKey.Require(
            own is not null && own.ShareKey.Bytes.SequenceEqual(ShareKey!.Point.Bytes)
                && own.MaskKey.Bytes.SequenceEqual(MaskKey!.Point.Bytes),
            $"The keys of slot {Slot} are missing from the list, or differ from the advertised keys.");
        Setting.RequireSumKeys(advertised);
    }

    private void RequireSurvivors(IReadOnlyList<int> survivors)
    {
        SlotList.Require(survivors, Setting.CohortMax, "The list of survivors");
        SecAggRule.TooFew.Require(
            survivors.Count >= Setting.SurvivorsMin,
            $"Only {survivors.Count} sites survived; a sum over fewer than {Setting.SurvivorsMin} sites must not be revealed.");
        int stranger = survivors.FirstOrDefault(slot => Array.BinarySearch(_advertised, slot) < 0 || !HasSharedWith(slot), -1);
        SecAggRule.Survivors.Require(
            stranger < 0, $"Slot {stranger} is listed as a survivor, but never shared its secrets with slot {Slot}.");
        SecAggRule.Survivors.Require(
            survivors.Contains(Slot),
            $"Slot {Slot} is not among the survivors, so its update is not in the sum and the site will not reveal its secret "
            + $"shares.");
    }

    private void RequireSignatures(IReadOnlyList<SurvivorSignature> signatures)
    {
        int signers = Setting.SignersMin(_advertised.Length);
        HashSet<int> survivors = [.. _survivors], signed = [];
        byte[] text = Cohort.SurvivorText(_survivors);

        // Verify only the required number of signatures, so that a long list adds no cost.
        foreach (SurvivorSignature one in signatures.Take(signers))
        {
            SecAggRule.UnknownSlot.Require(
                survivors.Contains(one.Slot) && one.Context == _context,
                $"Slot {one.Slot} signed the list of survivors, but is not a survivor of this attempt.");
            SecAggRule.Duplicate.Require(signed.Add(one.Slot), $"Slot {one.Slot} signed twice; each survivor counts once.");
            SecAggRule.BadSignature.Require(
                _verifier.Verify(one.Slot, text, one.Signature),
                $"Slot {one.Slot} did not sign the list of {_survivors.Count} survivors that slot {Slot} signed: the seed node "
                + $"sent different lists to different sites.");
        }

        SecAggRule.TooFew.Require(
            signed.Count == signers, $"Only {signed.Count} survivors signed the list; {signers} of {_advertised.Length} are "
                + $"required.");
    }
}
