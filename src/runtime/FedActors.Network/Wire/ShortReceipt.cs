using System.ComponentModel.DataAnnotations;
using System.ComponentModel;

namespace FedActors.Network.Wire;

/// <summary>
/// The parts of a countersigned receipt that the node does not already have. The node sent the other parts when it offered its
/// update in the same session.
/// </summary>
/// <param name="Nonce">The nonce that the node included when it signed its update offer. It identifies the offer.</param>
/// <param name="Record">The hash of the round's record.</param>
/// <param name="Index">The receipt's index among the round's receipts.</param>
/// <param name="Path">The Merkle proof: the concatenated digests from the receipt to the root.</param>
/// <param name="Certificate">The aggregator's certificate; empty if it is unchanged since the session's previous receipt.</param>
internal sealed record ShortReceipt(
    Guid Nonce,
    [property: Range(1, int.MaxValue)] RoundNumber Round,
    Sha256Digest Record,
    Sha256Digest Root,
    int Index,
    [property: Range(1, int.MaxValue)] int Count,
    [property: MaxLength(ShortReceipt.PathBytesMax)] byte[] Path,
    byte[] Certificate,
    [property: JsonPropertyOrder(1), Length(1, ReceiptSeal.SignatureBytesMax)] byte[] Signature)
{
    internal const int DigestBytes = Sha256Digest.Digits / 2, PathBytesMax = CountersignedReceipt.PathMax * DigestBytes;

    [DefaultValue(null), Length(1, ReceiptSeal.CertificateBytesMax)]
    public byte[] Certificate { get; init; } = Certificate ?? [];

    /// <summary>Returns the reason why the receipt is malformed, or null if it is valid.</summary>
    public string? Validate() => Path.Length % DigestBytes == 0 ? null : $"\"path\" has {Path.Length} bytes, which is not a "
        + "multiple of the digest length";

    /// <summary>Shortens a receipt by omitting the parts that the node itself sent.</summary>
    public static ShortReceipt Of(CountersignedReceipt receipt, byte[] certificate)
    {
        var path = new byte[receipt.Path.Count * DigestBytes];
        for (int i = 0; i < receipt.Path.Count; i++)
        {
            receipt.Path[i].CopyTo(path.AsSpan(i * DigestBytes));
        }

        return new ShortReceipt(
            receipt.Signed.Seal.Nonce, receipt.Round, receipt.Record, receipt.Root, receipt.Index, receipt.Count, path, certificate, receipt.Signature);
    }

    /// <summary>Reconstructs the full receipt.</summary>
    /// <param name="signed">The signed receipt that the node offered.</param>
    public CountersignedReceipt Complete(SignedReceipt signed, byte[] certificate) => new(
        signed, Record, Round, Root, Index, Count, [.. Path.Chunk(DigestBytes).Select(digest => new Sha256Digest(digest))], certificate, Signature);
}

/// <summary>Tracks a certificate that one side of a session sends once, and again only if it changes. Not thread-safe.</summary>
internal sealed class SaidOnce
{
    private byte[]? _last;

    /// <summary>
    /// Returns the bytes to send: the certificate, or an empty array if the same certificate was sent last time.
    /// </summary>
    public byte[] Say(byte[] certificate)
    {
        if (_last is not null && certificate.AsSpan().SequenceEqual(_last))
        {
            return [];
        }

        return _last = certificate;
    }

    /// <summary>
    /// Returns the certificate that the peer sent, or the peer's previous certificate if it sent none this time.
    /// </summary>
    /// <exception cref="WireException">The peer has not sent any certificate yet.</exception>
    public byte[] Hear(byte[] said) => said.Length > 0 ? _last = said
        : _last ?? throw new WireException(Reasons.Malformed, "the session's first receipt has no certificate.");

    /// <summary>Forgets the last certificate, because the message that carried it was not sent.</summary>
    public void Forget() => _last = null;
}
