namespace FedActors.Core.SecureAggregation;

/// <summary>What the aggregator asks of a client in a stage of secure aggregation; stage 0 is asked for by the task itself.</summary>
public abstract record SecAggAsk
{
    private SecAggAsk()
    {
    }

    public abstract SecAggStage Stage { get; }

    /// <summary>Stage 1: share your secrets with your neighbours among these.</summary>
    public sealed record Share(NeighbourKeys Cohort, IReadOnlyList<byte[]> Certificates) : SecAggAsk
    {
        public override SecAggStage Stage => SecAggStage.Sharing;
    }

    /// <summary>Stage 2: mask your update, once it is trained.</summary>
    public sealed record Mask(ShareInbox Inbox) : SecAggAsk
    {
        public override SecAggStage Stage => SecAggStage.Masking;
    }

    /// <summary>Stage 3: sign who survived.</summary>
    public sealed record Sign(SurvivorList Survivors) : SecAggAsk
    {
        public override SecAggStage Stage => SecAggStage.Signing;
    }

    /// <summary>Stage 4: reveal shares.</summary>
    public sealed record Reveal(UnmaskRequest Request) : SecAggAsk
    {
        public override SecAggStage Stage => SecAggStage.Revealing;
    }
}

/// <summary>What a client says in a stage of secure aggregation.</summary>
public abstract record SecAggReply
{
    private SecAggReply()
    {
    }

    public abstract SecAggStage Stage { get; }

    /// <summary>Stage 0: its keys, and the certificate of the site that signed them.</summary>
    public sealed record Keys(KeyAdvertisement Advertisement, byte[] Certificate) : SecAggReply
    {
        public override SecAggStage Stage => SecAggStage.Advertising;
    }

    /// <summary>Stage 1: its sealed shares.</summary>
    public sealed record Shares(SealedShares Sealed) : SecAggReply
    {
        public override SecAggStage Stage => SecAggStage.Sharing;
    }

    /// <summary>Stage 3: its signature of the survivors.</summary>
    public sealed record Signature(SurvivorSignature Signed) : SecAggReply
    {
        public override SecAggStage Stage => SecAggStage.Signing;
    }

    /// <summary>Stage 4: the shares it reveals.</summary>
    public sealed record Revealed(RevealedShares Opened) : SecAggReply
    {
        public override SecAggStage Stage => SecAggStage.Revealing;
    }
}

/// <summary>Where a round of secure aggregation stands; stages are taken in this order and never twice.</summary>
public enum SecAggStage
{
    Advertising,
    Sharing,

    /// <summary>Masked bodies are being made and added.</summary>
    Masking,
    Signing,

    /// <summary>The survivors reveal the shares that unmask the sum.</summary>
    Revealing,
    Done,
    Aborted,
}

/// <summary>Stage 0, client to server: fresh public keys, signed with the identity of the site.</summary>
/// <param name="MaskKey">The key from which masks, or tags of encrypted updates, are agreed.</param>
/// <param name="Signature">The signature of the site over setting, slot and all keys.</param>
/// <param name="SumKey">The key under which sums are encrypted for this client; null where it holds none.</param>
public sealed record KeyAdvertisement(
    Sha256Digest Context, int Slot, AgreementPoint ShareKey, AgreementPoint MaskKey, byte[] Signature, PaillierPublicKey? SumKey = null);

/// <summary>Stage 1, server to every client: all advertisements, because the graph of neighbours follows from all keys.</summary>
/// <param name="Advertised">In rising order of slots.</param>
public sealed record NeighbourKeys(Sha256Digest Context, IReadOnlyList<KeyAdvertisement> Advertised);

/// <summary>Stage 1, client to server: the shares of its two secrets, sealed for each neighbour.</summary>
/// <param name="Cohort">Digest of the list of keys the client was shown.</param>
/// <param name="SelfMask">Digest of the secret behind its own mask, so that a false reconstruction is noticed.</param>
/// <param name="Shares">One for each neighbour, in rising order.</param>
public sealed record SealedShares(
    Sha256Digest Context, Sha256Digest Cohort, int Slot, Sha256Digest SelfMask, IReadOnlyList<SealedShare> Shares);

/// <summary>Stage 2, server to client: what its neighbours sealed for it.</summary>
/// <param name="Shares">Named by their senders, in rising order.</param>
public sealed record ShareInbox(Sha256Digest Context, IReadOnlyList<SealedShare> Shares);

/// <summary>Stage 3, server to every survivor: whose bodies are in the sum.</summary>
/// <param name="Survivors">Slots in rising order.</param>
public sealed record SurvivorList(Sha256Digest Context, IReadOnlyList<int> Survivors);

/// <summary>Stage 3, client to server: the one list of survivors for which the client will reveal shares.</summary>
/// <param name="Signature">The signature of the site over setting, cohort and list.</param>
public sealed record SurvivorSignature(Sha256Digest Context, int Slot, byte[] Signature);

/// <summary>Stage 4, server to client: which secrets of its neighbours it wants shares of, and who else signed the list of survivors.</summary>
/// <param name="Alive">Surviving neighbours whose own mask is to go, in rising order.</param>
/// <param name="Dropped">Neighbours that dropped out and whose pair masks are to go, in rising order.</param>
/// <param name="Signatures">By distinct survivors, as many as the setting demands.</param>
/// <param name="Sum">Where updates are encrypted: the sum under this client's key, <see cref="SecAggSetting.SumLength"/> bytes; else null.</param>
public sealed record UnmaskRequest(
    Sha256Digest Context, IReadOnlyList<int> Alive, IReadOnlyList<int> Dropped, IReadOnlyList<SurvivorSignature> Signatures, byte[]? Sum = null);

/// <summary>Stage 4, client to server: of each neighbour that was asked for, the share of one secret.</summary>
/// <param name="Alive">Shares of the own masks of survivors.</param>
/// <param name="Dropped">Shares of the mask keys of those that dropped out.</param>
/// <param name="Sum">Where updates are encrypted: this client's share of their sum, eight bytes an element; else null.</param>
public sealed record RevealedShares(
    Sha256Digest Context, int Slot, IReadOnlyList<RevealedShare> Alive, IReadOnlyList<RevealedShare> Dropped, byte[]? Sum = null);

/// <summary>A share of one secret of one client, in the clear.</summary>
/// <param name="Owner">The slot of the client whose secret it is.</param>
public sealed record RevealedShare(int Owner, byte[] Bytes)
{
    internal const int Length = 32;
}

/// <summary>The shares of both secrets of one client, sealed for one neighbour and bound to setting, cohort, sender and receiver.</summary>
/// <param name="Slot">The other end: the receiver on the way to the server, the sender on the way to the neighbour.</param>
/// <param name="Bytes">Cipher text and a tag of 16 bytes, <see cref="Length"/> bytes in all.</param>
public sealed record SealedShare(int Slot, byte[] Bytes)
{
    public const int Length = (2 * RevealedShare.Length) + 16;
}
