namespace FedActors.Security.Masks;

/// <summary>
/// The aggregator side of one secure aggregation attempt: collects each stage's messages, adds the masked updates and unmasks
/// the sum. An invalid message causes a <see cref="SecAggException"/> and leaves the state unchanged. The host closes each
/// stage when all clients have replied or the deadline has passed. With too few replies, the attempt is aborted and its sum
/// discarded.
/// </summary>
internal abstract class CohortServer
{
    private readonly ISiteVerifier _verifier;
    private readonly HashSet<Sha256Digest> _keys = [];
    private bool _isOpenable;

    private protected CohortServer(SecAggSetting setting, ISiteVerifier verifier)
    {
        setting.ThrowIfInvalid();
        (Setting, _verifier, Context) = (setting, verifier, setting.Digest());
    }

    public SecAggStage Stage { get; private protected set; }

    public int Answers => Participants.Values.Count(one => one.Reached > Stage);

    /// <summary>Whether enough shares have been revealed to unmask the sum.</summary>
    public abstract bool CanUnmask { get; }

    /// <summary>
    /// Whether the signing or revealing stage can end now, because the signers hold enough shares or enough shares have been
    /// revealed.
    /// </summary>
    public bool HasEnough => Stage == SecAggStage.Signing
        ? _isOpenable || (_isOpenable = Answers >= Setting.SignersMin(Participants.Count) && CanBeOpenedBySigners())
        : CanUnmask;

    /// <summary>The number of site updates in each participant's masked vector; null if each holds one update.</summary>
    public IReadOnlyList<int>? Centres { get; init; }

    private protected SecAggSetting Setting { get; }

    private protected Sha256Digest Context { get; }

    private protected SortedDictionary<int, Participant> Participants { get; } = [];

    /// <summary>The context that derived keys and encrypted shares are bound to. Set in stage 1.</summary>
    private protected CohortContext Cohort { get; private set; }

    /// <summary>The slots whose masked updates are in the sum, in ascending order.</summary>
    private protected int[] Survivors { get; private set; } = [];

    private protected SurvivorSignature[] Signatures { get; private set; } = [];

    /// <summary>Stage 0: accepts a client's keys.</summary>
    public void Take(KeyAdvertisement keys)
    {
        RequireMessage(SecAggStage.Advertising, keys.Context);
        RequireSlot(keys.Slot, keys.Slot >= 0 && keys.Slot < Setting.CohortMax);
        Sha256Digest share = Sha256Digest.Of(keys.ShareKey.Bytes), mask = Sha256Digest.Of(keys.MaskKey.Bytes);
        SecAggRule.Duplicate.Require(
            !Participants.ContainsKey(keys.Slot) && share != mask && !_keys.Contains(share) && !_keys.Contains(mask),
            $"Slot {keys.Slot} has already advertised keys, or one of its keys is a duplicate.");
        Setting.RequireSumKey(keys);
        SecAggRule.BadSignature.Require(
            _verifier.Verify(keys.Slot, CohortContext.AdvertisementText(keys), keys.Signature),
            $"The keys of slot {keys.Slot} are not signed by that slot's site for this attempt.");
        _keys.Add(share);
        _keys.Add(mask);
        Participants.Add(keys.Slot, new Participant(keys) { Reached = SecAggStage.Sharing });
    }

    /// <summary>Ends stage 0 and returns the list of keys to send to every client that advertised.</summary>
    public NeighbourKeys CloseAdvertising()
    {
        KeyAdvertisement[] advertised = [.. Participants.Values.Select(one => one.Keys)];
        Close(
            SecAggStage.Advertising, advertised.Length, Setting.ParticipantsMin, "sites advertised keys",
            () => Setting.RequireSumKeys(advertised));
        Cohort = new CohortContext(Context, CohortContext.CohortOf(Context, advertised));
        Meet([.. Participants.Keys]);
        return new NeighbourKeys(Context, advertised);
    }

    /// <summary>Stage 1: accepts a client's encrypted shares.</summary>
    public void Take(SealedShares shares)
    {
        Participant participant = RequireSender(shares.Slot, SecAggStage.Sharing, shares.Context);
        SecAggRule.ForeignMessage.Require(
            shares.Cohort == Cohort.Cohort, $"Slot {shares.Slot} shared its secrets using a list of keys that differs from the "
                + $"seed node's list.");
        IReadOnlyList<int> neighbours = ReceiversOf(shares.Slot);
        SecAggRule.UnknownSlot.Require(
            shares.Shares.Select(share => share.Slot).SequenceEqual(neighbours),
            $"Slot {shares.Slot} sent {shares.Shares.Count} shares; expected one for each of its {neighbours.Count} neighbours, "
            + $"in ascending order.");
        SecAggRule.WrongLength.Require(
            shares.Shares.All(share => share.Bytes.Length == SealedShare.Length),
            $"An encrypted share from slot {shares.Slot} is not {SealedShare.Length} bytes long.");
        (participant.Shares, participant.Reached) = (shares, SecAggStage.Masking);
    }

    /// <summary>Ends stage 1. <see cref="InboxOf"/> then returns the message for each client that shared its secrets.</summary>
    public void CloseSharing()
    {
        Close(
            SecAggStage.Sharing, Participants.Values.Count(one => one.Shares is not null), Setting.ParticipantsMin,
            "sites shared their secrets");
        OpenSum();
    }

    /// <summary>
    /// Returns the shares that a client's neighbours encrypted for it, or null if the client has not sent its own shares or
    /// this is not stage 2.
    /// </summary>
    public ShareInbox? InboxOf(int slot)
    {
        if (Stage != SecAggStage.Masking || Participants.GetValueOrDefault(slot)?.Shares is null)
        {
            return null;
        }

        IEnumerable<SealedShares> sent =
            ReceiversOf(slot).Select(neighbour => Participants[neighbour].Shares).OfType<SealedShares>();
        return new ShareInbox(
            Context,
            [.. sent.Select(shares => new SealedShare(shares.Slot, shares.Shares.First(share => share.Slot == slot).Bytes))]);
    }

    /// <summary>
    /// Stage 2: streams a masked update into the sum. If reading fails, the partial addition is undone before the exception is
    /// rethrown.
    /// </summary>
    /// <param name="body">The masked update, transported as four-byte floats. Only their bit patterns matter.</param>
    public void Fold(int slot, IUpdateSource body)
    {
        SecAggRule.Late.Require(
            Stage <= SecAggStage.Masking,
            $"The update from slot {slot} arrived too late, at stage {Stage}; the list of survivors is final, and the slot is "
            + $"treated as a drop-out.");
        Participant participant = RequireSender(slot, SecAggStage.Masking, Context);
        long length = (long)body.Length * sizeof(float), wanted = (long)Setting.BodyValues * sizeof(float);
        SecAggRule.WrongLength.Require(
            length == wanted, $"The masked update from slot {slot} is {length} bytes long; expected {wanted}.");
        AddBody(body);
        participant.Reached = SecAggStage.Signing;
    }

    /// <summary>Ends stage 2 and returns the survivor list to send to all survivors. Later updates are rejected.</summary>
    public SurvivorList CloseBodies()
    {
        int[] survivors = [.. Participants.Values.Where(one => one.Reached == SecAggStage.Signing).Select(one => one.Keys.Slot)];
        Close(
            SecAggStage.Masking, survivors.Length, Math.Max(Setting.SurvivorsMin, Setting.SignersMin(Participants.Count)),
            "masked updates arrived");
        Survivors = survivors;
        return new SurvivorList(Context, survivors);
    }

    /// <summary>Stage 3: accepts a survivor's signature of the list of survivors.</summary>
    public void Take(SurvivorSignature signature)
    {
        Participant participant = RequireSender(signature.Slot, SecAggStage.Signing, signature.Context);
        SecAggRule.BadSignature.Require(
            _verifier.Verify(signature.Slot, Cohort.SurvivorText(Survivors), signature.Signature),
            $"The signature from slot {signature.Slot} does not match the list of {Survivors.Length} survivors.");
        (participant.Signature, participant.Reached) = (signature, SecAggStage.Revealing);
    }

    /// <summary>Ends stage 3. <see cref="RequestFor"/> then returns the request for each client that signed.</summary>
    public void CloseSigning()
    {
        SurvivorSignature[] signatures = [.. Participants.Values.Select(one => one.Signature).OfType<SurvivorSignature>()];
        int signers = Setting.SignersMin(Participants.Count);
        bool isOpenable = HasEnough;

        // Abort if the signers hold too few shares to unmask the sum. A client reveals its shares at most twice per round, and
        // requesting them now would waste one of those chances.
        Close(SecAggStage.Signing, signatures.Length, signers, "survivors signed", () => SecAggRule.TooFew.Require(
            isOpenable,
            $"{signatures.Length} survivors signed in round {Setting.Round} attempt {Setting.Attempt}, but they do not hold "
            + $"enough shares to unmask the sum. The attempt was aborted; nothing was revealed."));
        Signatures = signatures[..signers];
    }

    /// <summary>
    /// Returns the unmask request for a client, or null if there is none for that client or this is not stage 4.
    /// </summary>
    public UnmaskRequest? RequestFor(int slot) => Stage == SecAggStage.Revealing && HasSigned(slot) ? AskOf(slot) : null;

    /// <summary>Stage 4: accepts a client's revealed shares.</summary>
    public void Take(RevealedShares shares)
    {
        Participant participant = RequireSender(shares.Slot, SecAggStage.Revealing, shares.Context);
        TakeRevealed(shares);
        participant.Reached = SecAggStage.Done;
    }

    /// <summary>
    /// Ends stage 4 and returns the unmasked sum over the survivors. Aborts the attempt if shares are missing or invalid, or if
    /// the total weight is out of range. Can be called only once.
    /// </summary>
    /// <param name="runner">Provides worker threads. The sum does not depend on the number of threads.</param>
    public SecAggSum Unmask(IRangeRunner runner)
    {
        RequireMessage(SecAggStage.Revealing, Context);
        return OrAbort(() =>
        {
            var sum = new SecAggSum(Setting, Open(runner), Survivors);
            long updates = Survivors.Sum(slot => (long)(Centres?[slot] ?? 1));
            SecAggRule.Weight.Require(
                sum.TotalWeight >= Survivors.Length && sum.TotalWeight <= updates * (Int128)Setting.Encoding.WeightMax,
                $"The weights of {updates} updates add up to {sum.TotalWeight}, but each must be from 1 to "
                + $"{Setting.Encoding.WeightMax}. A site sent an invalid update, so the sum was discarded.");
            Stage = SecAggStage.Done;
            return sum;
        });
    }

    /// <summary>Aborts the attempt: discards the sum and rejects all further messages.</summary>
    public void Abort()
    {
        ForgetSum();
        Stage = SecAggStage.Aborted;
    }

    /// <summary>
    /// Adds a masked update whose length and sender have been validated. If reading fails, the implementation restores the sum
    /// or aborts the attempt.
    /// </summary>
    private protected abstract void AddBody(IUpdateSource body);

    /// <summary>Called when the list of advertised keys is final.</summary>
    private protected abstract void Meet(int[] slots);

    /// <summary>Returns the slots with which a client shares its secrets, in ascending order.</summary>
    private protected abstract IReadOnlyList<int> ReceiversOf(int slot);

    private protected abstract void OpenSum();

    private protected abstract void ForgetSum();

    private protected abstract void TakeRevealed(RevealedShares shares);

    private protected abstract UnmaskRequest? AskOf(int slot);

    /// <summary>Whether the clients that have signed hold enough shares to unmask the sum.</summary>
    private protected abstract bool CanBeOpenedBySigners();

    /// <summary>Recovers the sum over the survivors as ring elements.</summary>
    private protected abstract float[] Open(IRangeRunner runner);

    private protected bool HasSigned(int slot) => Participants.GetValueOrDefault(slot)?.Signature is not null;

    private void Close(SecAggStage stage, int count, int least, string what, Action? further = null)
    {
        RequireMessage(stage, Context);
        OrAbort(() =>
        {
            SecAggRule.TooFew.Require(
                count >= least, $"Only {count} {what} in round {Setting.Round} attempt {Setting.Attempt}; at least {least} are "
                    + $"required. The attempt was aborted; nothing was revealed.");
            further?.Invoke();
            return Stage = stage + 1;
        });
    }

    private T OrAbort<T>(Func<T> step)
    {
        try
        {
            return step();
        }
        catch (SecAggException)
        {
            Abort();
            throw;
        }
    }

    private void RequireMessage(SecAggStage stage, Sha256Digest context)
    {
        SecAggRule.WrongStage.Require(Stage == stage, $"The message belongs to stage {stage}, but the attempt is at stage "
            + $"{Stage}.");
        SecAggRule.ForeignMessage.Require(
            context == Context, $"The message belongs to another round, attempt, model or configuration: its context digest is "
                + $"{context.Short}, but round {Setting.Round} attempt {Setting.Attempt} expects {Context.Short}.");
    }

    private Participant RequireSender(int slot, SecAggStage stage, Sha256Digest context)
    {
        RequireMessage(stage, context);
        Participant? participant = Participants.GetValueOrDefault(slot);
        RequireSlot(slot, participant?.Reached >= stage);
        SecAggRule.Duplicate.Require(
            participant!.Reached == stage, $"Slot {slot} has already replied in stage {stage}; only the first reply counts.");
        return participant;
    }

    private void RequireSlot(int slot, bool takesPart) =>
        SecAggRule.UnknownSlot.Require(
            takesPart, $"Slot {slot} is not participating in stage {Stage}: it is not in the cohort, or it missed an earlier "
                + $"stage.");

    private protected sealed class Participant(KeyAdvertisement keys)
    {
        public KeyAdvertisement Keys => keys;

        public SecAggStage Reached { get; set; }

        public SealedShares? Shares { get; set; }

        public SurvivorSignature? Signature { get; set; }

        public List<SecretShare> Revealed { get; } = [];
    }
}
