using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Core.Receipts;

/// <summary>What makes an offered update a receipt: all else that was signed the aggregator knows.</summary>
/// <param name="Nonce">128 bits drawn at the site.</param>
/// <param name="Model">Digest of the model that the update was trained from.</param>
/// <param name="Certificate">Whose key signed; at most <see cref="CertificateBytesMax"/>.</param>
/// <param name="Signature">By that key over the receipt's text; at most <see cref="SignatureBytesMax"/>.</param>
public sealed record ReceiptSeal(
    Guid Nonce, Sha256Digest Model, byte[] Certificate, [property: JsonPropertyOrder(1), Length(1, ReceiptSeal.SignatureBytesMax)] byte[] Signature)
{
    /// <summary>A certificate of ours on P-256 has some 700 bytes.</summary>
    public const int CertificateBytesMax = 4096;

    /// <summary>Room for RSA of 4096 bits, which an operator's own authority may use.</summary>
    public const int SignatureBytesMax = 512;

    private const int NonceBytes = 16;

    /// <summary>Whose key signed; empty in a session that has said it before.</summary>
    [DefaultValue(null), Length(1, CertificateBytesMax)]
    public byte[] Certificate { get; init; } = Certificate ?? [];

    public static ReceiptSeal Sign(
        string runId, TaskKey key, ClientId client, Sha256Digest model, UpdateNote note, ISecretRandomness secrets, ISiteTrust trust)
    {
        Span<byte> nonce = stackalloc byte[NonceBytes];
        secrets.Fill(nonce);
        var seal = new ReceiptSeal(new Guid(nonce), model, trust.Certificate, []);
        return seal with { Signature = trust.Sign(seal.ReceiptOf(runId, key, client, note).Text()) };
    }

    public UpdateReceipt ReceiptOf(string runId, TaskKey key, ClientId client, UpdateNote note) =>
        new(runId, key, client, Model, note.Body, note.Examples, Nonce, Sha256Digest.Of(Certificate));

    public bool Equals(ReceiptSeal? other) => other is not null && Nonce == other.Nonce && Model == other.Model
        && Certificate.AsSpan().SequenceEqual(other.Certificate) && Signature.AsSpan().SequenceEqual(other.Signature);

    public override int GetHashCode() => Nonce.GetHashCode();
}

/// <summary>Signatures by the key of a certificate; who issued the certificate is another question.</summary>
internal static class CertificateSignature
{
    /// <summary>Whether the certificate's key, one on P-256, signed exactly these bytes; false for anything that is no certificate.</summary>
    public static bool Verifies(byte[] certificate, ReadOnlySpan<byte> text, ReadOnlySpan<byte> signature)
    {
        try
        {
            using X509Certificate2 opened = X509CertificateLoader.LoadCertificate(certificate);
            using ECDsa? key = opened.GetECDsaPublicKey();
            return key is not null && key.VerifyData(text, signature, HashAlgorithmName.SHA256);
        }
        catch (CryptographicException)
        {
            // Whoever sent these bytes chose them: no certificate is one answer more, not an accident.
            return false;
        }
    }
}
