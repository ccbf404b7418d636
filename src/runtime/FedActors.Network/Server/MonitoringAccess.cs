using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <summary>
/// Decides how long a monitoring tool may use its certificate. Such a tool installs no renewals, so its certificate counts for
/// as long as the authority renews its key. That admits nobody new: renewals are public, and only the key's holder can use them.
/// </summary>
/// <param name="relay">The source of published renewals; null if there is none.</param>
internal sealed class MonitoringAccess(TrustAnchors anchors, RelayEndpoint? relay)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    // The last renewal of each key is kept, so that metrics stay available while the store is unreachable.
    private readonly ConcurrentDictionary<string, (X509Certificate2? Renewal, DateTimeOffset AskedAt)> _published = new();

    public static bool Covers(HttpRequest request, CertificateVerdict verdict) =>
        verdict is { Reason: CertificateVerdict.Trusted or Reasons.CertificateExpired, Identity: { } who }
        && KeyUsagePeriod.AppliesTo(who.Role) && request.Path.Value is AdminPaths.Metrics or AdminPaths.Health;

    /// <summary>Returns the time until which the authority is known to have certified the key.</summary>
    public async Task<DateTimeOffset> EndAsync(X509Certificate2 certificate, PeerIdentity who, DateTimeOffset now)
    {
        DateTimeOffset end = certificate.NotAfter.ToUniversalTime();
        end = KeyUsagePeriod.EndOf(certificate, anchors.Bundle) is { } period && period > end ? period : end;
        if (end - now >= SiteKit.ExpiryWarning || relay is null)
        {
            return end;
        }

        string key = KeyDigest.Of(certificate);
        DateTimeOffset EndWith(X509Certificate2? renewal) => renewal is not null && KeyDigest.Of(renewal) == key
            && anchors.Check(renewal, who.Role, now) is { IsTrusted: true } verdict && verdict.Identity!.Name == who.Name
            && renewal.NotAfter.ToUniversalTime() > end ? renewal.NotAfter.ToUniversalTime() : end;

        (X509Certificate2? known, DateTimeOffset askedAt) = _published.GetValueOrDefault(key);
        if (EndWith(known) - now < SiteKit.ExpiryWarning && (now - askedAt).Duration() >= RetryInterval)
        {
            known = await relay.RenewalOfAsync(key) ?? known;
            _published[key] = (known, now);
        }

        return EndWith(known);
    }
}
