namespace FedActors.Core.Receipts;

/// <summary>What a site says of an update it hands over, in words that it signs.</summary>
/// <param name="Body">Digest of the body as it was sent: of the masked one where updates are masked.</param>
/// <param name="Nonce">128 bits drawn at the site, so that two receipts never have the same words.</param>
public sealed record UpdateReceipt(
    string RunId, TaskKey Key, ClientId Client, Sha256Digest Model, Sha256Digest Body, long Examples, Guid Nonce, Sha256Digest Certificate)
{
    private const int FormatVersion = 1;

    /// <summary>Canonical JSON: fixed order of members, no white space. It names itself, so that nothing else can be taken for it.</summary>
    public byte[] Text() => Encoding.UTF8.GetBytes(
        $$"""{"receipt":"fedactors-update","format":{{FormatVersion}},"run":"{{JsonEncodedText.Encode(RunId)}}","round":{{Key.Round.Value}},"attempt":{{Key.Attempt}},"slot":"""
        + $$"""{{Key.Slot}},"client":{{Client.Value}},"model":"{{Model}}","body":"{{Body}}","examples":{{Examples}},"nonce":"{{Nonce:N}}","certificate":"{{Certificate}}"}""");
}

/// <summary>A receipt with the site's signature: what the aggregator keeps and what a round's record stands for.</summary>
public sealed record SignedReceipt(UpdateReceipt Receipt, ReceiptSeal Seal)
{
    public Sha256Digest Leaf => MerkleTree.Leaf([.. Receipt.Text(), .. Seal.Signature]);

    /// <summary>Why this is not what that client signed, as a sentence; null where it is.</summary>
    public string? Validate(ISiteBook book)
    {
        ClientId site = book.Note(Receipt.Key.Slot, Seal.Certificate, out string? refusal);
        return refusal is not null ? $"the receipt's certificate is refused: {refusal}"
            : site != Receipt.Client ? $"the receipt is signed by site {site}; the update is that of site {Receipt.Client}"
            : !book.Verify(Receipt.Key.Slot, Receipt.Text(), Seal.Signature) ? "the receipt's signature does not fit its words"
            : null;
    }

    public static Sha256Digest? RootOf(IReadOnlyList<SignedReceipt> receipts) =>
        receipts.Count == 0 ? null : MerkleTree.Root([.. receipts.Select(receipt => receipt.Leaf)]);
}

/// <summary>
/// A receipt that the aggregator has committed: with the proof that it is among those of the round, and the aggregator's signature that the
/// round's record is this one. Whoever has it can show later that the update was counted, or that a record was changed.
/// </summary>
/// <param name="Round">The round that counted it: a later one than the receipt's where it was carried over.</param>
/// <param name="Index">The receipt's place among them.</param>
/// <param name="Certificate">The aggregator's; at most <see cref="ReceiptSeal.CertificateBytesMax"/>.</param>
/// <param name="Signature">The aggregator's, over <see cref="Text"/>.</param>
public sealed record CountersignedReceipt(
    SignedReceipt Signed, Sha256Digest Record, RoundNumber Round, Sha256Digest Root, int Index, int Count, IReadOnlyList<Sha256Digest> Path,
    byte[] Certificate, byte[] Signature)
{
    /// <summary>The longest path: no cohort has more than 2^31 members.</summary>
    public const int PathMax = 31;

    /// <summary>The form whose countersignature was made for each receipt alone. Such ones are read and checked, and made no more.</summary>
    public const int FormatOfOne = 1;

    /// <summary>The form whose countersignature is that of the round's root: one for all, which the proof leads to.</summary>
    public const int FormatOfRound = 2;

    public int Format { get; init; } = FormatOfRound;

    public byte[] Text() => Format == FormatOfRound ? TextOf(Round, Count, Root, Record) : Encoding.UTF8.GetBytes(
        $"fedactors-countersigned 1 round {Round.Value} leaf {Signed.Leaf} index {Index} count {Count} root {Root} record {Record}");

    public bool IsIncluded => Path.Count <= PathMax && MerkleTree.Includes(Signed.Leaf, Index, Count, Path, Root);

    internal static byte[] TextOf(RoundNumber round, int count, Sha256Digest root, Sha256Digest record) =>
        Encoding.UTF8.GetBytes($"fedactors-countersigned 2 round {round.Value} count {count} root {root} record {record}");
}
