using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Core.Receipts;

/// <summary>
/// The signature data that a site attaches to an update. Together with the update's metadata, it forms a receipt. The other
/// signed fields are omitted, because the aggregator already knows them.
/// </summary>
/// <param name="Nonce">128 random bits generated at the site.</param>
/// <param name="Model">Digest of the model that the update was trained from.</param>
/// <param name="Certificate">The signer's certificate; at most <see cref="CertificateBytesMax"/> bytes.</param>
/// <param name="Signature">The signature over the receipt's text; at most <see cref="SignatureBytesMax"/> bytes.</param>
internal sealed record ReceiptSeal(
    Guid Nonce, Sha256Digest Model, byte[] Certificate, [property: JsonPropertyOrder(1), Length(1, ReceiptSeal.SignatureBytesMax)] byte[] Signature)
{
    /// <summary>The maximum certificate size in bytes. A P-256 certificate issued by FedActors is about 700 bytes long.</summary>
    public const int CertificateBytesMax = 4096;

    /// <summary>
    /// The maximum signature size in bytes. The limit allows for RSA-4096, which an external certificate authority may use.
    /// </summary>
    public const int SignatureBytesMax = 512;

    private const int NonceBytes = 16;

    /// <summary>The signer's certificate; empty if it was already sent in this session.</summary>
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

/// <summary>Verifies signatures against a certificate's public key. It does not validate the certificate's issuer.</summary>
internal static class CertificateSignature
{
    /// <summary>Whether the certificate's P-256 key signed exactly these bytes. False if the certificate is malformed.</summary>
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
            // The bytes are untrusted input, so a malformed certificate is an expected outcome.
            return false;
        }
    }
}
