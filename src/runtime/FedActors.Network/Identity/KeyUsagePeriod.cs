using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

/// <summary>
/// The extension privateKeyUsagePeriod (RFC 3280, section 4.2.1.4), in which the authority states how far it has signed a key's
/// renewals. It lets a seed node admit a monitoring tool that cannot install renewals, even if none was ever published.
/// </summary>
internal static class KeyUsagePeriod
{
    private const string Identifier = "2.5.29.16";
    private const int SerialBytes = 16;

    private static readonly Asn1Tag NotAfter = new(TagClass.ContextSpecific, 1);

    /// <summary>Whether a role's kit can serve a monitoring tool.</summary>
    public static bool AppliesTo(PeerRole role) => role is PeerRole.Operator or PeerRole.Auditor;

    public static X509Extension Until(DateTimeOffset end)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteGeneralizedTime(end, omitFractionalSeconds: true, NotAfter);
        }

        return new X509Extension(Identifier, writer.Encode(), critical: false);
    }

    /// <summary>Returns the end of a trusted certificate's period, or null if it has none or the period is revoked.</summary>
    public static DateTimeOffset? EndOf(X509Certificate2 certificate, TrustBundle bundle) =>
        certificate.Extensions[Identifier] is { } extension
        && !bundle.IsRevoked(SerialOf(certificate.PublicKey.ExportSubjectPublicKeyInfo()))
            ? new AsnReader(extension.RawData, AsnEncodingRules.DER).ReadSequence().ReadGeneralizedTime(NotAfter) : null;

    /// <summary>
    /// Returns the serial number that revokes a key's period but not its certificate. The first byte is below 64, which no
    /// certificate's is.
    /// </summary>
    public static string SerialOf(ReadOnlySpan<byte> publicKey) =>
        $"01{Convert.ToHexString(SHA256.HashData(publicKey), 0, SerialBytes - 1)}";
}
