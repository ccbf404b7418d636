using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Identity;

/// <summary>A peer's identity according to its certificate.</summary>
/// <param name="Name">See <see cref="SiteNames"/>.</param>
/// <param name="Client">A node's number; null for seed nodes and operators.</param>
/// <param name="SerialNumber">The certificate's serial number in hexadecimal, which revocations refer to.</param>
internal sealed record PeerIdentity(string Federation, PeerRole Role, string Name, ClientId? Client, string SerialNumber)
{
    /// <summary>
    /// Reads the identity from a certificate without checking trust. Returns null unless the certificate has exactly one URI
    /// alternative name, that URI is a valid FedActors URN, and the common name matches it.
    /// </summary>
    public static PeerIdentity? Read(X509Certificate2 certificate)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        try
        {
            return AlternativeNames.Uris(certificate) is [{ } only] && PeerUrn.Parse(only) is { } urn && HasCommonName(certificate, urn.Name)
                ? new PeerIdentity(urn.Federation, urn.Role, urn.Name, urn.Client, certificate.SerialNumber)
                : null;
        }
        catch (CryptographicException)
        {
            // A certificate whose subject cannot be decoded has no identity.
            return null;
        }
    }

    /// <summary>Formats the role and name, for example "node hospital-a (client 3)".</summary>
    public override string ToString() => $"{PeerUrn.Word(Role)} {Name}{(Client is { } client ? $" (site {client.Value})" : "")}";

    private static bool HasCommonName(X509Certificate2 certificate, string name)
    {
        string?[] names =
        [
            .. certificate.SubjectName.EnumerateRelativeDistinguishedNames()
                .Select(part => part.HasMultipleElements ? null : part.GetSingleElementType().Value == "2.5.4.3" ? part.GetSingleElementValue() : "")
                .Where(value => value is not ""),
        ];
        return names is [{ } only] && only == name;
    }
}
