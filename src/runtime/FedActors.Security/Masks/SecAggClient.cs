namespace FedActors.Security.Masks;

/// <summary>
/// A client that masks its update with a self mask and with one pairwise mask per neighbour. The pairwise masks cancel in the
/// sum.
/// </summary>
/// <remarks>
/// K. Bonawitz et al., CCS 2017, over the graph of J. Bell et al., CCS 2020. In addition, each client publishes a digest of its
/// self-mask secret so that invalid shares can be detected.
/// </remarks>
/// <param name="setting">The attempt's settings, with the digest of the model that this client actually received.</param>
internal sealed class SecAggClient(
    SecAggSetting setting, int slot, ISecretRandomness randomness, ISiteSigner signer, ISiteVerifier verifier)
    : CohortClient(setting, slot, randomness, signer, verifier)
{
    private readonly byte[] _selfSecret = new byte[SecretSharing.SecretLength];
    private readonly SortedDictionary<int, Neighbour> _neighbours = [];

    public override void Hide(ShareInbox inbox, Span<byte> ring, Span<byte> body)
    {
        if (body.Length != Setting.BodyLength)
        {
            throw new ArgumentException(
                $"The body is {body.Length} bytes long; expected {Setting.BodyLength}.", nameof(body));
        }

        using SiteMasks masks = OpenMasks(inbox);
        for (int at = 0; at < Setting.BodyValues; at += MaskStream.ChunkValues)
        {
            masks.Apply(MemoryMarshal.Cast<byte, float>(body), at);
        }
    }

    /// <summary>Accepts the neighbours' shares, and derives the masks. This succeeds only once.</summary>
    internal SiteMasks OpenMasks(ShareInbox inbox)
    {
        AcceptShares(inbox);
        KeyValuePair<int, Neighbour>[] masking = [.. _neighbours.Where(one => one.Value.HasShares)];
        byte[][] agreements = MaskKey!.Agree([.. masking.Select(one => one.Value.MaskKey)]);
        var masks = new SiteMasks(Setting);
        masks.Add(Cohort.Key(_selfSecret, KeyPurpose.SelfMask, Slot, Slot), isSubtracted: false);
        for (int i = 0; i < masking.Length; i++)
        {
            masks.Add(Cohort.PairKey(agreements[i], Slot, masking[i].Key), isSubtracted: Slot > masking[i].Key);
            CryptographicOperations.ZeroMemory(agreements[i]);
        }

        return masks;
    }

    /// <summary>
    /// The first half of stage 2: decrypts and stores the neighbours' shares. A client that stops here sends no update.
    /// </summary>
    internal void AcceptShares(ShareInbox inbox)
    {
        RequireMessage(SecAggStage.Masking, inbox.Context);
        SlotList.Require([.. inbox.Shares.Select(share => share.Slot)], Setting.CohortMax, "The inbox");
        foreach (SealedShare share in inbox.Shares)
        {
            SecAggRule.UnknownSlot.Require(
                _neighbours.ContainsKey(share.Slot), $"Slot {share.Slot} is not a neighbour of slot {Slot}.");
        }

        SecAggRule.TooFew.Require(
            inbox.Shares.Count >= Setting.Threshold,
            $"Only {inbox.Shares.Count} neighbours shared their secrets; at least {Setting.Threshold} are required.");
        (SecretShare OfSelf, SecretShare OfKey)[] opened = [.. inbox.Shares.Select(Opened)];
        for (int i = 0; i < opened.Length; i++)
        {
            Neighbour neighbour = _neighbours[inbox.Shares[i].Slot];
            (neighbour.OfSelf, neighbour.OfKey) = (opened[i].OfSelf, opened[i].OfKey);
        }

        Stage = SecAggStage.Signing;
    }

    private protected override IEnumerable<int> PeersAmong(int[] slots, CohortContext cohort) =>
        CohortGraph.Build(slots, Setting.Degree, cohort.Cohort).NeighboursOf(Slot);

    private protected override Sha256Digest MeetPeers(KeyAdvertisement[] peers, out SealedShare[] sealedShares)
    {
        byte[][] agreements = ShareKey!.Agree([.. peers.Select(one => one.ShareKey)]);
        for (int i = 0; i < peers.Length; i++)
        {
            _neighbours.Add(peers[i].Slot, new Neighbour(peers[i], agreements[i]));
        }

        Randomness.Fill(_selfSecret);
        int[] neighbours = [.. _neighbours.Keys];
        SecretShare[] ofSelf = SecretSharing.Split(_selfSecret, neighbours, Setting.Threshold, Randomness);
        SecretShare[] ofKey = SecretSharing.Split(MaskKey!.Secret, neighbours, Setting.Threshold, Randomness);
        sealedShares = new SealedShare[neighbours.Length];
        Span<byte> plain = stackalloc byte[ShareSeal.PlainLength];
        for (int i = 0; i < neighbours.Length; i++)
        {
            int to = neighbours[i];
            ofSelf[i].CopyTo(plain);
            ofKey[i].CopyTo(plain[SecretShare.Length..]);
            byte[] key = Cohort.Key(_neighbours[to].Agreement, KeyPurpose.Share, Slot, to);
            sealedShares[i] = new SealedShare(to, ShareSeal.Seal(key, Cohort.Label(KeyPurpose.Share, Slot, to), plain));
        }

        CryptographicOperations.ZeroMemory(plain);
        return Cohort.SelfMaskDigest(_selfSecret, Slot);
    }

    private protected override bool HasSharedWith(int slot) =>
        !_neighbours.TryGetValue(slot, out Neighbour? neighbour) || neighbour.HasShares;

    private protected override void RequireAsked(UnmaskRequest request)
    {
        SlotList.Require(request.Alive, Setting.CohortMax, "The list of surviving sites");
        SlotList.Require(request.Dropped, Setting.CohortMax, "The list of dropped sites");
        foreach (int slot in request.Alive.Concat(request.Dropped))
        {
            SecAggRule.UnknownSlot.Require(
                _neighbours.GetValueOrDefault(slot)?.HasShares == true, $"Slot {Slot} holds no shares of the secrets of slot "
                    + $"{slot}.");
        }

        // The signed survivor list determines which of a neighbour's two secrets may be revealed, so the server never obtains
        // both.
        HashSet<int> survivors = [.. Survivors];
        int wrong = request.Alive.Where(slot => !survivors.Contains(slot)).Concat(request.Dropped.Where(survivors.Contains)).FirstOrDefault(-1);
        SecAggRule.BothSecrets.Require(
            wrong < 0, $"The request lists slot {wrong} as {(survivors.Contains(wrong) ? "dropped" : "surviving")}, which "
                + $"contradicts the signed list of survivors.");
    }

    private protected override RevealedShares Open(UnmaskRequest request) => Answer(
        [.. request.Alive.Select(slot => new RevealedShare(slot, _neighbours[slot].OfSelf!.Value.ToArray()))],
        [.. request.Dropped.Select(slot => new RevealedShare(slot, _neighbours[slot].OfKey!.Value.ToArray()))]);

    private protected override void Forget()
    {
        CryptographicOperations.ZeroMemory(_selfSecret);
        foreach (Neighbour neighbour in _neighbours.Values)
        {
            neighbour.Forget();
        }
    }

    private (SecretShare OfSelf, SecretShare OfKey) Opened(SealedShare share)
    {
        Span<byte> plain = stackalloc byte[ShareSeal.PlainLength];
        byte[] key = Cohort.Key(_neighbours[share.Slot].Agreement, KeyPurpose.Share, share.Slot, Slot);
        SecAggRule.BadShare.Require(
            ShareSeal.Open(key, Cohort.Label(KeyPurpose.Share, share.Slot, Slot), share.Bytes, plain),
            $"The share from slot {share.Slot} cannot be decrypted: it is corrupt, or was not encrypted for slot {Slot} in this "
            + $"attempt.");
        var opened = (SecretShare.Read(Slot, plain[..SecretShare.Length])!.Value, SecretShare.Read(Slot, plain[SecretShare.Length..])!.Value);
        CryptographicOperations.ZeroMemory(plain);
        return opened;
    }

    /// <summary>
    /// This client's state for one neighbour. The shares are null until the neighbour's encrypted shares arrive.
    /// </summary>
    private sealed class Neighbour(KeyAdvertisement keys, byte[] agreement)
    {
        public AgreementPoint MaskKey => keys.MaskKey;

        public byte[] Agreement => agreement;

        public SecretShare? OfSelf { get; set; }

        public SecretShare? OfKey { get; set; }

        public bool HasShares => OfSelf is not null;

        public void Forget()
        {
            CryptographicOperations.ZeroMemory(agreement);
            (OfSelf, OfKey) = (null, null);
        }
    }
}
