using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Client;

/// <summary>
/// The credentials in a kit: its certificate and the root certificates. Renewed files take effect at the next handshake.
/// </summary>
internal sealed class SiteCredentials(SiteKit kit) : IPeerCredentials
{
    public SslStreamCertificateContext TlsContext => kit.TlsContext;

    public string? SeedFlaw(X509Certificate2 certificate, DateTimeOffset now) =>
        kit.Anchors.ChainFault(certificate, forServer: true) is { } fault
            ? $"{fault}. This machine trusts the certificate authorities in "
                + $"{Path.Combine(kit.Directory, TrustAnchors.RootsFile)}."
        : kit.Anchors.Check(certificate, PeerRole.Seed, now) is { IsTrusted: false } verdict
            ? $"{verdict.Sentence} This machine's clock says {now.UtcDateTime:u}."
        : null;
}

/// <summary>
/// A client's TLS certificate and its rules for trusting seed nodes. The credentials are read at each handshake, so renewed
/// files take effect. Thread-safe.
/// </summary>
internal interface IPeerCredentials
{
    /// <summary>The newest certificate with its key, prepared for TLS; null for a caller without a kit.</summary>
    SslStreamCertificateContext? TlsContext { get; }

    /// <summary>Returns the reason why a certificate is not that of a seed node of this federation, or null if it is.</summary>
    string? SeedFlaw(X509Certificate2 certificate, DateTimeOffset now);
}
