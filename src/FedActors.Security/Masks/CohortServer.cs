namespace FedActors.Security.Masks;

/// <summary>
/// The aggregator's part in one attempt at one round in which only the sum of updates is seen: collects each stage's messages,
/// adds bodies, and opens the sum. What peers send and breaks a rule is refused with a <see cref="SecAggException"/> and changes
/// nothing. Each stage is closed by the host, when all have answered or the deadline has passed; with too few answers the attempt
/// is aborted and its sum forgotten.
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

    /// <summary>Whether what was revealed opens the sum.</summary>
    public abstract bool CanUnmask { get; }

    /// <summary>
    /// Whether stage 3 or 4 can end with what has come: who signed can open the sum, or what was revealed does.
    /// </summary>
    public bool HasEnough => Stage == SecAggStage.Signing
        ? _isOpenable || (_isOpenable = Answers >= Setting.SignersMin(Participants.Count) && CanBeOpenedBySigners())
        : CanUnmask;

    /// <summary>How many updates the body of each slot is the sum of; null if each is one.</summary>
    public IReadOnlyList<int>? Centres { get; init; }

    private protected SecAggSetting Setting { get; }

    private protected Sha256Digest Context { get; }

    private protected SortedDictionary<int, Participant> Participants { get; } = [];

    /// <summary>What keys and seals are bound to, from stage 1 on.</summary>
    private protected CohortContext Cohort { get; private set; }

    /// <summary>Whose bodies are in the sum, in rising order.</summary>
    private protected int[] Survivors { get; private set; } = [];

    private protected SurvivorSignature[] Signatures { get; private set; } = [];

    /// <summary>Stage 0: takes a client's keys.</summary>
    public void Take(KeyAdvertisement keys)
    {
        RequireMessage(SecAggStage.Advertising, keys.Context);
        RequireSlot(keys.Slot, keys.Slot >= 0 && keys.Slot < Setting.CohortMax);
        Sha256Digest share = Sha256Digest.Of(keys.ShareKey.Bytes), mask = Sha256Digest.Of(keys.MaskKey.Bytes);
        SecAggRule.Duplicate.Require(
            !Participants.ContainsKey(keys.Slot) && share != mask && !_keys.Contains(share) && !_keys.Contains(mask),
            $"Slot {keys.Slot} has advertised already, or a key of its was advertised before.");
        Setting.RequireSumKey(keys);
        SecAggRule.BadSignature.Require(
            _verifier.Verify(keys.Slot, CohortContext.AdvertisementText(keys), keys.Signature),
            $"The keys of slot {keys.Slot} are not signed by its site for this attempt.");
        _keys.Add(share);
        _keys.Add(mask);
        Participants.Add(keys.Slot, new Participant(keys) { Reached = SecAggStage.Sharing });
    }

    /// <summary>Ends stage 0; the keys go to everybody who advertised.</summary>
    public NeighbourKeys CloseAdvertising()
    {
        KeyAdvertisement[] advertised = [.. Participants.Values.Select(one => one.Keys)];
        Close(
            SecAggStage.Advertising, advertised.Length, Setting.ParticipantsMin, "clients advertised keys",
            () => Setting.RequireSumKeys(advertised));
        Cohort = new CohortContext(Context, CohortContext.CohortOf(Context, advertised));
        Meet([.. Participants.Keys]);
        return new NeighbourKeys(Context, advertised);
    }

    /// <summary>Stage 1: takes a client's sealed shares.</summary>
    public void Take(SealedShares shares)
    {
        Participant participant = RequireSender(shares.Slot, SecAggStage.Sharing, shares.Context);
        SecAggRule.ForeignMessage.Require(
            shares.Cohort == Cohort.Cohort, $"Slot {shares.Slot} shared its secrets for another list of keys.");
        IReadOnlyList<int> neighbours = ReceiversOf(shares.Slot);
        SecAggRule.UnknownSlot.Require(
            shares.Shares.Select(share => share.Slot).SequenceEqual(neighbours),
            $"Slot {shares.Slot} sent {shares.Shares.Count} shares; one for each of its {neighbours.Count} neighbours, in rising order, is wanted.");
        SecAggRule.WrongLength.Require(
            shares.Shares.All(share => share.Bytes.Length == SealedShare.Length),
            $"A sealed share of slot {shares.Slot} has not the {SealedShare.Length} bytes that are wanted.");
        (participant.Shares, participant.Reached) = (shares, SecAggStage.Masking);
    }

    /// <summary>Ends stage 1; <see cref="InboxOf"/> says what goes to each client that shared.</summary>
    public void CloseSharing()
    {
        Close(
            SecAggStage.Sharing, Participants.Values.Count(one => one.Shares is not null), Setting.ParticipantsMin,
            "clients shared their secrets");
        OpenSum();
    }

    /// <summary>
    /// What the neighbours of a client sealed for it; null if the client has not shared itself, and in other stages.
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
    /// Stage 2: adds a body from where it lies. Where reading fails, what was added is taken out before the failure is rethrown.
    /// </summary>
    /// <param name="body">Travels as floats do, four bytes each; what they mean as floats is of no interest.</param>
    public void Fold(int slot, IUpdateSource body)
    {
        SecAggRule.Late.Require(
            Stage <= SecAggStage.Masking,
            $"The body of slot {slot} came at stage {Stage}; the survivors are settled, and its secrets may be asked for as those of a drop-out.");
        Participant participant = RequireSender(slot, SecAggStage.Masking, Context);
        long length = (long)body.Length * sizeof(float), wanted = (long)Setting.BodyValues * sizeof(float);
        SecAggRule.WrongLength.Require(
            length == wanted, $"The body of slot {slot} has {length} bytes; the setting says {wanted}.");
        AddBody(body);
        participant.Reached = SecAggStage.Signing;
    }

    /// <summary>Ends stage 2; the list goes to all survivors. From now on no body is taken any more.</summary>
    public SurvivorList CloseBodies()
    {
        int[] survivors = [.. Participants.Values.Where(one => one.Reached == SecAggStage.Signing).Select(one => one.Keys.Slot)];
        Close(
            SecAggStage.Masking, survivors.Length, Math.Max(Setting.SurvivorsMin, Setting.SignersMin(Participants.Count)),
            "bodies came");
        Survivors = survivors;
        return new SurvivorList(Context, survivors);
    }

    /// <summary>Stage 3: takes a survivor's signature of the list of survivors.</summary>
    public void Take(SurvivorSignature signature)
    {
        Participant participant = RequireSender(signature.Slot, SecAggStage.Signing, signature.Context);
        SecAggRule.BadSignature.Require(
            _verifier.Verify(signature.Slot, Cohort.SurvivorText(Survivors), signature.Signature),
            $"Slot {signature.Slot} did not sign the list of {Survivors.Length} survivors.");
        (participant.Signature, participant.Reached) = (signature, SecAggStage.Revealing);
    }

    /// <summary>Ends stage 3; <see cref="RequestFor"/> says what goes to each client that signed.</summary>
    public void CloseSigning()
    {
        SurvivorSignature[] signatures = [.. Participants.Values.Select(one => one.Signature).OfType<SurvivorSignature>()];
        int signers = Setting.SignersMin(Participants.Count);
        bool isOpenable = HasEnough;

        // Asked all the same, they would reveal shares for nothing, and a client does so only twice for a round.
        Close(SecAggStage.Signing, signatures.Length, signers, "survivors signed", () => SecAggRule.TooFew.Require(
            isOpenable,
            $"{signatures.Length} survivors signed in round {Setting.Round} attempt {Setting.Attempt}, and do not hold enough shares to open the sum. The attempt is given up, nothing was revealed."));
        Signatures = signatures[..signers];
    }

    /// <summary>What a client is asked to reveal; null for clients that are asked nothing, and in other stages.</summary>
    public UnmaskRequest? RequestFor(int slot) => Stage == SecAggStage.Revealing && HasSigned(slot) ? AskOf(slot) : null;

    /// <summary>Stage 4: takes what a client reveals.</summary>
    public void Take(RevealedShares shares)
    {
        Participant participant = RequireSender(shares.Slot, SecAggStage.Revealing, shares.Context);
        TakeRevealed(shares);
        participant.Reached = SecAggStage.Done;
    }

    /// <summary>
    /// Ends stage 4: opens the sum over the survivors and hands it over; aborts where too little was revealed, where it is false,
    /// or where the weight is impossible. Happens at most once.
    /// </summary>
    /// <param name="runner">Lends threads; the sum does not depend on how many.</param>
    public SecAggSum Unmask(IRangeRunner runner)
    {
        RequireMessage(SecAggStage.Revealing, Context);
        return OrAbort(() =>
        {
            var sum = new SecAggSum(Setting, Open(runner), Survivors);
            long updates = Survivors.Sum(slot => (long)(Centres?[slot] ?? 1));
            SecAggRule.Weight.Require(
                sum.TotalWeight >= Survivors.Length && sum.TotalWeight <= updates * (Int128)Setting.Encoding.WeightMax,
                $"The weights of {updates} updates add up to {sum.TotalWeight}; each is from 1 to {Setting.Encoding.WeightMax}. A client has sent what it must not; the sum is thrown away.");
            Stage = SecAggStage.Done;
            return sum;
        });
    }

    /// <summary>Gives the attempt up: the sum is forgotten, and nothing more is taken.</summary>
    public void Abort()
    {
        ForgetSum();
        Stage = SecAggStage.Aborted;
    }

    /// <summary>
    /// Adds a body of the right length from a client that may send one. Where reading fails the sum is as it was, or the attempt
    /// is given up.
    /// </summary>
    private protected abstract void AddBody(IUpdateSource body);

    /// <summary>All keys are there.</summary>
    private protected abstract void Meet(int[] slots);

    /// <summary>With whom a client shares secrets, in rising order.</summary>
    private protected abstract IReadOnlyList<int> ReceiversOf(int slot);

    private protected abstract void OpenSum();

    private protected abstract void ForgetSum();

    private protected abstract void TakeRevealed(RevealedShares shares);

    private protected abstract UnmaskRequest? AskOf(int slot);

    /// <summary>Whether those that have signed can open the sum, if all of them reveal what they are asked for.</summary>
    private protected abstract bool CanBeOpenedBySigners();

    /// <summary>Gives the sum over the survivors back, as the ring's elements.</summary>
    private protected abstract float[] Open(IRangeRunner runner);

    private protected bool HasSigned(int slot) => Participants.GetValueOrDefault(slot)?.Signature is not null;

    private void Close(SecAggStage stage, int count, int least, string what, Action? further = null)
    {
        RequireMessage(stage, Context);
        OrAbort(() =>
        {
            SecAggRule.TooFew.Require(
                count >= least, $"{count} {what} in round {Setting.Round} attempt {Setting.Attempt}; at least {least} must. The attempt is given up, nothing was revealed.");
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
        SecAggRule.WrongStage.Require(Stage == stage, $"This belongs to stage {stage}; the attempt is at {Stage}.");
        SecAggRule.ForeignMessage.Require(
            context == Context, $"The message is bound to {context.Short}; round {Setting.Round} attempt {Setting.Attempt} with this model and setting is {Context.Short}.");
    }

    private Participant RequireSender(int slot, SecAggStage stage, Sha256Digest context)
    {
        RequireMessage(stage, context);
        Participant? participant = Participants.GetValueOrDefault(slot);
        RequireSlot(slot, participant?.Reached >= stage);
        SecAggRule.Duplicate.Require(
            participant!.Reached == stage, $"Slot {slot} has answered in stage {stage} already; the first answer counts.");
        return participant;
    }

    private void RequireSlot(int slot, bool takesPart) =>
        SecAggRule.UnknownSlot.Require(
            takesPart, $"Slot {slot} takes no part in stage {Stage}: it is none of the cohort, or has missed a stage.");

    private protected sealed class Participant(KeyAdvertisement keys)
    {
        public KeyAdvertisement Keys => keys;

        public SecAggStage Reached { get; set; }

        public SealedShares? Shares { get; set; }

        public SurvivorSignature? Signature { get; set; }

        public List<SecretShare> Revealed { get; } = [];
    }
}
