using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

/// <summary>
/// A node's identity for secure aggregation, based on its kit's certificate. Other sites are verified by their certificates. If
/// the key is renewed during a round, the site drops out of that round.
/// </summary>
internal sealed class CertificateTrust : ISiteTrust
{
    private readonly SiteKit _kit;
    private readonly TimeProvider _time;
    private readonly Lock _signing = new();
    private X509Certificate2? _opened;
    private ECDsa? _key;
    private IReadOnlyList<string>? _peers;

    private CertificateTrust(SiteKit kit, TimeProvider time) => (_kit, _time) = (kit, time);

    public byte[] Certificate => _kit.Certificate.RawData;

    /// <summary>Creates a node's secure aggregation identity from its kit.</summary>
    /// <param name="flaw">The reason why the kit cannot be used; null if it can.</param>
    /// <returns>Null if the kit cannot produce the signatures that secure aggregation requires.</returns>
    public static CertificateTrust? Of(SiteKit kit, TimeProvider time, out string? flaw)
    {
        ArgumentNullException.ThrowIfNull(kit);
        using ECDsa? key = kit.Certificate.GetECDsaPrivateKey();
        flaw = key is null ? $"the key of {kit.Identity} is not an elliptic curve key, so the node cannot take part in runs "
            + "with secure aggregation. Have the kit reissued with a P-256 key."
            : kit.Certificate.RawDataMemory.Length > WireLimits.CertificateBytesMax
                ? $"the certificate of {kit.Identity} is {kit.Certificate.RawDataMemory.Length} bytes long; secure aggregation "
                    + $"allows at most {WireLimits.CertificateBytesMax}. Have the kit reissued."
            : null;
        return flaw is null ? new CertificateTrust(kit, time) : null;
    }

    public byte[] Sign(ReadOnlySpan<byte> text)
    {
        // The key is cached because loading it takes half as long as signing. It is used under a lock because it is not
        // thread-safe.
        lock (_signing)
        {
            X509Certificate2 certificate = _kit.Certificate;
            if (!ReferenceEquals(certificate, _opened))
            {
                _key = certificate.GetECDsaPrivateKey()
                    ?? throw new InvalidOperationException($"The renewed key of {_kit.Identity} is not an elliptic curve key "
                        + "and cannot sign in secure aggregation.");
                _opened = certificate;
            }

            return _key!.SignData(text, HashAlgorithmName.SHA256);
        }
    }

    /// <summary>Returns an identity that accepts only sites of these names, each once; null accepts all.</summary>
    public CertificateTrust Among(IReadOnlyList<string>? peers) => new(_kit, _time) { _peers = peers };

    public ISiteBook OpenBook() => new CertificateBook(_kit.Anchors, _time, _peers?.ToHashSet());
}
