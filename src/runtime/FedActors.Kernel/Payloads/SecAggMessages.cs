namespace FedActors.Core.SecureAggregation;

/// <summary>
/// The aggregator's request in a stage of secure aggregation. Stage 0 has no such request, because the training task starts
/// that stage.
/// </summary>
internal abstract record SecAggAsk
{
    private SecAggAsk()
    {
    }

    public abstract SecAggStage Stage { get; }

    /// <summary>Stage 1: asks the client to send shares of its secrets to its neighbours in this cohort.</summary>
    public sealed record Share(NeighbourKeys Cohort, IReadOnlyList<byte[]> Certificates) : SecAggAsk
    {
        public override SecAggStage Stage => SecAggStage.Sharing;
    }

    /// <summary>Stage 2: asks the client to mask its update once training has finished.</summary>
    public sealed record Mask(ShareInbox Inbox) : SecAggAsk
    {
        public override SecAggStage Stage => SecAggStage.Masking;
    }

    /// <summary>Stage 3: asks the client to sign the list of clients whose updates are in the sum.</summary>
    public sealed record Sign(SurvivorList Survivors) : SecAggAsk
    {
        public override SecAggStage Stage => SecAggStage.Signing;
    }

    /// <summary>Stage 4: asks the client to reveal secret shares.</summary>
    public sealed record Reveal(UnmaskRequest Request) : SecAggAsk
    {
        public override SecAggStage Stage => SecAggStage.Revealing;
    }
}

/// <summary>A client's reply in a stage of secure aggregation.</summary>
internal abstract record SecAggReply
{
    private SecAggReply()
    {
    }

    public abstract SecAggStage Stage { get; }

    /// <summary>Stage 0: the client's public keys, and the certificate of the site that signed them.</summary>
    public sealed record Keys(KeyAdvertisement Advertisement, byte[] Certificate) : SecAggReply
    {
        public override SecAggStage Stage => SecAggStage.Advertising;
    }

    /// <summary>Stage 1: the client's encrypted secret shares.</summary>
    public sealed record Shares(SealedShares Sealed) : SecAggReply
    {
        public override SecAggStage Stage => SecAggStage.Sharing;
    }

    /// <summary>Stage 3: the client's signature of the survivor list.</summary>
    public sealed record Signature(SurvivorSignature Signed) : SecAggReply
    {
        public override SecAggStage Stage => SecAggStage.Signing;
    }

    /// <summary>Stage 4: the shares that the client reveals.</summary>
    public sealed record Revealed(RevealedShares Opened) : SecAggReply
    {
        public override SecAggStage Stage => SecAggStage.Revealing;
    }
}

/// <summary>The stage of a secure aggregation round. Stages occur in this order and are never repeated.</summary>
internal enum SecAggStage
{
    Advertising,
    Sharing,

    /// <summary>Clients mask and upload their updates, and the aggregator adds them.</summary>
    Masking,
    Signing,

    /// <summary>The remaining clients reveal the secret shares that unmask the sum.</summary>
    Revealing,
    Done,
    Aborted,
}

/// <summary>Stage 0, client to server: fresh public keys, signed with the identity of the site.</summary>
/// <param name="MaskKey">The key-agreement key from which masks, or the tags of encrypted updates, are derived.</param>
/// <param name="Signature">The site's signature over the protocol parameters, the slot and all keys.</param>
/// <param name="SumKey">
/// The client's Paillier public key, under which sums are encrypted; null if the client is not a key holder.
/// </param>
internal sealed record KeyAdvertisement(
    Sha256Digest Context, int Slot, AgreementPoint ShareKey, AgreementPoint MaskKey, byte[] Signature, PaillierPublicKey? SumKey = null);

/// <summary>
/// Stage 1, server to every client: the public keys of the whole cohort. Each client needs all the keys, because the neighbour
/// graph is derived from them.
/// </summary>
/// <param name="Advertised">The clients' signed public keys, in ascending slot order.</param>
internal sealed record NeighbourKeys(Sha256Digest Context, IReadOnlyList<KeyAdvertisement> Advertised);

/// <summary>Stage 1, client to server: the shares of the client's two secrets, encrypted for each neighbour.</summary>
/// <param name="Cohort">The digest of the key list that the client received.</param>
/// <param name="SelfMask">
/// The digest of the client's self-mask secret, which is used to detect an incorrectly reconstructed secret.
/// </param>
/// <param name="Shares">One share per neighbour, in ascending slot order.</param>
internal sealed record SealedShares(
    Sha256Digest Context, Sha256Digest Cohort, int Slot, Sha256Digest SelfMask, IReadOnlyList<SealedShare> Shares);

/// <summary>Stage 2, server to client: the secret shares that the client's neighbours encrypted for it.</summary>
/// <param name="Shares">The shares, identified by sender, in ascending slot order.</param>
internal sealed record ShareInbox(Sha256Digest Context, IReadOnlyList<SealedShare> Shares);

/// <summary>
/// Stage 3, server to every survivor: the list of survivors, that is, the clients whose updates are in the sum.
/// </summary>
/// <param name="Survivors">The slots of the clients whose updates are in the sum, in ascending order.</param>
internal sealed record SurvivorList(Sha256Digest Context, IReadOnlyList<int> Survivors)
{
    /// <summary>Each survivor's <c>UpdateNote.InputTag</c>; null unless every survivor has sent one.</summary>
    internal IReadOnlyList<byte[]>? Tags { get; init; }
}

/// <summary>
/// Stage 3, client to server: the client's signature on the survivor list. The client will reveal shares for this list only.
/// </summary>
/// <param name="Signature">The site's signature over the protocol parameters, the cohort and the survivor list.</param>
internal sealed record SurvivorSignature(Sha256Digest Context, int Slot, byte[] Signature);

/// <summary>
/// Stage 4, server to client: the shares that the server requests, and other clients' signatures of the survivor list.
/// </summary>
/// <param name="Alive">The surviving neighbours, whose self-masks must be removed, in ascending order.</param>
/// <param name="Dropped">The neighbours that dropped out, whose pair masks must be removed, in ascending order.</param>
/// <param name="Signatures">
/// Signatures of the survivor list by distinct clients. The protocol parameters determine how many signatures are required.
/// </param>
/// <param name="Sum">
/// The sum encrypted under this client's key, <see cref="SecAggSetting.SumLength"/> bytes long; null if updates are masked.
/// </param>
internal sealed record UnmaskRequest(
    Sha256Digest Context, IReadOnlyList<int> Alive, IReadOnlyList<int> Dropped, IReadOnlyList<SurvivorSignature> Signatures, byte[]? Sum = null);

/// <summary>
/// Stage 4, client to server: the revealed secret shares. For each requested neighbour, the client reveals a share of exactly
/// one of that neighbour's two secrets.
/// </summary>
/// <param name="Alive">Shares of the survivors' self-masks.</param>
/// <param name="Dropped">Shares of the mask keys of the clients that dropped out.</param>
/// <param name="Sum">This client's decrypted share of the sum, eight bytes per element; null if updates are masked.</param>
internal sealed record RevealedShares(
    Sha256Digest Context, int Slot, IReadOnlyList<RevealedShare> Alive, IReadOnlyList<RevealedShare> Dropped, byte[]? Sum = null);

/// <summary>An unencrypted share of one of a client's secrets.</summary>
/// <param name="Owner">The slot of the client that owns the secret.</param>
internal sealed record RevealedShare(int Owner, byte[] Bytes)
{
    internal const int Length = 32;
}

/// <summary>
/// The shares of both secrets of one client, encrypted for one neighbour and bound to the protocol parameters, cohort, sender
/// and receiver.
/// </summary>
/// <param name="Slot">
/// The peer's slot: the receiver when sent to the server, and the sender when forwarded to the neighbour.
/// </param>
/// <param name="Bytes">The ciphertext and a 16-byte tag, <see cref="Length"/> bytes in total.</param>
internal sealed record SealedShare(int Slot, byte[] Bytes)
{
    public const int Length = (2 * RevealedShare.Length) + 16;
}
