using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Client;

/// <summary>The authorities that may certify an ingress: the machine's. They never identify a member of the federation.</summary>
internal static class WebRoots
{
    /// <summary>Supplies the roots in a process that hides the system's store; null to use that store.</summary>
    public static Lazy<X509Certificate2Collection>? Substitute { get; set; }

    public static X509ChainPolicy Policy()
    {
        // Like the federation's own policy, it downloads nothing that a certificate names.
        X509ChainPolicy policy = TrustAnchors.HandshakePolicy();
        policy.TrustMode = Substitute is null ? X509ChainTrustMode.System : X509ChainTrustMode.CustomRootTrust;
        policy.CustomTrustStore.AddRange(Substitute?.Value ?? []);
        return policy;
    }
}
