using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace FedActors.Network.Server;

/// <summary>
/// Configures mutual TLS with the kit's current certificate. Only the signature and purpose of a peer's certificate are checked
/// here, so that a peer with an expired or revoked certificate can be sent the reason.
/// </summary>
internal sealed class Handshakes(SiteKit kit, RefusalLog refusals, bool admitsAnonymous)
{
    private const string Reason = "certificate-untrusted";

    private volatile SslServerAuthenticationOptions? _options;

    public TlsHandshakeCallbackOptions Callback(TimeSpan timeout) => new()
    {
        HandshakeTimeout = timeout,
        OnConnection = _ => ValueTask.FromResult(Options()),
    };

    private SslServerAuthenticationOptions Options()
    {
        SslStreamCertificateContext context = kit.TlsContext;
        SslServerAuthenticationOptions? options = _options;
        if (options is null || !ReferenceEquals(options.ServerCertificateContext, context))
        {
            // After a certificate renewal, two connections can race to rebuild the options. Either result is valid.
            _options = options = Make(context);
        }

        return options;
    }

    private SslServerAuthenticationOptions Make(SslStreamCertificateContext context) => new()
    {
        ServerCertificateContext = context,
        ClientCertificateRequired = true,
        EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
        CertificateChainPolicy = TrustAnchors.HandshakePolicy(),
        AllowRenegotiation = false,
        ApplicationProtocols = [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11],
        RemoteCertificateValidationCallback = (_, shown, _, _) => (admitsAnonymous && shown is null) || IsAdmitted(shown),
    };

    private bool IsAdmitted(X509Certificate? shown)
    {
        if (kit.Anchors.ChainFault(shown as X509Certificate2, forServer: false) is not { } fault)
        {
            return true;
        }

        refusals.Note(null, "TLS handshake", Reason, fault);
        return false;
    }
}
