using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

/// <summary>The time-independent validation results for a certificate, computed once and reused for every request.</summary>
internal sealed class ExaminedCertificate
{
    private const string ServerPurpose = "1.3.6.1.5.5.7.3.1", ClientPurpose = "1.3.6.1.5.5.7.3.2";

    private static readonly string[] Signatures = ["1.2.840.10045.4.3.2", "1.2.840.10045.4.3.3", "1.2.840.10045.4.3.4"];

    private readonly string? _chainFault;
    private readonly string? _serverFault;
    private readonly string? _clientFault;
    private readonly X509Certificate2? _root;
    private readonly DateTimeOffset _notBefore;
    private readonly DateTimeOffset _notAfter;
    private readonly DateTimeOffset? _revokedAt;
    private readonly string _federation;
    private readonly CertificateVerdict? _trusted;
    private readonly PublicKey _publicKey;
    private ECDsa? _key;

    /// <summary>Performs all cryptographic checks on the certificate itself.</summary>
    public ExaminedCertificate(X509Certificate2 certificate, TrustBundle bundle)
    {
        Identity = PeerIdentity.Read(certificate);
        (_federation, _publicKey) = (bundle.Federation, certificate.PublicKey);
        (_notBefore, _notAfter) = (new DateTimeOffset(certificate.NotBefore.ToUniversalTime()), new DateTimeOffset(certificate.NotAfter.ToUniversalTime()));
        (_root, _chainFault) = Issuer(certificate, bundle);
        _serverFault = _chainFault ?? PurposeFault(certificate, ServerPurpose, "for server authentication (serverAuth)");
        _clientFault = _chainFault ?? PurposeFault(certificate, ClientPurpose, "for client authentication (clientAuth)");
        if (_root is not null && bundle.Lists.TryGetValue(_root.Thumbprint, out RevocationList? list) && list.Revoked.TryGetValue(certificate.SerialNumber, out DateTimeOffset at))
        {
            _revokedAt = at;
        }

        _trusted = Identity is null ? null : new CertificateVerdict(CertificateVerdict.Trusted,
            $"The certificate of {Identity} is valid.", Identity);
    }

    public PeerIdentity? Identity { get; }

    /// <summary>Whether a trusted root has signed the certificate. Only such certificates are cached.</summary>
    public bool HasTrustedChain => _chainFault is null;

    /// <summary>Whether the key is an elliptic curve key, which sites need for signing.</summary>
    public bool IsOnCurve => _publicKey.Oid.Value == KeyStrength.EllipticCurve;

    /// <summary>
    /// Returns the reason why a TLS handshake with this certificate must be rejected, or null if it may proceed.
    /// </summary>
    public string? HandshakeFault(bool forServer) => forServer ? _serverFault : _clientFault;

    /// <summary>
    /// Verifies an ECDSA signature by the certificate's key. The key is cached, because loading it takes longer than a
    /// verification.
    /// </summary>
    public bool Verifies(ReadOnlySpan<byte> text, ReadOnlySpan<byte> signature)
    {
        // ECDsa instances are not guaranteed to be thread-safe.
        lock (_publicKey)
        {
            _key ??= _publicKey.GetECDsaPublicKey();
            return _key is not null && _key.VerifyData(text, signature, HashAlgorithmName.SHA256);
        }
    }

    public CertificateVerdict Judge(PeerRole? expected, DateTimeOffset now)
    {
        if (_clientFault is not null)
        {
            return new CertificateVerdict(CertificateVerdict.Untrusted, $"The certificate {Who()}is not trusted: {_clientFault}.", Identity);
        }

        if (Identity is not { } identity)
        {
            return new CertificateVerdict(CertificateVerdict.Untrusted, "The certificate is signed by a trusted root but "
                + "carries no FedActors identity (it needs exactly one subject alternative name of the form "
                + "urn:fedactors:FEDERATION:ROLE:NAME[:NUMBER], and a common name equal to NAME). Issue it with `fedactors "
                + "provision issue`.", null);
        }

        if (identity.Federation != _federation)
        {
            return new CertificateVerdict(Reasons.WrongFederation,
                $"The certificate of {identity} belongs to the federation '{identity.Federation}', not to '{_federation}'. Use "
                + "the kit that this federation's operator issued.", identity);
        }

        return Dated(identity, now)
            ?? (expected is { } role && role != identity.Role
                ? new CertificateVerdict(Reasons.WrongRole,
                    $"The certificate belongs to {identity}, but the role {PeerUrn.Word(role)} is required here. Use the kit "
                    + "that was issued for that role.", identity)
                : _trusted!);
    }

    private CertificateVerdict? Dated(PeerIdentity identity, DateTimeOffset now)
    {
        if (_revokedAt is { } revoked)
        {
            return new CertificateVerdict(Reasons.CertificateRevoked,
                $"The certificate of {identity}, serial {identity.SerialNumber}, was revoked at {revoked:u}. Ask the federation's operator for a new kit.", identity);
        }

        if (now < _notBefore)
        {
            return new CertificateVerdict(Reasons.CertificateNotYetValid,
                $"The certificate of {identity} is only valid from {_notBefore:u}, but the clock of the machine that checks it "
                + $"says {now.ToUniversalTime():u}. Check that the clocks of that machine and of the certificate authority are "
                + "correct.", identity);
        }

        if (now > _notAfter)
        {
            return new CertificateVerdict(Reasons.CertificateExpired,
                $"The certificate of {identity} expired at {_notAfter:u}; the clock of the machine that checks it says "
                + $"{now.ToUniversalTime():u}. Renew it with `fedactors provision publish` or `fedactors provision renew`.",
                identity);
        }

        DateTimeOffset rootEnds = new(_root!.NotAfter.ToUniversalTime());
        return now <= rootEnds ? null : new CertificateVerdict(Reasons.CertificateExpired,
            $"The authority '{_root.Subject}' that issued the certificate of {identity} expired at {rootEnds:u}. Create a new "
            + "root with `fedactors provision rotate` and renew the kits.", identity);
    }

    private string Who() => Identity is null ? "" : $"(it claims to be {Identity} of the federation '{Identity.Federation}') ";

    private static (X509Certificate2? Root, string? Fault) Issuer(X509Certificate2 certificate, TrustBundle bundle)
    {
        if (KeyStrength.Fault(certificate.PublicKey) is { } weak)
        {
            return (null, $"{weak}; {KeyStrength.Rule}");
        }

        if (!Signatures.Contains(certificate.SignatureAlgorithm.Value))
        {
            return (null, $"it is signed with {certificate.SignatureAlgorithm.FriendlyName ?? "an unknown algorithm"}, which no "
                + "root of this federation uses");
        }

        if (certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(extension => extension.CertificateAuthority))
        {
            return (null, "it is a CA certificate, not a kit's certificate");
        }

        using var chain = new X509Chain
        {
            ChainPolicy =
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true,
                // Ignore the validity period here. The Judge method checks it on each request, so that the peer can be sent the
                // reason for a refusal.
                VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid,
            },
        };
        chain.ChainPolicy.CustomTrustStore.AddRange(bundle.Roots.ToArray());
        try
        {
            bool isBuilt = chain.Build(certificate);
            // Require a chain of exactly two certificates. Roots sign member certificates directly, so an intermediate from the
            // machine's certificate stores must not be accepted.
            X509Certificate2? root = isBuilt && chain.ChainElements.Count == 2
                ? bundle.Roots.FirstOrDefault(root => root.RawDataMemory.Span.SequenceEqual(chain.ChainElements[1].Certificate.RawDataMemory.Span))
                : null;
            return root is not null ? (root, null) : (null, $"no root of the federation '{bundle.Federation}' has signed it ({Faults(chain)})");
        }
        catch (CryptographicException error)
        {
            return (null, $"its chain cannot be checked ({error.Message.TrimEnd('.')})");
        }
        finally
        {
            foreach (X509ChainElement element in chain.ChainElements)
            {
                element.Certificate.Dispose();
            }
        }
    }

    private static string Faults(X509Chain chain) => chain.ChainStatus.Length == 0
        ? $"its chain has {chain.ChainElements.Count} certificates"
        : string.Join(", ", chain.ChainStatus.Select(status => status.Status).Distinct());

    private static string? PurposeFault(X509Certificate2 certificate, string purpose, string words)
    {
        X509EnhancedKeyUsageExtension[] purposes = [.. certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>()];
        bool mayDoIt = purposes is [{ } only] && only.EnhancedKeyUsages.Cast<Oid>().Any(oid => oid.Value == purpose);
        bool maySign = certificate.Extensions.OfType<X509KeyUsageExtension>().All(usage => usage.KeyUsages.HasFlag(X509KeyUsageFlags.DigitalSignature));
        return !mayDoIt ? $"it was not issued {words}" : maySign ? null : "its key usage does not allow signatures";
    }
}
