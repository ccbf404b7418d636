namespace FedActors.Network.Identity;

/// <summary>The result of validating a certificate.</summary>
/// <param name="Reason">
/// The stable reason code: one of <see cref="Reasons"/>, <see cref="Trusted"/> or <see cref="Untrusted"/>.
/// </param>
/// <param name="Sentence">A message that states what was found, what is allowed, and the fix.</param>
/// <param name="Identity">
/// The identity that the certificate claims; null if it has no FedActors identity. It is reliable only if the chain is trusted.
/// </param>
internal sealed record CertificateVerdict(string Reason, string Sentence, PeerIdentity? Identity)
{
    public const string Trusted = "trusted";

    /// <summary>The certificate is not signed by a trusted root, or its key, purpose or identity is invalid.</summary>
    public const string Untrusted = "certificate-untrusted";

    public bool IsTrusted => Reason == Trusted;
}
