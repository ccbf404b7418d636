namespace FedActors.Core.SecureAggregation;

/// <summary>
/// One client's part in one attempt at one round in which only the sum of updates is seen. Stages are taken in order and once:
/// <see cref="Advertise"/>, <see cref="Share"/>, <see cref="Hide"/>, <see cref="Sign"/>, <see cref="Reveal"/>. A message that
/// breaks a rule is refused with a <see cref="SecAggException"/> and changes nothing. A client that restarts has lost its secrets
/// and stays out until the next attempt, which is the point.
/// </summary>
/// <remarks>
/// The stages are those of K. Bonawitz et al., "Practical secure aggregation for privacy-preserving machine learning", CCS 2017,
/// figure 4, the version against an active server. Deviation: the model's digest and all sizes are part of what is signed (D.
/// Pasquini et al., "Eluding secure aggregation", CCS 2022).
/// </remarks>
public abstract class CohortClient : IDisposable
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

    /// <summary>What keys and seals are bound to, from stage 1 on.</summary>
    private protected CohortContext Cohort { get; private set; }

    private protected AgreementKey? ShareKey { get; private set; }

    private protected AgreementKey? MaskKey { get; private set; }

    private protected IReadOnlyList<int> Survivors => _survivors;

    /// <summary>Stage 0: draws the keys of this attempt and signs them.</summary>
    public KeyAdvertisement Advertise()
    {
        if (Stage != SecAggStage.Advertising || ShareKey is not null)
        {
            throw new InvalidOperationException(
                $"{Setting.RunId} round {Setting.Round}: keys are advertised once; the stage is {Stage}.");
        }

        ShareKey = AgreementKey.Generate(Randomness);
        MaskKey = AgreementKey.Generate(Randomness);
        var keys = new KeyAdvertisement(_context, Slot, ShareKey.Point, MaskKey.Point, [], SumKey());
        Stage = SecAggStage.Sharing;
        return keys with { Signature = _signer.Sign(CohortContext.AdvertisementText(keys)) };
    }

    /// <summary>
    /// Stage 1: accepts the cohort's keys, and shares what secrets have to be shared with the clients it deals with.
    /// </summary>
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
                $"The keys of slot {one.Slot} are not signed by its site for this attempt.");
        }

        (Cohort, _advertised) = (cohort, slots);
        var shares =
            new SealedShares(_context, cohort.Cohort, Slot, MeetPeers(known, out SealedShare[] sealedShares), sealedShares);
        Stage = SecAggStage.Masking;
        return shares;
    }

    /// <summary>
    /// Stage 2: accepts what its neighbours shared, and makes of this client's vector what only the whole sum opens.
    /// </summary>
    /// <param name="ring">The encoded vector, <see cref="SecAggSetting.RingLength"/> bytes; of no use afterwards.</param>
    /// <param name="body">
    /// What is sent, <see cref="SecAggSetting.BodyLength"/> bytes. Where updates are masked it is <paramref name="ring"/> itself.
    /// </param>
    public abstract void Hide(ShareInbox inbox, Span<byte> ring, Span<byte> body);

    /// <summary>Stage 3: signs the list of survivors, the only one this client will ever sign in this attempt.</summary>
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
    /// Stage 4: reveals its part of what opens the sum, once enough clients have signed the same survivors. The client keeps no
    /// secret afterwards.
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

    /// <summary>The key under which sums are encrypted for this client; null if it holds none.</summary>
    private protected virtual PaillierPublicKey? SumKey() => null;

    /// <summary>With whom this client deals: their signatures are checked, and nobody else's.</summary>
    private protected abstract IEnumerable<int> PeersAmong(int[] slots, CohortContext cohort);

    /// <summary>Takes in the keys of those clients, and seals what each is to keep.</summary>
    /// <returns>The digest by which a secret of this client is known again; all zeros for none.</returns>
    private protected abstract Sha256Digest MeetPeers(KeyAdvertisement[] peers, out SealedShare[] sealedShares);

    /// <summary>Whether a client can have survived as far as this one knows.</summary>
    private protected virtual bool HasSharedWith(int slot) => true;

    private protected abstract void RequireAsked(UnmaskRequest request);

    /// <summary>Does what an accepted request asks; where it cannot, the attempt is over for this client.</summary>
    private protected abstract RevealedShares Open(UnmaskRequest request);

    private protected abstract void Forget();

    private protected void RequireMessage(SecAggStage stage, Sha256Digest context)
    {
        SecAggRule.WrongStage.Require(Stage == stage, $"The message belongs to stage {stage}; slot {Slot} is at {Stage}.");
        SecAggRule.ForeignMessage.Require(
            context == _context, $"The message is bound to {context.Short}; round {Setting.Round} attempt {Setting.Attempt} with this model and setting is {_context.Short}.");
    }

    private protected RevealedShares Answer(RevealedShare[] alive, RevealedShare[] dropped, byte[]? sum = null) =>
        new(_context, Slot, alive, dropped, sum);

    private void RequireKeys(IReadOnlyList<KeyAdvertisement> advertised)
    {
        SlotList.Require([.. advertised.Select(one => one.Slot)], Setting.CohortMax, "The list of keys");
        SecAggRule.TooFew.Require(
            advertised.Count >= Setting.ParticipantsMin,
            $"{advertised.Count} clients advertised keys; at least {Setting.ParticipantsMin} must.");
        var seen = new HashSet<Sha256Digest>(2 * advertised.Count);
        foreach (KeyAdvertisement one in advertised)
        {
            SecAggRule.ForeignMessage.Require(
                one.Context == _context, $"The keys of slot {one.Slot} were advertised for another round or setting.");
            SecAggRule.Duplicate.Require(
                seen.Add(Sha256Digest.Of(one.ShareKey.Bytes)) && seen.Add(Sha256Digest.Of(one.MaskKey.Bytes)),
                $"A key of slot {one.Slot} stands in the list twice; every key is fresh.");
        }

        KeyAdvertisement? own = advertised.FirstOrDefault(one => one.Slot == Slot);
        SecAggRule.OwnKey.Require(
            own is not null && own.ShareKey.Bytes.SequenceEqual(ShareKey!.Point.Bytes)
                && own.MaskKey.Bytes.SequenceEqual(MaskKey!.Point.Bytes),
            $"The keys of slot {Slot} are missing from the list, or are not those it advertised.");
        Setting.RequireSumKeys(advertised);
    }

    private void RequireSurvivors(IReadOnlyList<int> survivors)
    {
        SlotList.Require(survivors, Setting.CohortMax, "The list of survivors");
        SecAggRule.TooFew.Require(
            survivors.Count >= Setting.SurvivorsMin,
            $"{survivors.Count} clients survived; a sum over fewer than {Setting.SurvivorsMin} is not revealed.");
        int stranger = survivors.FirstOrDefault(slot => Array.BinarySearch(_advertised, slot) < 0 || !HasSharedWith(slot), -1);
        SecAggRule.Survivors.Require(
            stranger < 0, $"Slot {stranger} is said to have survived, but never shared its secrets with slot {Slot}.");
        SecAggRule.Survivors.Require(
            survivors.Contains(Slot),
            $"Slot {Slot} is not among the survivors; its body is not in the sum, so it reveals nothing.");
    }

    private void RequireSignatures(IReadOnlyList<SurvivorSignature> signatures)
    {
        int signers = Setting.SignersMin(_advertised.Length);
        HashSet<int> survivors = [.. _survivors], signed = [];
        byte[] text = Cohort.SurvivorText(_survivors);

        // What is beyond what is needed is not looked at, so that a long list costs nothing.
        foreach (SurvivorSignature one in signatures.Take(signers))
        {
            SecAggRule.UnknownSlot.Require(
                survivors.Contains(one.Slot) && one.Context == _context,
                $"Slot {one.Slot} signed, but is no survivor of this attempt.");
            SecAggRule.Duplicate.Require(signed.Add(one.Slot), $"Slot {one.Slot} signed twice; each survivor counts once.");
            SecAggRule.BadSignature.Require(
                _verifier.Verify(one.Slot, text, one.Signature),
                $"Slot {one.Slot} did not sign the list of {_survivors.Count} survivors that slot {Slot} signed: the server shows different lists.");
        }

        SecAggRule.TooFew.Require(
            signed.Count == signers, $"{signed.Count} survivors signed the list; {signers} of {_advertised.Length} must.");
    }
}
