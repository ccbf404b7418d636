namespace FedActors.Core.Receipts;

/// <summary>The statement that a site signs when it submits an update.</summary>
/// <param name="Body">The digest of the body as it was sent, after any masking.</param>
/// <param name="Nonce">128 random bits generated at the site, so that no two receipts are identical.</param>
internal sealed record UpdateReceipt(
    string RunId, TaskKey Key, ClientId Client, Sha256Digest Model, Sha256Digest Body, long Examples, Guid Nonce, Sha256Digest Certificate)
{
    private const int FormatVersion = 1;

    /// <summary>
    /// Returns the canonical JSON, with a fixed member order and no white space. It starts with a type tag for domain
    /// separation.
    /// </summary>
    public byte[] Text() => Encoding.UTF8.GetBytes(
        $$"""{"receipt":"fedactors-update","format":{{FormatVersion}},"run":"{{JsonEncodedText.Encode(RunId)}}","round":{{Key.Round.Value}},"attempt":{{Key.Attempt}},"slot":"""
        + $$"""{{Key.Slot}},"client":{{Client.Value}},"model":"{{Model}}","body":"{{Body}}","examples":{{Examples}},"nonce":"{{Nonce:N}}","certificate":"{{Certificate}}"}""");
}

/// <summary>
/// A receipt with the site's signature. The aggregator stores the receipt and includes it in the Merkle tree whose root is in
/// the round's record.
/// </summary>
internal sealed record SignedReceipt(UpdateReceipt Receipt, ReceiptSeal Seal)
{
    public Sha256Digest Leaf => MerkleTree.Leaf([.. Receipt.Text(), .. Seal.Signature]);

    /// <summary>Returns the reason why the receipt's certificate or signature is invalid, or null if both are valid.</summary>
    public string? Validate(ISiteBook book)
    {
        ClientId site = book.Note(Receipt.Key.Slot, Seal.Certificate, out string? refusal);
        return refusal is not null ? $"the receipt's certificate was refused: {refusal}"
            : site != Receipt.Client ? $"the receipt is signed by site {site}, but the update is from site {Receipt.Client}"
            : !book.Verify(Receipt.Key.Slot, Receipt.Text(), Seal.Signature) ? "the receipt's signature does not match its "
                + "content"
            : null;
    }

    public static Sha256Digest? RootOf(IReadOnlyList<SignedReceipt> receipts) =>
        receipts.Count == 0 ? null : MerkleTree.Root([.. receipts.Select(receipt => receipt.Leaf)]);
}

/// <summary>
/// A committed receipt, with its inclusion proof and the aggregator's signature over the hash of the round's record. The holder
/// can later prove that the update was counted, or that the record was altered.
/// </summary>
/// <param name="Round">
/// The round in which the update was counted. For a late update, this round is later than the round named in the receipt.
/// </param>
/// <param name="Index">The receipt's index among the round's receipts.</param>
/// <param name="Certificate">The aggregator's certificate; at most <see cref="ReceiptSeal.CertificateBytesMax"/> bytes.</param>
/// <param name="Signature">The aggregator's signature over <see cref="Text"/>.</param>
internal sealed record CountersignedReceipt(
    SignedReceipt Signed, Sha256Digest Record, RoundNumber Round, Sha256Digest Root, int Index, int Count, IReadOnlyList<Sha256Digest> Path,
    byte[] Certificate, byte[] Signature)
{
    /// <summary>The maximum length of an inclusion proof. No cohort has more than 2^31 members.</summary>
    public const int PathMax = 31;

    /// <summary>
    /// The legacy format, with a separate countersignature per receipt. It is still read and verified, but no longer written.
    /// </summary>
    public const int FormatOfOne = 1;

    /// <summary>
    /// The format with a single countersignature over the round's Merkle root, and an inclusion proof for each receipt.
    /// </summary>
    public const int FormatOfRound = 2;

    public int Format { get; init; } = FormatOfRound;

    public byte[] Text() => Format == FormatOfRound ? TextOf(Round, Count, Root, Record) : Encoding.UTF8.GetBytes(
        $"fedactors-countersigned 1 round {Round.Value} leaf {Signed.Leaf} index {Index} count {Count} root {Root} record {Record}");

    public bool IsIncluded => Path.Count <= PathMax && MerkleTree.Includes(Signed.Leaf, Index, Count, Path, Root);

    internal static byte[] TextOf(RoundNumber round, int count, Sha256Digest root, Sha256Digest record) =>
        Encoding.UTF8.GetBytes($"fedactors-countersigned 2 round {round.Value} count {count} root {root} record {record}");
}
